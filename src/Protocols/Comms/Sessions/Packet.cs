using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>A packet between the two ends of a session. It may be lost, delayed or duplicated.</summary>
abstract record Packet;

/// <summary>A ratchet-encrypted message.</summary>
/// <param name="Hello">Set by the initiator until it gets a reply.</param>
sealed record Letter(UInt128 RatchetId, Hello? Hello, ReadOnlyMemory<byte> Message) : Packet;

/// <summary>A cumulative acknowledgement: the recipient has journaled all fragments before this one.</summary>
sealed record Receipt(long Next) : Packet;

/// <summary>The sender does not have this ratchet, so a new handshake is needed.</summary>
sealed record Reset(UInt128 RatchetId) : Packet;

/// <summary>Encodes packets between two identities, with a MAC that only they can compute. A forged packet therefore
/// starts no actor and costs no handshake.
/// <code>version 1 | sender 32 | route 1 | kind 1 | fields | MAC 16</code></summary>
sealed class PacketCodec
{
    public const int BytesMax = 20 * 1024;
    const byte Version = 1;
    const int SumBytes = 16;
    const int RouteAt = 1 + Bytes32.Length;

    readonly IdentityAddress _self;
    readonly byte[] _key;

    PacketCodec(IdentityAddress self, IdentityAddress peer, byte[] key) => (_self, Peer, _key) = (self, peer, key);

    enum Kind : byte
    {
        Call = 1,
        Letter,
        Receipt,
        Reset,
    }

    public IdentityAddress Peer { get; }

    /// <summary>Null if the peer's key is invalid.</summary>
    public static PacketCodec? Between(IdentityKeys self, IdentityRecord peer)
    {
        var shared = new byte[Kdf.KeyBytes];
        byte[] both = [.. new[] { self.Address, peer.Address }.Order().SelectMany(static one => one.Hash.ToArray())];
        return self.Agreement.TryAgree(peer.AgreementKey, shared)
            ? new PacketCodec(self.Address, peer.Address, Kdf.Derive(shared, both, "qa/packet/v1\0"u8))
            : null;
    }

    /// <summary>The claimed sender; null if the bytes are not a packet.</summary>
    public static IdentityAddress? SenderOf(ReadOnlySpan<byte> bytes)
        => bytes is [Version, ..] and { Length: > RouteAt + SumBytes and <= BytesMax }
            ? new IdentityAddress(new Bytes32(bytes[1..RouteAt]))
            : null;

    public byte[] Write(Route route, Packet packet)
    {
        var body = Fields.Join(writer =>
        {
            writer.U8(Version);
            writer.B32(_self.Hash);
            writer.U8((byte)route);
            WriteFields(writer, packet);
        });
        return [.. body, .. Kdf.Mac(_key, body, SumBytes)];
    }

    /// <summary>Null unless the peer wrote it for this route.</summary>
    public Packet? Read(Route route, ReadOnlySpan<byte> bytes)
    {
        if (SenderOf(bytes) != Peer || bytes[RouteAt] != (byte)route
            || !CryptographicOperations.FixedTimeEquals(
                Kdf.Mac(_key, bytes[..^SumBytes], SumBytes), bytes[^SumBytes..]))
            return null;
        var reader = new CanonicalReader(bytes[(RouteAt + 1)..^SumBytes]);
        Packet? packet = (Kind)reader.U8() switch
        {
            Kind.Call when Hello.Read(ref reader) is var hello
                => new Letter(hello.RatchetId, hello, reader.Raw(reader.Remaining).ToArray()),
            Kind.Letter => new Letter(reader.U128(), null, reader.Raw(reader.Remaining).ToArray()),
            Kind.Receipt => new Receipt(MessageFragment.ReadNumber(ref reader)),
            Kind.Reset => new Reset(reader.U128()),
            _ => null,
        };
        return reader.Complete ? packet : null;
    }

    static void WriteFields(CanonicalWriter writer, Packet packet)
    {
        switch (packet)
        {
            case Letter { Hello: { } hello } call:
                writer.U8((byte)Kind.Call);
                hello.Write(writer);
                writer.Raw(call.Message.Span);
                break;
            case Letter letter:
                writer.U8((byte)Kind.Letter);
                writer.U128(letter.RatchetId);
                writer.Raw(letter.Message.Span);
                break;
            case Receipt receipt:
                writer.U8((byte)Kind.Receipt);
                writer.I64(receipt.Next);
                break;
            case Reset reset:
                writer.U8((byte)Kind.Reset);
                writer.U128(reset.RatchetId);
                break;
            default:
                throw new UnreachableException();
        }
    }
}
