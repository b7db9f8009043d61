using System.Text;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

sealed class ObjectPart(string name, Cluster cluster) : Part(name, cluster)
{
    public const string Bucket = "docs";

    public override async Task SetUpAsync(SimNode node)
        => Expect<BucketCreated>(await Cluster.FilesAsync(node, new CreateBucket(Bucket)));

    public override async Task WriteAsync(SimNode node, string record) => Expect<ObjectStored>(await Cluster.RunAsync(
        node, async actors => await SimUpload.StoreAsync(actors.Files, Bucket, record, Body(record), Deadlines.Files)));

    public override Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted) => WhereAsync(wanted, async id =>
    {
        var head = await Cluster.FilesAsync(node, new HeadObject(Bucket, id));
        if (head is FilesFailed { Error: FilesError.NoSuchKey })
            return false;
        var block = Expect<BlockRead>(await Cluster.FilesAsync(node, new ReadBlock(Expect<ObjectInfo>(head), 0)));
        return block.Plaintext.Span.SequenceEqual(Body(id));
    });

    public override async Task DeleteAsync(SimNode node, string record)
        => Expect<ObjectDeleted>(await Cluster.FilesAsync(node, new DeleteObject(Bucket, record)));

    static byte[] Body(string key) => Encoding.ASCII.GetBytes(key.PadRight(600));
}

sealed class GraphPart(Cluster cluster, HouseNetwork network) : Part("graphs", cluster)
{
    readonly GraphClient _client = new(cluster, network.Genesis.Placement);

    public override async Task WriteAsync(SimNode node, string record)
        => Expect<Quad[]>(await _client.UpdateAsync(node, _ => ([], [StatementOf(record)])));

    public override async Task<IEnumerable<string>> ReadAsync(SimNode node, string[] wanted)
        => wanted.IntersectBy(Expect<List<Quad>>(await _client.ReadAsync(node)), StatementOf);

    public override async Task DeleteAsync(SimNode node, string record)
        => Expect<Quad[]>(await _client.UpdateAsync(node, all => ([.. all.Intersect([StatementOf(record)])], [])));

    static Quad StatementOf(string record) => new(Term.Iri($"urn:{record}"), Term.Iri("urn:exists"), Term.True);
}
