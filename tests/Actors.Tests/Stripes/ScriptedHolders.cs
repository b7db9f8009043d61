using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Tests.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>Four holders of 2/4 stripes that only serve reads. The test takes the steward's part.</summary>
sealed class ScriptedHolders
{
    static readonly byte[] ClusterKey = new byte[32];
    static readonly ShardPlacement Placement = new(Vocabulary.App, 2);

    readonly ConcurrentDictionary<Bytes32, byte[]> _pieces = [];
    byte _order;

    public static IReadOnlyList<HolderRecord> Records { get; }
        = [.. Enumerable.Range(0, 4).Select(static i => new HolderRecord(Hashes.Sha256([(byte)i]), $"h{i}", []))];

    /// <summary>A letter for each holder: . is honest, F fails, S is silent, D delays for 3 s, and L lies.</summary>
    public string Script { get; set; } = "....";

    public StripeReader ReaderOn(ActorSystem system) => new(system, new HolderClient(
        (holder, head, _, timeout) => AnswerAsync(system, holder, head, timeout), default, new AccountKey(ClusterKey),
        0, static count => new byte[count]), ClusterKey);

    public Stripe Store(byte[] block)
    {
        var id = Hashes.Sha256([0, ++_order]);
        var pieces = StripeCodec.Encode(new ErasureCode(2, 4), new PieceMask(ClusterKey, id), [block]);
        var roots = Array.ConvertAll(pieces, static piece => StripeCodec.RootOf(piece));
        foreach (var (root, piece) in roots.Zip(pieces))
            _pieces[root] = piece;
        return new Stripe(id, _order, 2, pieces[0].Length, roots, [new(Hashes.Sha256(block), (uint)block.Length)])
        {
            Holders = [.. Records.Select(static holder => holder.Key)],
        };
    }

    public void DropAll() => _pieces.Clear();

    /// <summary>Starts a node's catalog and reader.</summary>
    public IActorRef Attach(TestNode node)
    {
        var catalog = node.System.ActorOf(
            CatalogActor.Props(node.Shards, Placement, IndexStore.InMemory, node.Blobs));
        node.System.ActorOf(NodeProps.Of(
            () => new StripeReadActor(node.Shards, catalog, ReaderOn(node.System), static () => new())));
        return catalog;
    }

    /// <summary>Puts each block on a node's disk into a new stripe, and marks it.</summary>
    public async Task StripeAsync(TestNode node, IActorRef catalog)
    {
        var shards = new RegionAtoms(node.Shards, Placement);
        await shards.WriteAsync([.. Records.SelectMany(StorageAtoms.SetHolder)]);
        foreach (var hash in node.Blobs.Hashes.ToList())
        {
            var stripe = Store((await node.Blobs.GetAsync(hash))!);
            await shards.WriteAsync(
                [StorageAtoms.AddStripe(stripe), StorageAtoms.SetHolders(stripe.Id, stripe.Holders!)]);
            await shards.WriteAsync(await CatalogQuery.AskAsync(catalog, (stripes, _) => stripes.MarksOf(stripe.Id)));
        }
    }

    async Task<HolderResult<HolderBytes>> AnswerAsync(
        ActorSystem system, HolderAddress holder, byte[] head, TimeSpan timeout)
    {
        var behaviour = Script[Records.Index().First(one => one.Item.Key == holder.Key).Index];
        if (behaviour is 'S' or 'D')
            await system.Delay(behaviour == 'S' ? timeout : TimeSpan.FromSeconds(3));
        var reader = new CanonicalReader(head);
        _ = HolderCredential.Read(ref reader);
        var get = (HolderRequest.Get)HolderRequest.Decode(head.AsMemory(^reader.Remaining..))!;
        if (behaviour is 'F' or 'S')
            return new HolderFailure(HolderFault.Unreachable, "down");
        if (!_pieces.TryGetValue(get.Root, out var piece))
            return new HolderFailure(HolderFault.Missing, "dropped");
        byte[] response = [(byte)HolderFault.None, .. piece.AsSpan(get.Offset, get.Length)];
        if (behaviour == 'L')
            response[1] ^= 1;
        return new HolderBytes(response);
    }
}
