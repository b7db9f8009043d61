using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Keys;

/// <summary>The key of an epoch, encrypted to the X25519 form of a node's key. The node need not be online.</summary>
sealed record SealedKey(Bytes32 Node, byte[] Box) : ICanonical<SealedKey>
{
    public const int Bytes = Bytes32.Length + BoxBytes;

    const int BoxBytes = Kdf.KeyBytes + Seal.OverheadBytes;

    public static bool IsNodeKey(Bytes32 key) => Ed25519.ToX25519PublicKey(key.ToArray()) is not null;

    /// <exception cref="ArgumentException">The recipient fails <see cref="IsNodeKey"/>.</exception>
    public static SealedKey To(Bytes32 node, ReadOnlySpan<byte> key, Entropy entropy)
        => Ed25519.ToX25519PublicKey(node.ToArray()) is { } point && Seal.To(new(point), key, entropy) is { } box
            ? new(node, box)
            : throw new ArgumentException($"{node} is not the public key of a node", nameof(node));

    public byte[]? Open(ReadOnlySpan<byte> nodeSeed)
    {
        using var own = AgreementKey.OfSigningSeed(nodeSeed);
        return Seal.Open(own, Box);
    }

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Node);
        writer.Raw(Box);
    }

    public static SealedKey Read(ref CanonicalReader reader) => new(reader.B32(), reader.Raw(BoxBytes).ToArray());
}
