using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>The symmetric ratchet of one member in one epoch, for sending or receiving. A message consists of version,
/// suite, epoch tag, nonce, encrypted header (epoch, sender, number, flags), encrypted body and, by default, a
/// signature. Sessions deliver in order, so no skipped message keys are stored.</summary>
sealed class SenderChain(SenderKey sender, ushort index, byte[] headerKey, byte[] chainKey, uint next) : IWritten
{
    public const int SignedOverheadBytes = BodyAt + Aead.TagBytes + Ed25519.SignatureBytes;
    public const int SkipMax = 1_000;
    const int TagAt = 3, NonceAt = TagAt + sizeof(ulong), HeaderAt = NonceAt + Aead.LongNonceBytes;
    const int NumberAt = 6, HeaderBytes = 11, BodyAt = HeaderAt + HeaderBytes + Aead.TagBytes;

    /// <summary>The next message number; it continues across epochs.</summary>
    public uint Next { get; private set; } = next;

    public SenderKey Sender => sender;

    public uint Count => Next - sender.Said;

    static ReadOnlySpan<byte> VersionAndSuite => [1, 0x01, 0x01];

    int SignatureBytes => sender.Signs ? Ed25519.SignatureBytes : 0;

    /// <summary>The checks that need no key.</summary>
    public static CommsError? CheckHead(ReadOnlySpan<byte> wire, EpochId epoch)
        => wire.Length < BodyAt ? CommsError.BadHeader
            : !wire.StartsWith(VersionAndSuite) ? CommsError.UnknownSuite
            : BinaryPrimitives.ReadUInt64BigEndian(wire[TagAt..]) != epoch.Hash.Prefix ? CommsError.EpochExpired
            : null;

    /// <summary>Identifies a message by the beginning of its random nonce.</summary>
    public static ulong IdOf(ReadOnlySpan<byte> wire) => BinaryPrimitives.ReadUInt64BigEndian(wire[NonceAt..]);

    public static SenderChain Read(ref CanonicalReader reader)
        => new(SenderKey.Read(ref reader), reader.U16(), reader.Key(), reader.Key(), reader.U32());

    public byte[] Encrypt(ReadOnlySpan<byte> data, ReadOnlySpan<byte> signingKey, Entropy entropy)
    {
        var padded = new byte[Padding.SizeOf(data.Length)];
        Padding.Write(0, data, padded);
        var wire = new byte[BodyAt + padded.Length + Aead.TagBytes + SignatureBytes];
        var signed = wire.AsSpan(..^SignatureBytes);
        VersionAndSuite.CopyTo(signed);
        BinaryPrimitives.WriteUInt64BigEndian(signed[TagAt..], sender.Epoch.Hash.Prefix);
        var nonce = entropy(Aead.LongNonceBytes);
        nonce.CopyTo(signed[NonceAt..]);
        Aead.Encrypt(headerKey, nonce, HeaderOf(Next++), signed[..NonceAt], signed[HeaderAt..BodyAt]);
        Span<byte> key = stackalloc byte[Kdf.KeyBytes];
        Kdf.Step(chainKey, key);
        // Not a fixed nonce: a copy of a running process could use this key again.
        Aead.Encrypt(key, nonce, padded, BindingOf(wire), signed[BodyAt..]);
        CryptographicOperations.ZeroMemory(key);
        CryptographicOperations.ZeroMemory(padded);
        if (sender.Signs)
            Ed25519.Sign(signingKey, TextOf(signed), wire.AsSpan(signed.Length));
        return wire;
    }

    /// <summary>A refusal leaves the chain as it was.</summary>
    /// <param name="end">The first number that the sender may not use.</param>
    public CommsError? Decrypt(ReadOnlySpan<byte> wire, uint end, out byte[] data)
    {
        data = [];
        if (CheckHead(wire, sender.Epoch) is { } error)
            return error;
        Span<byte> header = stackalloc byte[HeaderBytes];
        if (!Aead.TryDecrypt(headerKey, wire[NonceAt..HeaderAt], wire[HeaderAt..BodyAt], wire[..NonceAt], header))
            return CommsError.BadHeader;
        var number = BinaryPrimitives.ReadUInt32BigEndian(header[NumberAt..]);
        var signed = wire[..Math.Max(0, wire.Length - SignatureBytes)];
        return !header.SequenceEqual(HeaderOf(number)) ? CommsError.BadHeader
            : number < Next ? CommsError.Replay
            : number >= end ? CommsError.NotMember
            : number - Next > SkipMax ? CommsError.TooFarAhead
            : !Padding.IsSize(signed.Length - BodyAt - Aead.TagBytes) ? CommsError.BadBody
            : sender.Signs && !Ed25519.Verify(sender.Key.ToArray(), TextOf(signed), wire[signed.Length..])
                ? CommsError.BadSignature
            : TryOpen(signed, number, ref data) ? null
            : CommsError.BadBody;
    }

    public void Erase() => CryptographicOperations.ZeroMemory(chainKey);

    public void Write(CanonicalWriter writer)
    {
        sender.Write(writer);
        writer.U16(index);
        writer.Raw(headerKey);
        writer.Raw(chainKey);
        writer.U32(Next);
    }

    bool TryOpen(ReadOnlySpan<byte> signed, uint number, ref byte[] data)
    {
        Span<byte> chain = stackalloc byte[Kdf.KeyBytes], key = stackalloc byte[Kdf.KeyBytes];
        chainKey.CopyTo(chain);
        for (var step = Next; step <= number; step++)
            Kdf.Step(chain, key);
        var padded = new byte[signed.Length - BodyAt - Aead.TagBytes];
        if (Aead.TryDecrypt(key, signed[NonceAt..HeaderAt], signed[BodyAt..], BindingOf(signed), padded)
            && Padding.TryRead(padded, out var type, out var plain) && type == 0)
        {
            chain.CopyTo(chainKey);
            (data, Next) = (plain.ToArray(), number + 1);
        }
        CryptographicOperations.ZeroMemory(chain);
        CryptographicOperations.ZeroMemory(key);
        CryptographicOperations.ZeroMemory(padded);
        return Next > number;
    }

    byte[] HeaderOf(uint number)
    {
        var header = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt32BigEndian(header, sender.Epoch.Number);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(sizeof(uint)), index);
        BinaryPrimitives.WriteUInt32BigEndian(header.AsSpan(NumberAt), number);
        header[^1] = sender.Signs ? (byte)1 : (byte)0;
        return header;
    }

    byte[] BindingOf(ReadOnlySpan<byte> wire) => [.. sender.Epoch.Hash.ToArray(), .. wire[..BodyAt]];

    static byte[] TextOf(ReadOnlySpan<byte> signed) => [.. "qa/qtr/msg/v1\0"u8, .. signed];
}
