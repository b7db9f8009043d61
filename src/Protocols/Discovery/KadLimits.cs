using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Discovery;

/// <summary>Bounds of Kademlia; units are in the names.</summary>
static class KadLimits
{
    /// <summary>k: peers of one bucket, and of one answer.</summary>
    public const int BucketPeersMax = 20;

    /// <summary>alpha: the concurrent queries of one lookup.</summary>
    public const int QueriesAtOnceMax = 3;

    /// <summary>The most peers that one lookup queries.</summary>
    public const int QueriesPerLookupMax = 60;

    /// <summary>The most candidates that one lookup tracks; the farthest are evicted.</summary>
    public const int CandidatesMax = 200;

    /// <summary>The most routing table entries per non-loopback host.</summary>
    public const int PeersPerHostMax = 4;

    public const int AddressesPerPeerMax = OwnAddresses.Max;
    public const int MessageBytesMax = 64 * 1024;

    /// <summary>Longer keys are rejected.</summary>
    public const int KeyBytesMax = 128;
}
