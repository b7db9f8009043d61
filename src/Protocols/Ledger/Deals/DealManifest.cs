using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>One revision of the piece list that a holder stores for an account. Both sign its digest.</summary>
/// <param name="Id">Random, and the same in all revisions of a deal.</param>
/// <param name="Revision">Starts at 1.</param>
/// <param name="Previous">The digest of the revision before; zero for the first.</param>
/// <param name="ListRoot">The <see cref="PieceList.Root"/>.</param>
sealed record DealManifest(
    Bytes32 Id, Bytes32 Account, Bytes32 Holder, uint Epoch, ulong Revision, Bytes32 Previous, Bytes32 ListRoot,
    long Pieces, long Chunks, long Bytes)
{
    const byte Version = 1;

    static readonly TaggedHash Tag = new("qa/hold/deal");

    public Bytes32 Digest() => Tag.Of(output => Write(new CanonicalWriter(output)));

    public bool IsSignedBy(Bytes32 key, byte[] signature, SignatureScheme signatures)
        => signatures.Verify(key.ToArray(), Digest().ToArray(), signature);

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.B32(Id);
        writer.B32(Account);
        writer.B32(Holder);
        writer.U32(Epoch);
        writer.U64(Revision);
        writer.B32(Previous);
        writer.B32(ListRoot);
        writer.I64(Pieces);
        writer.I64(Chunks);
        writer.I64(Bytes);
    }

    public static DealManifest Read(ref CanonicalReader reader)
    {
        if (reader.U8() != Version)
            reader.Fail();
        return new(reader.B32(), reader.B32(), reader.B32(), reader.U32(), reader.U64(), reader.B32(), reader.B32(),
            reader.I64(), reader.I64(), reader.I64());
    }
}

sealed record SignedManifest(DealManifest Manifest, byte[] AccountSignature, byte[] HolderSignature)
{
    /// <param name="signer">The key that signed for the account, if not its first.</param>
    public bool IsBetween(Bytes32 account, Bytes32 holder, SignatureScheme signatures, Bytes32? signer = null)
        => (Manifest.Account, Manifest.Holder) == (account, holder)
            && Manifest.IsSignedBy(signer ?? account, AccountSignature, signatures)
            && Manifest.IsSignedBy(holder, HolderSignature, signatures);

    public void Write(CanonicalWriter writer)
    {
        Manifest.Write(writer);
        writer.Raw(AccountSignature);
        writer.Raw(HolderSignature);
    }

    public static SignedManifest Read(ref CanonicalReader reader) => new(DealManifest.Read(ref reader),
        reader.Raw(Ed25519.SignatureBytes).ToArray(), reader.Raw(Ed25519.SignatureBytes).ToArray());
}
