using System.Collections.Concurrent;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Sends requests with a credential that the holder accepts. A holder that refuses the current key is given
/// its certificate. One whose failed disk cannot store that still gets an earlier key's credential, so that its
/// pieces stay readable. Thread-safe.</summary>
/// <param name="epoch">The account epoch.</param>
sealed class HolderChannel(HolderLink link, Bytes32 member, Func<AccountKeys> keys, uint epoch)
{
    readonly ConcurrentDictionary<(Bytes32 Holder, int KeyEpoch), HolderCredential> _credentials = [];
    readonly ConcurrentDictionary<Bytes32, int> _behind = [];

    public int KeyEpochAt(Bytes32 holder) => _behind.TryGetValue(holder, out var earlier) ? earlier : keys().KeyEpoch;

    public HolderCredential CredentialFor(Bytes32 holder) => CredentialFor(holder, KeyEpochAt(holder));

    /// <summary>Whether the credential proves its account epoch. A thief may have signed with an earlier key.</summary>
    public bool IsProof(HolderCredential credential, Bytes32 holder) => credential == CredentialFor(holder)
        || (keys() is var now && credential.Account == now.Account
            && credential.IsSigned(now.Signatures, now.Current.PublicKey));

    /// <param name="requestOf">Makes the request for a key epoch.</param>
    public async Task<HolderResult<HolderBytes>> SendAsync(
        HolderAddress holder, Func<int, HolderRequest> requestOf, TimeSpan limit)
    {
        var tried = KeyEpochAt(holder.Key);
        var answer = await ExchangeAsync(holder, tried, requestOf(tried), limit);
        if (answer.Failure?.Fault != HolderFault.Unauthorized || keys().KeyEpoch is not (> 0 and var current))
            return answer;
        var refusal = await SetKeysAsync(holder, limit);
        if (refusal is null)
            return await ExchangeAsync(holder, current, requestOf(current), limit);
        if (refusal.Fault == HolderFault.Unreachable)
            return refusal;
        foreach (var earlier in ((int[])[current - 1, 0]).Except([tried]))
        {
            answer = await ExchangeAsync(holder, earlier, requestOf(earlier), limit);
            if (answer.IsOk)
                _behind[holder.Key] = earlier;
            if (answer.Failure?.Fault != HolderFault.Unauthorized)
                break;
        }
        return answer;
    }

    /// <summary>Sends nothing for an account that has never revoked or rotated.</summary>
    /// <returns>Null once the holder refuses revoked nodes and earlier keys, and has the owner's sealed keys.</returns>
    public async Task<HolderFailure?> SetKeysAsync(HolderAddress holder, TimeSpan limit)
    {
        var now = keys();
        if (now is { Certificate: null, Revoked: [] })
            return null;
        var request = new HolderRequest.SetKeys(now.Certificate, now.Revoked, default);
        var answer = await ExchangeAsync(holder, now.KeyEpoch, request, limit);
        if (answer.Failure?.Fault == HolderFault.Missing)
            answer = await ExchangeAsync(holder, now.KeyEpoch, request with { Sealed = now.Sealed }, limit);
        if (answer.IsOk)
            _behind.TryRemove(holder.Key, out _);
        return answer.Failure;
    }

    HolderCredential CredentialFor(Bytes32 holder, int keyEpoch) => _credentials.GetOrAdd((holder, keyEpoch), at
        => new HolderCredential(keys().Account, member, at.Holder, epoch, []).SignedBy(keys().All[at.KeyEpoch].Sign));

    async Task<HolderResult<HolderBytes>> ExchangeAsync(
        HolderAddress holder, int keyEpoch, HolderRequest request, TimeSpan limit)
    {
        if (keys().Revoked.Contains(holder.Key))
            return new HolderFailure(HolderFault.Unreachable, "its key is revoked; remove it with `quil storage rm`");
        var answer = await link(holder, request.Encode(CredentialFor(holder.Key, keyEpoch)), request.Body, limit);
        if (!answer.IsOk)
            return answer;
        if (answer.Value.Bytes.IsEmpty)
            return HolderFailure.Wrong("response");
        var (fault, body) = ((HolderFault)answer.Value.Bytes.Span[0], answer.Value.Bytes[1..]);
        return fault == HolderFault.None ? answer.Value with { Bytes = body } : Explain(fault, new(body), holder);
    }

    HolderFailure Explain(HolderFault fault, HolderBytes body, HolderAddress holder) => fault switch
    {
        HolderFault.Malformed => new(fault, "it did not understand the request; upgrade it"),
        HolderFault.Unauthorized when holder.IsRented
            => new(fault, "it knows of no deal with this account, or has a newer key for it"),
        HolderFault.Unauthorized => new(fault, "it does not serve this account, or has a newer key for it; if it is a "
            + $"new holder, set quil.holder.account = \"{keys().Account}\" there and restart it"),
        HolderFault.Superseded when body.Decode(HolderCredential.Read) is { } proof && proof.Epoch > epoch
            && IsProof(proof, holder.Key) => new(fault,
                $"the account was restored elsewhere (account epoch {proof.Epoch}), so this network may only read"),
        HolderFault.Conflict => new(fault, "another member changed its state first"),
        HolderFault.Missing => new(fault, "a piece is missing or damaged, or cannot be read"),
        HolderFault.Full => new(fault, "it is full"),
        HolderFault.DiskError => new(fault, "its disk failed or is missing; see its log"),
        _ => HolderFailure.Wrong("refusal"),
    };
}
