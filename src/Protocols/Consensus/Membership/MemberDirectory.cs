using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <param name="Addresses">Multiaddresses of its peer port.</param>
sealed record DirectoryEntry(Bytes32 Key, bool IsActive, IReadOnlyList<string> Addresses);

/// <summary>The members as a node last saw them. It is stored outside the journal, so that a node with an empty disk
/// or a new address finds them although the founders are gone.</summary>
/// <param name="Filter">The chain.</param>
/// <param name="Frame">A head from this frame on knows the members at least as well.</param>
sealed record MemberDirectory(Bytes32 Filter, ulong Frame, bool IsMarketOpen, IReadOnlyList<DirectoryEntry> Members)
{
    public static MemberDirectory OfKeys(Bytes32 filter, IEnumerable<Bytes32> keys)
        => new(filter, 0, IsMarketOpen: false, [.. keys.Order().Select(key => new DirectoryEntry(key, true, []))]);

    public IReadOnlyList<string> AddressesOf(Bytes32 key)
        => Members.FirstOrDefault(one => one.Key == key)?.Addresses ?? [];

    /// <summary>A member for which the source has no address keeps its own.</summary>
    public MemberDirectory WithAddresses(Func<Bytes32, IReadOnlyList<string>> source) => this with
    {
        Members = [.. Members.Select(one => source(one.Key) is [_, ..] found ? one with { Addresses = found } : one)],
    };

    public MemberDirectory Without(Bytes32 key) => this with { Members = [.. Members.Where(one => one.Key != key)] };

    public bool IsLike(MemberDirectory? other) => other is not null && this == other with { Members = Members }
        && Members.Select(Flatten).SequenceEqual(other.Members.Select(Flatten));

    static (Bytes32, bool, string) Flatten(DirectoryEntry one)
        => (one.Key, one.IsActive, string.Join(' ', one.Addresses));
}
