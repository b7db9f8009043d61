using QuilActors.Cli.Tests.Private;
using QuilActors.Client.Private;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Sparql;
using QuilActors.Storage.Graphs;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Sparql;

/// <summary>Where <see cref="W3cTests"/> keeps the data of a test.</summary>
interface ISuiteStore : IDisposable
{
    /// <summary>Replaces all statements.</summary>
    void Fill(IEnumerable<Quad> quads);

    void Update(string text, string baseIri);

    void Read(Action<IQuadSource> read);

    IEnumerable<Term?[]> Select(string text, string baseIri, IQuadSource source);
}

/// <summary>Shards and their index, as in a node.</summary>
sealed class IndexedStore : ISuiteStore
{
    readonly TemporaryFolder _folder = new();
    GraphIndex? _index;
    MemoryShards _shards = new();

    public void Fill(IEnumerable<Quad> quads)
    {
        _shards = new MemoryShards();
        _shards.Apply(quads.SelectMany(_shards.View.Insert));
    }

    public void Update(string text, string baseIri) => Read(before =>
    {
        var changes = new Update(text, Asked.Request(baseIri: baseIri)).Run(before);
        _shards.Apply(changes.Inserted.SelectMany(_shards.View.Insert)
            .Concat(changes.Deleted.SelectMany(_shards.View.Delete)));
    });

    public void Read(Action<IQuadSource> read)
    {
        (_index ??= new GraphIndex(_folder.Path)).Follow(_shards.View);
        using var snapshot = _index.Snapshot();
        read(snapshot);
    }

    public IEnumerable<Term?[]> Select(string text, string baseIri, IQuadSource source)
        => new ParsedQuery(text, Asked.Request(baseIri: baseIri)).Select(source);

    public void Dispose()
    {
        _index?.Dispose();
        _folder.Dispose();
    }
}

/// <summary>A private graph. One member loads the data and reads the results, and another runs the updates.</summary>
sealed class PrivateStore : ISuiteStore
{
    readonly PrivateWorld _world = new(1);
    readonly PrivateGraph _reader, _writer;

    public PrivateStore()
    {
        _reader = Wait(() => _world.NewGraphAsync("ann"));
        _writer = Wait(() => _world.GraphGuestAsync(_reader, "bob"));
    }

    public void Fill(IEnumerable<Quad> quads)
    {
        var loaded = new QuadSet();
        quads.ToList().ForEach(loaded.Add);
        Wait(() => _reader.Graph.UpdateAsync("DROP ALL"));
        Wait(() => _reader.Endpoint.LoadAsync(loaded, [], default));
    }

    public void Update(string text, string baseIri)
    {
        Wait(() => _writer.Endpoint.UpdateAsync(text, baseIri, default));
        Wait(() => _reader.SyncAsync());
    }

    public void Read(Action<IQuadSource> read) => read(Wait(() => _reader.Log.ReadAsync((quads, _) => quads, default)));

    public IEnumerable<Term?[]> Select(string text, string baseIri, IQuadSource source)
        => Wait(() => _reader.Graph.SelectAsync($"BASE <{baseIri}> {text}"));

    public void Dispose() => Wait(() => _world.DisposeAsync().AsTask());

    static T Wait<T>(Func<Task<T>> call) => Task.Run(call).GetAwaiter().GetResult();

    static void Wait(Func<Task> call) => Task.Run(call).GetAwaiter().GetResult();
}
