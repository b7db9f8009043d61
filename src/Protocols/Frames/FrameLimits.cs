namespace QuilActors.Protocols.Frames;

/// <summary>Size limits of a frame and its parts. Exceeding one gives <see cref="FrameReject.TooLarge"/>.</summary>
static class FrameLimits
{
    public const int HeaderBytesMax = 2 * 1024;
    public const int BodyBytesMax = 4 * 1024 * 1024;
    public const int VdfOutputBytesMax = 1032;
    public const int RequestsMax = 4096;
    public const int RequestBytesMax = 64 * 1024;
    public const int WorkSummariesMax = 1024;
    public const int MeshReportsMax = 64;
    public const int VotesMax = 256;
    public const int MemberOpsMax = 64;
    public const int EvidenceMax = 16;

    /// <summary>PCAS reveals per frame: verifying each one's clique costs 780 hashes.</summary>
    public const int RevealsMax = 64;

    /// <summary>Members that one mesh report may score.</summary>
    public const int MeshEntriesMax = 256;

    /// <summary>A frame with its body on its gossip topic; the router takes messages of 1 MiB.</summary>
    public const int GossipBytesMax = 900 * 1024;

    /// <summary>A storage proof: 512 chunks of 1,024 bytes and their multiproof in the largest shard.</summary>
    public const int WorkBodyBytesMax = 960 * 1024;
    public const int SegmentsMax = 4;
    public const int IndexStepsMax = 32;
    public const int ChunksMax = 512;
    public const int ChunkBytesMax = 1024;

    /// <summary>Provers of one shard whose signatures a shard update can carry.</summary>
    public const int SignersMax = 256;

    /// <summary>Members whose votes make checkpoints final: the first ones by rank.</summary>
    public const int VotersMax = 128;

    /// <summary>Authors in a shard update's cut.</summary>
    public const int CutAuthorsMax = 256;
    public const int SignatureBytes = 64;

    /// <summary>Members that one frame can pay.</summary>
    public const int RewardedMax = 256;

    /// <summary>Those members, and the pools of deals, validators and tickets.</summary>
    internal const int PayeesMax = RewardedMax + 3;

    public const int SyncSelectorsMax = 64;
    public const int SyncFramesMax = 256;
    public const int SyncBytesMax = 4 * 1024 * 1024;

    /// <summary>How many frames ahead a request's expiry may be.</summary>
    public const ulong ExpiryFramesMax = 1024;
}
