using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>One author's log: the batches after the snapshot.</summary>
sealed class AuthorLog(ulong start, Bytes32 startHash)
{
    /// <summary>The sequence number of the last compacted batch.</summary>
    public ulong Start { get; private set; } = start;

    public List<LoggedBatch> Batches { get; } = [];

    /// <summary>The encoded size of the batches.</summary>
    public long Bytes { get; private set; }

    public ulong End => Start + (ulong)Batches.Count;

    public Bytes32 EndHash => HashOf(End);

    /// <summary>Null if the batch is compacted or does not exist yet.</summary>
    public LoggedBatch? this[ulong sequence]
        => sequence > Start && sequence <= End ? Batches[(int)(sequence - Start) - 1] : null;

    /// <summary>Appends a batch and shrinks the previous one, which has normally been replicated by now.</summary>
    public void Add(Batch batch)
    {
        Batches.LastOrDefault()?.Shrink();
        Batches.Add(new LoggedBatch(batch));
        Bytes += batch.Length;
    }

    public Bytes32 HashOf(ulong sequence) => sequence == Start ? startHash : this[sequence]!.Hash;

    public List<LoggedBatch> Between(ulong after, ulong to)
        => Batches.GetRange((int)(after - Start), (int)(to - after));

    public void Compact(ulong to)
    {
        startHash = HashOf(to);
        Bytes -= Batches.Take((int)(to - Start)).Sum(static batch => (long)batch.Length);
        Batches.RemoveRange(0, (int)(to - Start));
        Start = to;
    }
}
