using System.Security.Cryptography;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>The secret keys of all epochs of a <see cref="KeyHistory"/>. That of epoch 0 is the cluster key. Each is
/// wrapped under the next, so the newest opens them all. Immutable.</summary>
sealed class KeyRing
{
    KeyRing(KeyHistory history, IReadOnlyList<ReadOnlyMemory<byte>> keys) => (History, All) = (history, keys);

    public KeyHistory History { get; }

    /// <summary>Indexed by epoch.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> All { get; }

    public uint Epoch => History.Epoch;

    public ReadOnlyMemory<byte> Newest => All[^1];

    public static KeyRing Of(ReadOnlyMemory<byte> clusterKey) => new(KeyHistory.Empty, [clusterKey]);

    /// <returns>Null unless the bytes come from <see cref="Export"/>.</returns>
    public static KeyRing? Import(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var (newest, history) = (reader.Raw(Kdf.KeyBytes).ToArray(), KeyHistory.Read(ref reader));
        return reader.Complete ? Open(history, newest) : null;
    }

    public ReadOnlyMemory<byte> KeyOf(uint epoch) => All[(int)epoch];

    /// <summary>The newest key, in plain text, and the history.</summary>
    public byte[] Export() => Fields.Join(writer =>
    {
        writer.Raw(Newest.Span);
        History.Write(writer);
    });

    /// <summary>Opens a continuation of this ring's history with a node's key.</summary>
    /// <returns>Null if the node was not given the newest key, or that does not lead back to this ring.</returns>
    public KeyRing? Follow(KeyHistory later, Bytes32 node, ReadOnlySpan<byte> nodeSeed)
        => later.Epoch == Epoch ? new(later, All)
            : later.KeyFor(node)?.Open(nodeSeed) is { } newest && Open(later, newest) is { } ring
                && CryptographicOperations.FixedTimeEquals(ring.KeyOf(Epoch).Span, Newest.Span) ? ring : null;

    /// <summary>Like <see cref="Follow"/>, for a history from the node's own journal.</summary>
    /// <exception cref="InvalidDataException">The journal belongs to another node or account.</exception>
    public KeyRing FollowStored(KeyHistory stored, Bytes32 node, ReadOnlySpan<byte> nodeSeed)
        => Follow(stored, node, nodeSeed) ?? throw new InvalidDataException(
            $"the journal is in key epoch {stored.Epoch}, which this node.key and cluster.key do not open");

    /// <returns>Null if the owner has not confirmed this node.</returns>
    public KeyChange? RotationOf(SignedRotation order, Bytes32 node, ReadOnlySpan<byte> nodeSeed, Entropy entropy)
        => order.Members.FirstOrDefault(one => one.Node == node)?.Open(nodeSeed) is { } key
            ? new KeyChange.Rotation(order, Seal.Wrap(WrappingKey(key), Newest.Span, [], entropy)) : null;

    public KeyChange AdmissionOf(Bytes32 node, Entropy entropy)
        => new KeyChange.Admission(Epoch, SealedKey.To(node, Newest.Span, entropy));

    /// <summary>Admits a node without a vote, for the new members of a restored account.</summary>
    public KeyRing Admit(Bytes32 node, Entropy entropy) => new(History.With(AdmissionOf(node, entropy)), All);

    static KeyRing? Open(KeyHistory history, byte[] newest)
    {
        var keys = new Stack<ReadOnlyMemory<byte>>([newest]);
        foreach (var rotation in history.Changes.OfType<KeyChange.Rotation>().Reverse())
        {
            if (Seal.Unwrap(WrappingKey(keys.Peek().Span), rotation.PreviousKey, []) is not { } previous)
                return null;
            keys.Push(previous);
        }
        return new(history, [.. keys]);
    }

    static byte[] WrappingKey(ReadOnlySpan<byte> key) => Kdf.Derive(key, [], "qa/keys/previous/v1\0"u8);
}
