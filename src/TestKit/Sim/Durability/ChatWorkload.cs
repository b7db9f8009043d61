using QuilActors.Actors.Comms.Chat;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The founders write to one group. A line is stored only by its sender and its recipients, so it must
/// arrive unless one of the two loses its disk afterwards. A wiped node has a new identity and is no longer in the
/// group.</summary>
sealed class ChatWorkload(Cluster cluster, Incidents incidents)
{
    public const string InOrder = "chat-in-order", Delivered = "chat-delivered";

    const string Group = "team";

    readonly SimNode[] _founders = [.. cluster.Nodes];

    SimNode[] Members => [.. _founders.Where(node => !node.IsRemoved && !incidents.WasWiped(node))];

    public void Add(WorkloadSettings settings)
    {
        var isFounded = false;
        cluster.SetUp(Group, async node =>
        {
            isFounded = isFounded || await AskAsync(
                node, new FoundGroup(Group, [.. _founders.Select(founder => founder.Name)], Route.Mesh)) is ChatDone;
            return (await Task.WhenAll(_founders.Select(founder => AskAsync(founder, new ReadLines(Group, 0, 1)))))
                .All(answer => answer is ChatLines);
        });
        cluster.AddClients(settings, SayAsync);
        cluster.Audits.Add(AuditAsync);
    }

    static string SubjectOf(SimNode sender) => $"chat of {sender}";

    Task<object?> AskAsync(SimNode node, object request) => cluster.AskAsync(node, actors => actors.Comms, request);

    async Task SayAsync(SimRandom random)
    {
        if (Members.Length < 2)
            return;
        var node = random.Pick(Members);
        var line = cluster.Begin(SubjectOf(node), OperationKind.Write, node, cluster.NewName("line-"));
        var answer = await AskAsync(node, new Say(Group, line.Value, null));
        line.Finish(answer is ChatLines ? OperationResult.Ok : OperationResult.Unknown, cluster.World.Now);
        line.Remark = line.IsOk ? null : answer?.ToString();
    }

    async Task<string?> AuditAsync()
    {
        foreach (var recipient in Members)
        {
            var (received, after) = (new List<string>(), 0L);
            while (await AskAsync(recipient, new ReadLines(Group, after, ReadLines.LimitMax))
                is ChatLines { Items: [.., var last] page })
            {
                received.AddRange(page.Where(line => line.Kind == LineKind.Received).Select(line => line.Text));
                after = last.Number;
            }
            foreach (var sender in Members.Where(member => member != recipient))
            {
                if (Audit(sender, recipient, received) is { } missing)
                    return $"{cluster.Suspect = SubjectOf(sender)}: {recipient} has not received {missing}";
            }
        }
        return null;
    }

    Operation? Audit(SimNode sender, SimNode recipient, List<string> received)
    {
        var sent = cluster.History(SubjectOf(sender));
        var arrived = received.Join(sent, text => text, line => line.Value, (_, line) => line).ToList();
        foreach (var (index, line) in arrived.Index())
        {
            cluster.World.Hit(Delivered);
            if (arrived.Take(index).FirstOrDefault(earlier => earlier == line || line.Precedes(earlier)) is { } other)
                cluster.Check(InOrder, SubjectOf(sender), $"{recipient} received {line} after {other}");
        }
        return sent.Except(arrived).FirstOrDefault(line => line.IsOk && line.Start > cluster.RolledBackAt
            && line.Start > incidents.DiskLostAt(sender) && line.Start > incidents.DiskLostAt(recipient));
    }
}
