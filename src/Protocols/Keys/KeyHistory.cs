using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>All revocations, rotations and admissions of an account, oldest first. It holds no key in plain text.
/// Immutable.</summary>
sealed class KeyHistory : ICanonical<KeyHistory>
{
    /// <summary>Enough for about 900 rotations among five members. A holder stores it in one record.</summary>
    public const int BytesMax = 896 << 10;

    public const int NodesMax = FrameLimits.RewardedMax;

    /// <summary>Revocations and admissions need no owner, so a thief could otherwise fill the history with them.
    /// </summary>
    public const int ChangesPerEpochMax = 256;

    static readonly TaggedHash Tag = new("qa/keys/history");

    /// <summary>The key of the current epoch, for each node that has it.</summary>
    readonly Dictionary<Bytes32, SealedKey> _sealed = [];

    KeyHistory(IReadOnlyList<KeyChange> changes)
    {
        Changes = changes;
        ChangesInEpoch = changes.Reverse().TakeWhile(static one => one is not KeyChange.Rotation).Count();
        Rotations = [.. changes.OfType<KeyChange.Rotation>().Select(static one => one.Order)];
        Revoked = new SortedSet<Bytes32>(changes.OfType<KeyChange.Revocation>().Select(static one => one.Node));
        var admitted = changes.OfType<KeyChange.Admission>().Where(one => one.Epoch == Epoch);
        foreach (var key in admitted.Select(static one => one.Key).Concat(LastRotation?.Members ?? []))
            _sealed[key.Node] = key;
        var bytes = Canonical.ToArray(this);
        (Hash, Bytes) = (Tag.Of(bytes), bytes.Length);
    }

    public static KeyHistory Empty { get; } = new([]);

    public IReadOnlyList<KeyChange> Changes { get; }

    public IReadOnlyList<SignedRotation> Rotations { get; }

    public IReadOnlySet<Bytes32> Revoked { get; }

    public Bytes32 Hash { get; }

    public int Bytes { get; }

    /// <summary>0 until the first rotation.</summary>
    public uint Epoch => (uint)Rotations.Count;

    /// <summary>That of the newest rotation which reported a theft; 0 if none did.</summary>
    public uint CompromisedEpoch => Rotations.LastOrDefault(static one => one.IsCompromised)?.Epoch ?? 0;

    /// <summary>The number of revocations and rotations.</summary>
    public int Exclusions => Revoked.Count + Rotations.Count;

    public SignedRotation? LastRotation => Rotations is [.., var last] ? last : null;

    /// <summary>Only while it is empty does the cluster key alone admit a node.</summary>
    public bool IsEmpty => Changes.Count == 0;

    /// <summary>The revocations and admissions since the last rotation.</summary>
    public int ChangesInEpoch { get; }

    bool IsEpochFull => ChangesInEpoch >= ChangesPerEpochMax;

    /// <summary>Whether the node was confirmed or admitted in this epoch, and is not revoked.</summary>
    public bool Admits(Bytes32 node) => _sealed.ContainsKey(node) && !Revoked.Contains(node);

    /// <summary>Whether the node is revoked, or was not given the newest key.</summary>
    public bool Excludes(Bytes32 node) => Epoch > 0 ? !Admits(node) : Revoked.Contains(node);

    public SealedKey? KeyFor(Bytes32 node) => _sealed.GetValueOrDefault(node);

    public KeyHistory With(KeyChange change) => new([.. Changes, change]);

    public bool StartsWith(KeyHistory other) => other.IsEmpty || other.Hash == Hash
        || (other.Changes.Count < Changes.Count && Take(other.Changes.Count).Hash == other.Hash);

    /// <summary>Why the change cannot come next; null if it can.</summary>
    public string? ObstacleTo(KeyChange change) => Bytes + Canonical.ToArray(change).Length > BytesMax
        ? $"the key history has reached its limit of {BytesMax} bytes; move the data to a new network"
        : change is not KeyChange.Rotation && IsEpochFull
            ? $"this key epoch has had {ChangesPerEpochMax} revocations and admissions; run `quil account rotate`, "
                + "which also shuts out the nodes that --member does not name"
        : change.ObstacleIn(this);

    /// <summary>Whether it adds only valid changes to the other history.</summary>
    public bool Continues(KeyHistory other) => StartsWith(other)
        && Changes.Index().Skip(other.Changes.Count).All(one => Take(one.Index).ObstacleTo(one.Item) is null);

    public void Write(CanonicalWriter writer) => Canonical.WriteList(writer, Changes);

    public static KeyHistory Read(ref CanonicalReader reader)
    {
        var changes = Canonical.ReadList<KeyChange>(ref reader, BytesMax / Bytes32.Length, Bytes32.Length);
        return reader.Failed || changes.Count == 0 ? Empty : new(changes);
    }

    KeyHistory Take(int count) => new([.. Changes.Take(count)]);
}
