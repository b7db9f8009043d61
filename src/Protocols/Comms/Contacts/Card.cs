using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Comms.Sessions;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Contacts;

/// <summary>A node's signed contact record: name, identity and prekeys. The node and the identity sign each other, so a
/// third party can claim neither. The newest card wins.</summary>
/// <param name="Name">Chosen by the node, and not necessarily unique.</param>
sealed record Card(string Name, long IssuedMilliseconds, PreKeyBundle Bundle, ReadOnlyMemory<byte> Signature)
    : ICanonical<Card>
{
    public const int BytesMax = 8 * 1024;
    const int NameRunesMax = 32;
    const byte Version = 1;

    public Bytes32 Node => Bundle.Node;

    public IdentityRecord Identity => Bundle.Identity;

    byte[] Signed => [.. "qa/card/v1\0"u8, .. Fields.Join(WriteBody)];

    public static Card Issue(string name, PreKeyBundle bundle, ReadOnlySpan<byte> nodeSeed, Instant now)
    {
        var card = new Card(
            string.Concat(name.EnumerateRunes().Take(NameRunesMax)), now.UnixMilliseconds, bundle, default);
        return card with { Signature = Ed25519.Sign(nodeSeed, card.Signed) };
    }

    /// <summary>The card in these bytes if it is this node's and newer than the known one; else the known one.
    /// </summary>
    public static Card? Newest(Bytes32 node, Card? known, ReadOnlySpan<byte> bytes)
        => Canonical.TryRead<Card>(bytes, out var card) && card.Node == node
            && !(card.IssuedMilliseconds <= known?.IssuedMilliseconds)
            && Ed25519.Verify(node.ToArray(), card.Signed, card.Signature.Span) && card.Bundle.IsSigned()
                ? card
                : known;

    /// <summary>The address of the vertex that holds a node's card.</summary>
    public static Bytes32 AddressOf(Bytes32 node) => Kdf.Hash("qa/card/address/v1\0"u8, node.ToArray());

    public void Write(CanonicalWriter writer)
    {
        WriteBody(writer);
        writer.Raw(Signature.Span);
    }

    public static Card Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        return new(reader.Text(4 * NameRunesMax), reader.I64(), PreKeyBundle.Read(ref reader),
            reader.Raw(Ed25519.SignatureBytes).ToArray());
    }

    void WriteBody(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.Text(Name);
        writer.I64(IssuedMilliseconds);
        Bundle.Write(writer);
    }
}
