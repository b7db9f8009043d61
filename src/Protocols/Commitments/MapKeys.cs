using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Commitments;

/// <summary>An interval of the keys of a <see cref="MerkleMap{T}"/>, including both ends.</summary>
readonly record struct MapKeys(Bytes32 From, Bytes32 To)
{
    public static MapKeys All { get; } = WithPrefix(Bytes32.Zero, 0);

    public static MapKeys Only(Bytes32 key) => new(key, key);

    /// <summary>The keys that share their leading bytes with this one.</summary>
    public static MapKeys WithPrefix(Bytes32 key, int prefixBytes)
    {
        var (from, to) = (key.ToArray(), key.ToArray());
        from.AsSpan(prefixBytes).Clear();
        to.AsSpan(prefixBytes).Fill(byte.MaxValue);
        return new MapKeys(new Bytes32(from), new Bytes32(to));
    }

    public bool Contains(Bytes32 key) => From <= key && key <= To;
}
