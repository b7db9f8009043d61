using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A request to a holder. On the wire: a credential, a kind, the fields, then the <see cref="Body"/>.
/// </summary>
abstract record HolderRequest
{
    public const string ProtocolId = "/quilactors/hold/1";
    public const int BytesMax = ErasureCode.PieceBytesMax + 1_024, HeaderBytesMax = 64 << 10;
    public const int SealedKeysBytesMax = 960 << 10, RevokedMax = 1_024;

    internal enum Kind : byte
    {
        Status = 1,
        List,
        Put,
        Amend,
        Get,
        Audit,
        PutHeader,
        GetHeader,
        Unlisted,
        Reclaim,
        GetEarlierHeader,
        SetKeys,
        GetKeys,
        Pay,
        Run,
        Stage,
        Fetch,
        Cancel,
    }

    /// <summary>Bytes that follow the encoded fields without being copied.</summary>
    public virtual ReadOnlyMemory<byte> Body => default;

    /// <summary>Whether members of an earlier account epoch are refused.</summary>
    public bool IsWrite
        => this is Put or Amend or PutHeader or Reclaim or Pay or WorkRequest or SetKeys { Revoked.Count: > 0 };

    /// <summary>Everything except the <see cref="Body"/>.</summary>
    public byte[] Encode(HolderCredential credential)
    {
        var output = Scratch.Rent();
        credential.Write(new CanonicalWriter(output));
        Write(new CanonicalWriter(output));
        return Scratch.Finish(output);
    }

    /// <summary>Decodes what follows the credential; null if it is malformed. A body refers to the input.</summary>
    public static HolderRequest? Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new CanonicalReader(bytes.Span);
        HolderRequest? request = (Kind)reader.U8() switch
        {
            Kind.Status => new Status(reader.B32()),
            Kind.List => new List(reader.B32(), reader.Flag() ? reader.B32() : null),
            Kind.Put => new Put(reader.B32(), bytes[^reader.Raw(reader.Remaining).Length..]),
            Kind.Amend => new Amend(PieceChanges.Read(ref reader), DealManifest.Read(ref reader),
                reader.Raw(Ed25519.SignatureBytes).ToArray()),
            Kind.Get => new Get(reader.B32(), (int)reader.U32(), (int)reader.U32()),
            Kind.Audit => new Audit(reader.B32(), reader.U32()),
            Kind.PutHeader => new PutHeader(reader.U64(), reader.Bytes(HeaderBytesMax).ToArray()),
            Kind.GetHeader => new GetHeader(),
            Kind.Unlisted => new Unlisted(reader.Flag() ? reader.B32() : null),
            Kind.Reclaim => new Reclaim(new PieceEntry(reader.B32(), (int)reader.U32())),
            Kind.GetEarlierHeader => new GetEarlierHeader(reader.U8()),
            Kind.SetKeys => new SetKeys(reader.Flag() ? KeyCertificate.Read(ref reader) : null,
                Canonical.ReadHashes(ref reader, RevokedMax), reader.Bytes(SealedKeysBytesMax).ToArray()),
            Kind.GetKeys => new GetKeys(),
            Kind.Pay => new Pay(reader.Flag() ? Voucher.Read(ref reader) : null),
            Kind.Run => WorkRequest.Run.Read(ref reader),
            Kind.Stage => new WorkRequest.Stage(
                reader.B32(), reader.U8(), (int)reader.U32(), bytes[^reader.Raw(reader.Remaining).Length..]),
            Kind.Fetch => new WorkRequest.Fetch(reader.B32()),
            Kind.Cancel => new WorkRequest.Cancel(reader.B32()),
            _ => null,
        };
        return reader.Complete ? request : null;
    }

    protected abstract void Write(CanonicalWriter writer);

    /// <param name="Known">The digest of the revision that the sender has.</param>
    internal sealed record Status(Bytes32 Known) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Status);
            writer.B32(Known);
        }
    }

    /// <param name="Revision">The digest of the current or a recent revision.</param>
    internal sealed record List(Bytes32 Revision, Bytes32? After) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.List);
            writer.B32(Revision);
            writer.Flag(After is not null);
            if (After is { } after)
                writer.B32(after);
        }
    }

    internal sealed record Put(Bytes32 Root, ReadOnlyMemory<byte> Piece) : HolderRequest
    {
        public override ReadOnlyMemory<byte> Body => Piece;

        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Put);
            writer.B32(Root);
        }
    }

    internal sealed record Amend(PieceChanges Changes, DealManifest Next, byte[] Signature) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Amend);
            Changes.Write(writer);
            Next.Write(writer);
            writer.Raw(Signature);
        }
    }

    internal sealed record Get(Bytes32 Root, int Offset, int Length) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Get);
            writer.B32(Root);
            writer.U32((uint)Offset);
            writer.U32((uint)Length);
        }
    }

    internal sealed record Audit(Bytes32 Root, uint Chunk) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Audit);
            writer.B32(Root);
            writer.U32(Chunk);
        }
    }

    internal sealed record PutHeader(ulong Number, ReadOnlyMemory<byte> Header) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.PutHeader);
            writer.U64(Number);
            writer.Bytes(Header.Span);
        }
    }

    internal sealed record GetHeader : HolderRequest
    {
        protected override void Write(CanonicalWriter writer) => writer.U8((byte)Kind.GetHeader);
    }

    internal sealed record Unlisted(Bytes32? After) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Unlisted);
            writer.Flag(After is not null);
            if (After is { } after)
                writer.B32(after);
        }
    }

    /// <summary>A <see cref="Put"/> of a piece that the holder still has, unlisted or in its trash.</summary>
    internal sealed record Reclaim(PieceEntry Piece) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Reclaim);
            writer.B32(Piece.Root);
            writer.U32((uint)Piece.Length);
        }
    }

    /// <param name="Age">How many newer headers the holder has.</param>
    internal sealed record GetEarlierHeader(byte Age) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.GetEarlierHeader);
            writer.U8(Age);
        }
    }

    /// <summary>Tells a holder who may act for the account. It answers <see cref="HolderFault.Missing"/> while it has a
    /// certificate without its sealed keys.</summary>
    /// <param name="Revoked">Node keys to refuse until the next certificate.</param>
    /// <param name="Sealed">For the owner; empty unless the holder has asked for it.</param>
    internal sealed record SetKeys(
        KeyCertificate? Certificate, IReadOnlyList<Bytes32> Revoked, ReadOnlyMemory<byte> Sealed) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.SetKeys);
            writer.Flag(Certificate is not null);
            Certificate?.Write(writer);
            Canonical.WriteHashes(writer, Revoked);
            writer.Bytes(Sealed.Span);
        }
    }

    /// <summary>The answer is the holder's highest voucher, or empty. It is <see cref="HolderFault.Conflict"/> if the
    /// chain, as the holder last read it, would not pay this one in full.</summary>
    /// <param name="Voucher">Null only asks.</param>
    internal sealed record Pay(Voucher? Voucher) : HolderRequest
    {
        protected override void Write(CanonicalWriter writer)
        {
            writer.U8((byte)Kind.Pay);
            writer.Flag(Voucher is not null);
            Voucher?.Write(writer);
        }
    }

    /// <summary>Asks for the sealed keys. The owner signs the credential, and stands in it for the account.</summary>
    internal sealed record GetKeys : HolderRequest
    {
        protected override void Write(CanonicalWriter writer) => writer.U8((byte)Kind.GetKeys);
    }
}
