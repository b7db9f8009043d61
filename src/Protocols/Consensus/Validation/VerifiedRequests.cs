using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A signature cache: the most recent requests whose signatures were found valid, shared by the pool and the
/// validation of frames. A request's hash does not cover its signature, so the key is a hash of both. It is safe for
/// concurrent use.</summary>
/// <param name="signatures">The scheme of the signatures inside market requests.</param>
sealed class VerifiedRequests(SignatureScheme signatures, int max = VerifiedRequests.Max)
{
    /// <summary>A full pool, and the frames that are validated meanwhile.</summary>
    public const int Max = ConsensusLimits.RequestPoolMax + 3 * FrameLimits.RequestsMax;

    readonly Lock _lock = new();
    readonly RecentHashes _valid = new(max);
    long _checks;

    public int Count
    {
        get
        {
            lock (_lock)
                return _valid.Count;
        }
    }

    /// <summary>How many requests were not found in the cache, and had to be verified.</summary>
    public long Checks => Interlocked.Read(ref _checks);

    public bool Has(Request request) => Has(KeyOf(request));

    /// <summary>Whether the request's own signature and those in its body are valid.</summary>
    public bool IsSigned(Request request)
    {
        var key = KeyOf(request);
        if (Has(key))
            return true;
        Interlocked.Increment(ref _checks);
        if (!WorkRules.IsSigned(request.PublicKey, request.RequestHash(), request.Signature.Span)
            || (IMarketRequest.IsKind(request.Kind) && MarketRules.HasBadSignature(request, signatures)))
            return false;
        lock (_lock)
            _valid.Add(key);
        return true;
    }

    bool Has(Bytes32 key)
    {
        lock (_lock)
            return _valid.Contains(key);
    }

    static Bytes32 KeyOf(Request request)
    {
        Span<byte> hash = stackalloc byte[Bytes32.Length];
        request.RequestHash().CopyTo(hash);
        return JoinedHash.Of(hash, request.Signature.Span);
    }
}
