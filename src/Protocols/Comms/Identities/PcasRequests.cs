using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>A request about an identity's successor. The request's signer only pays the fee.</summary>
[Experimental(Experiments.Diagnostic)]
interface IPcasRequest : IRequestBody
{
    /// <summary>Null for another kind of request or a malformed body.</summary>
    static IPcasRequest? Of(Request request) => (RequestKind)request.Kind switch
    {
        RequestKind.PcasCommit => request.BodyAs<PcasCommit>(),
        RequestKind.PcasReveal => request.BodyAs<PcasReveal>(),
        RequestKind.PcasVeto => request.BodyAs<PcasVeto>(),
        _ => null,
    };
}

/// <summary>Commits to a clique and a successor without revealing either, which prevents front-running.</summary>
[Experimental(Experiments.Diagnostic)]
sealed record PcasCommit(IdentityAddress Address, Bytes32 Digest) : IPcasRequest, ICanonical<PcasCommit>
{
    public RequestKind Kind => RequestKind.PcasCommit;

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Address.Hash);
        writer.B32(Digest);
    }

    public static PcasCommit Read(ref CanonicalReader reader) => new(new IdentityAddress(reader.B32()), reader.B32());
}

/// <summary>Shows what was committed to, which spends the clique.</summary>
/// <param name="Old">The whole record: the chain does not know the keys behind an address.</param>
/// <param name="Signature">Made with the old key; empty if that is lost.</param>
[Experimental(Experiments.Diagnostic)]
sealed record PcasReveal(
    IdentityRecord Old, ReadOnlyMemory<byte> Clique, Bytes32 Nonce, IdentityRecord Successor,
    ReadOnlyMemory<byte> Signature) : IPcasRequest, ICanonical<PcasReveal>
{
    static ReadOnlySpan<byte> Tag => "qa/pcas/rotate/v1\0"u8;

    public RequestKind Kind => RequestKind.PcasReveal;

    /// <summary>Signed if the old key is held.</summary>
    public static PcasReveal Of(HeldIdentity old, IdentityRecord successor, Bytes32 nonce)
        => new(old.Record, old.Clique, nonce, successor, old.Keys?.Sign(Tag, Subject(old.Record, successor)));

    /// <summary>The commitment that an earlier frame must contain.</summary>
    public PcasCommit Commit() => new(Old.Address, Kdf.Hash(
        "qa/pcas/commit/v1\0"u8, [.. Subject(Old, Successor), .. Nonce.ToArray(), .. Clique.Span]));

    public bool IsSigned() => Old.HasSigned(Tag, Subject(Old, Successor), Signature.Span);

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        Old.Write(writer);
        writer.Bytes(Clique.Span);
        writer.B32(Nonce);
        Successor.Write(writer);
        writer.Flag(!Signature.IsEmpty);
        writer.Raw(Signature.Span);
    }

    public static PcasReveal Read(ref CanonicalReader reader) => new(
        IdentityRecord.Read(ref reader), reader.Bytes(PcasSuite.CliqueBytesMax).ToArray(), reader.B32(),
        IdentityRecord.Read(ref reader), reader.Flag() ? reader.Raw(FrameLimits.SignatureBytes).ToArray() : null);

    static byte[] Subject(IdentityRecord old, IdentityRecord successor)
        => [.. old.Address.Hash.ToArray(), .. Kdf.Hash([], Canonical.ToArray(successor)).ToArray()];
}

/// <summary>A veto, signed with the old key, against a successor that was named without that key.</summary>
[Experimental(Experiments.Diagnostic)]
sealed record PcasVeto(IdentityRecord Old, ReadOnlyMemory<byte> Signature) : IPcasRequest, ICanonical<PcasVeto>
{
    static ReadOnlySpan<byte> Tag => "qa/pcas/veto/v1\0"u8;

    public RequestKind Kind => RequestKind.PcasVeto;

    public static PcasVeto Of(IdentityKeys old, Succession against) => new(old.Record, old.Sign(Tag, Subject(against)));

    public bool IsAgainst(Succession succession) => Old.HasSigned(Tag, Subject(succession), Signature.Span);

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        Old.Write(writer);
        writer.Raw(Signature.Span);
    }

    public static PcasVeto Read(ref CanonicalReader reader)
        => new(IdentityRecord.Read(ref reader), reader.Raw(FrameLimits.SignatureBytes).ToArray());

    static byte[] Subject(Succession of) => [.. of.Old.Hash.ToArray(), .. of.Successor.Hash.ToArray()];
}
