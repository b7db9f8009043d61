namespace QuilActors.Protocols.Hypergraph;

/// <summary>An ordered map of byte strings for derived data. It starts empty and does not outlive the process. Writes
/// never fail: on a full disk they stay in memory. Only one thread at a time may use it.</summary>
/// <remarks>Keep keys and values short, because a lookup reads the neighbouring entries too. An index that is no longer
/// referenced frees its space.</remarks>
interface IOrderedIndex
{
    long Count { get; }

    /// <returns>A copy of the value; null if the key is absent.</returns>
    byte[]? Find(ReadOnlySpan<byte> key);

    /// <returns>The value that was replaced, if any.</returns>
    byte[]? Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <returns>The value that was removed, if any.</returns>
    byte[]? Remove(ReadOnlySpan<byte> key);

    /// <summary>Reads the entries with a prefix lazily, in ascending order. The index may change meanwhile.</summary>
    /// <param name="from">A whole key; smaller keys are skipped.</param>
    IEnumerable<(byte[] Key, byte[] Value)> Scan(byte[] prefix, byte[]? from = null);
}
