using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Decides who may use one account's pieces at a holder: nodes that are not revoked, and have a credential
/// from the account's present key. Only the owner can replace that key.</summary>
sealed class HolderAccess(HolderOptions options, HolderLog log)
{
    const int MembersMax = 1_024;

    readonly Dictionary<Bytes32, HolderCredential> _verified = [];

    public Bytes32? Account => options.Account ?? log.Newest?.Account ?? log.Certificate?.Account;

    /// <summary>Whether this node has shown a credential that is still valid.</summary>
    public bool IsMember(Bytes32 node) => _verified.ContainsKey(node);

    /// <summary>Whether the credential is meant for this sender, holder and account. It may still be forged.</summary>
    public bool Concerns(Bytes32 from, HolderCredential credential) => IsBetween(from, credential)
        && (Account is { } account ? credential.Account == account : options.Founders.Contains(from));

    public bool Authenticate(Bytes32 from, HolderCredential credential)
    {
        if (!Concerns(from, credential) || log.Revoked.Contains(from)
            || (_verified.GetValueOrDefault(from) != credential
                && !credential.IsSigned(options.Signatures, log.Certificate?.Signer)))
            return false;
        if (_verified.Count >= MembersMax)
            _verified.Clear();
        _verified[from] = credential;
        return true;
    }

    /// <summary>Stores a certificate if it follows the known one. It proves itself, whoever delivers it.</summary>
    /// <exception cref="HolderDiskException">The disk failed.</exception>
    public void Offer(KeyCertificate certificate)
    {
        if (certificate.Account != (Account ?? certificate.Account) || !certificate.Follows(log.Certificate))
            return;
        log.SetCertificate(certificate);
        _verified.Clear();
    }

    /// <summary>Executes the request of an authenticated member.</summary>
    public HolderStep Set(HolderRequest.SetKeys request)
    {
        Bytes32[] added = [.. request.Revoked.Except(log.Revoked).Take(HolderRequest.RevokedMax - log.Revoked.Count)];
        if (added.Length > 0)
        {
            log.Revoke(added);
            Array.ForEach(added, node => _verified.Remove(node));
        }
        // They are written once, so that a later thief of this key cannot take them from the owner.
        if (log.Certificate is null || !log.SealedKeys.IsEmpty)
            return HolderStep.Done;
        if (request.Sealed.IsEmpty)
            return HolderFault.Missing;
        log.SetSealedKeys(request.Sealed);
        return HolderStep.Done;
    }

    /// <summary>Answers <see cref="HolderRequest.GetKeys"/>.</summary>
    public HolderStep Get(Bytes32 from, HolderCredential credential)
        => IsBetween(from, credential) && credential.Account == log.Certificate?.Owner
            && credential.IsSigned(SignatureScheme.Ed25519)
            ? HolderStep.Success(writer => writer.Raw(log.SealedKeys.Span)) : HolderFault.Unauthorized;

    bool IsBetween(Bytes32 from, HolderCredential credential)
        => credential.Member == from && credential.Holder == options.Key;
}
