using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The message types of a batch, in protocol order. docs/internals/messaging.md describes their
/// bodies.</summary>
enum LetterKind : byte
{
    Ticket = 1,
    Roster,
    Commitment,
    Deal,
    Coin,
    Sketch,
    Defence,
    Mask,
    Input,
    Voucher,
    Echo,
    Layer,
    Output,
    Exhibit,
    Leave,
}

/// <summary>The signed header of a mix message. Two that differ only in the digest prove equivocation.</summary>
/// <param name="Context">The roster's id, or the epoch's for messages that need no roster.</param>
/// <param name="Digest">The hash of the body.</param>
sealed record LetterHead(
    LetterKind Kind, int Layer, long Batch, int Author, Bytes32 Context, Bytes32 Digest, ReadOnlyMemory<byte> Signature)
    : ICanonical<LetterHead>
{
    public const int Bytes = 3 + sizeof(long) + sizeof(uint) + 2 * Bytes32.Length + FrameLimits.SignatureBytes;
    const byte Version = 1;

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.U8((byte)Kind);
        writer.U8((byte)Layer);
        writer.I64(Batch);
        writer.U32((uint)Author);
        writer.B32(Context);
        writer.B32(Digest);
        writer.Raw(Signature.Span);
    }

    public static LetterHead Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        var head = new LetterHead((LetterKind)reader.U8(), reader.U8(), reader.I64(), (int)reader.U32(), reader.B32(),
            reader.B32(), reader.Raw(FrameLimits.SignatureBytes).ToArray());
        if (!Enum.IsDefined(head.Kind) || head.Batch < 0 || head.Author < 0)
            reader.Fail();
        return head;
    }

    internal byte[] Signed() => [.. "qa/mix/letter/v1\0"u8, .. Canonical.ToArray(this with { Signature = default })];
}

/// <summary>A signed message of a batch. Not a record, so that shares in its body are never printed.</summary>
sealed class Letter(LetterHead head, ReadOnlyMemory<byte> body)
{
    public LetterHead Head => head;

    internal ReadOnlyMemory<byte> Body => body;

    /// <summary>Checks the encoding only, not the signature or digest.</summary>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out Letter? letter)
    {
        letter = bytes.Length >= LetterHead.Bytes
            && Canonical.TryRead<LetterHead>(bytes.Span[..LetterHead.Bytes], out var read)
            ? new Letter(read, bytes[LetterHead.Bytes..])
            : null;
        return letter is not null;
    }

    /// <summary>Encodes header and body separately, so the body is not copied for each recipient.</summary>
    public (byte[] Head, ReadOnlyMemory<byte> Body) ToWire() => (Canonical.ToArray(head), body);

    public override string ToString() => $"{head.Kind} of batch {head.Batch}, {body.Length} bytes";

    internal static Bytes32 DigestOf(ReadOnlySpan<byte> body) => Kdf.Hash("qa/mix/body/v1\0"u8, body);
}

/// <summary>Signs mix messages with the node's key, and verifies those of others.</summary>
sealed class LetterSigner(Bytes32 key, ReadOnlyMemory<byte> seed, SignatureScheme scheme)
{
    public Bytes32 Key => key;

    /// <summary>Sets the digest and the signature.</summary>
    internal Letter Sign(LetterHead head, ReadOnlyMemory<byte> body)
    {
        var filled = head with { Digest = Letter.DigestOf(body.Span) };
        return new Letter(filled with { Signature = scheme.Sign(seed.Span, filled.Signed()) }, body);
    }

    internal bool Verify(Bytes32 author, LetterHead head)
        => scheme.Verify(author.ToArray(), head.Signed(), head.Signature.Span);
}
