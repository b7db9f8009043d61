using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>An account's statement that one member may use one holder. It is useless without that member's key, which
/// the transport authenticates. It does not expire: a member could sign a new one, and no clock has to be right.
/// </summary>
/// <param name="Epoch">The account epoch of the member's network.</param>
sealed record HolderCredential(Bytes32 Account, Bytes32 Member, Bytes32 Holder, uint Epoch, byte[] Signature)
{
    static readonly TaggedHash Tag = new("qa/hold/member");

    public static HolderCredential Issue(AccountKey account, Bytes32 member, Bytes32 holder, uint epoch)
        => new HolderCredential(account.PublicKey, member, holder, epoch, []).SignedBy(account.Sign);

    public HolderCredential SignedBy(Func<Bytes32, byte[]> sign) => this with { Signature = sign(Digest()) };

    /// <param name="signer">The key that signs for the account, if not its first.</param>
    public bool IsSigned(SignatureScheme signatures, Bytes32? signer = null)
        => signatures.Verify((signer ?? Account).ToArray(), Digest().ToArray(), Signature);

    public bool Equals(HolderCredential? other) => other is not null
        && (Account, Member, Holder, Epoch) == (other.Account, other.Member, other.Holder, other.Epoch)
        && Signature.AsSpan().SequenceEqual(other.Signature);

    public override int GetHashCode() => Member.GetHashCode();

    public void Write(CanonicalWriter writer)
    {
        WriteFields(writer);
        writer.Raw(Signature);
    }

    public static HolderCredential Read(ref CanonicalReader reader)
        => new(reader.B32(), reader.B32(), reader.B32(), reader.U32(), reader.Raw(Ed25519.SignatureBytes).ToArray());

    Bytes32 Digest() => Tag.Of(output => WriteFields(new CanonicalWriter(output)));

    void WriteFields(CanonicalWriter writer)
    {
        writer.B32(Account);
        writer.B32(Member);
        writer.B32(Holder);
        writer.U32(Epoch);
    }
}
