using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Collects the vertices of an upload's stored blocks and writes them together. Otherwise each block would
/// cost a signed batch and a journal commit at every replica.</summary>
sealed class DeferredVertices(ShardClient shards)
{
    public const int CountMax = 64;

    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>An upload must reference an otherwise unreferenced blob within this time, or the blob may have been
    /// swept.</summary>
    public static readonly TimeSpan NamedWithin = BlobSweeper.UnnamedMax / 2;

    readonly List<(AtomContent Vertex, Instant Since)> _waiting = [];

    public int Count => _waiting.Count;

    /// <summary>Completes when all flushes so far have ended, with the first failure or null.</summary>
    public Task<FilesFailed?> Flushed { get; private set; } = Task.FromResult<FilesFailed?>(null);

    /// <summary>The failure of a flush, as soon as it is known.</summary>
    public FilesFailed? Failure { get; private set; }

    /// <param name="since">When storing its blob began, on the steady clock.</param>
    public void Add(AtomContent vertex, Instant since) => _waiting.Add((vertex, since));

    public void Flush(Instant now)
    {
        if (_waiting.Count == 0)
            return;
        var isLate = _waiting.Exists(one => now - one.Since > NamedWithin);
        OpBody[] ops = [.. _waiting.Select(static one => new AddAtom(one.Vertex))];
        Flushed = Background.RunAsync(() => WriteAsync(ops, isLate, Flushed));
        _waiting.Clear();
    }

    async Task<FilesFailed?> WriteAsync(OpBody[] ops, bool isLate, Task<FilesFailed?> earlier)
    {
        var failure = isLate
            ? new FilesFailed(FilesError.Busy, "the node was suspended during the upload; try again")
            : await shards.WriteAsync(ops);
        return Failure = await earlier ?? failure;
    }
}
