using QuilActors.Actors.Audit;
using QuilActors.Actors.Comms.Chat;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

/// <summary>Each record is a frame that became final, and stays until it is pruned. Coins and membership follow from
/// those.</summary>
sealed class ChainPart(Cluster cluster) : Part("chain", cluster)
{
    const int WaitSeconds = 12;

    readonly Dictionary<string, Checkpoint> _frames = [];

    public override bool IsRestored => false;

    public override bool NeedsAll => true;

    public override async Task WriteAsync(SimNode node, string record)
    {
        var before = await FinalAsync(node);
        for (var waited = 0; (_frames[record] = await FinalAsync(node)).Number <= before.Number; waited++)
            await (waited < WaitSeconds ? Cluster.SleepAsync(1) : throw Failure($"finality stays at {before.Number}"));
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted) => WhereAsync(wanted, async one
        => await AskAsync<object>(node, new GetFrame(_frames[one].Number)) switch
        {
            ChainFrame frame => frame.Selector == _frames[one].Selector,
            var other => Expect<ChainFrameMissing>(other).KeptFrom > _frames[one].Number,
        });

    async Task<Checkpoint> FinalAsync(SimNode node)
        => Expect<FinalityState>((await AskAsync<ChainStatus>(node, GetChainStatus.Instance)).Finality).Final;

    async Task<T> AskAsync<T>(SimNode node, object request)
        => Expect<T>(await Cluster.AskAsync(node, static actors => actors.Consensus, request));
}

/// <summary>Each record is a rotation, so the records of all other parts are encrypted under many epochs.</summary>
sealed class KeyEpochPart(Role role) : Part("key epochs", role.Cluster)
{
    readonly Dictionary<string, KeyHistory> _histories = [];

    public override async Task WriteAsync(SimNode node, string record)
    {
        var rotation = role.Owner.Rotate(
            HistoryOf(node).Epoch + 1, Cluster.Nodes.Select(member => role.Network.IdentityOf(member).PublicKey));
        var answer = await Cluster.AskAsync(node, static actors => actors.Keys, new RotateKey(rotation));
        _histories[record] = answer is KeyOutcome { Result: KeyResult.Done } ? HistoryOf(node) : throw Failure(answer);
    }

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
        => Task.FromResult(wanted.Where(record => HistoryOf(node).StartsWith(_histories[record])));

    static KeyHistory HistoryOf(SimNode node) => Expect<HouseView>(node.View).Keys!.Current.History;
}

sealed class AuditPart(Cluster cluster) : Part("audit log", cluster)
{
    public override bool IsLocal => true;

    public override bool Expires => true;

    public override async Task WriteAsync(SimNode node, string record)
    {
        var isStored = await Cluster.RunAsync(node, async actors =>
        {
            actors.Audit!.Add(new(AuditKinds.Change, "root", "s3:CreateBucket", record, AuditRecord.Ok));
            return await actors.Audit.FlushAsync(AuditKinds.Change);
        });
        if (isStored is not true)
            throw Failure("the record was not stored");
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var page = await Cluster.AskAsync(
            node, static actors => actors.Audit!.Actor, new SearchAudit([AuditKinds.Change], new(), 100));
        return Expect<AuditPageView>(page).Items.Select(static record => record.Resource);
    }
}

/// <summary>Each record is a line that has reached another member, and stays in the history of its sender.</summary>
sealed class ChatPart(Cluster cluster) : Part("chat", cluster)
{
    readonly Dictionary<string, SimNode> _partners = [];

    public override bool IsLocal => true;

    public override bool NeedsAll => true;

    public override async Task WriteAsync(SimNode node, string record)
    {
        _partners[record] = PartnerOf(node);
        await AskAsync(node, new Say(PartnerOf(node).Name, record, null));
        await Cluster.SleepAsync(1);
        if (!(await HistoryAsync(PartnerOf(node), node)).Contains(record))
            throw Failure($"{PartnerOf(node)} has not received {record}");
    }

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
    {
        var partners = wanted.Select(record => _partners[record]).Distinct();
        return (await Task.WhenAll(partners.Select(one => HistoryAsync(node, one)))).SelectMany(static lines => lines);
    }

    /// <summary>The last two members talk to each other, so that a mishap of the first spares one conversation.
    /// </summary>
    SimNode PartnerOf(SimNode node) => node == Cluster.Nodes[^1] ? Cluster.Nodes[^2] : Cluster.Nodes[^1];

    async Task<IEnumerable<string>> HistoryAsync(SimNode node, SimNode partner)
        => (await AskAsync(node, new ReadLines(partner.Name, 0, ReadLines.LimitMax))).Items.Select(line => line.Text);

    async Task<ChatLines> AskAsync(SimNode node, object request)
        => Expect<ChatLines>(await Cluster.AskAsync(node, static actors => actors.Comms, request));
}
