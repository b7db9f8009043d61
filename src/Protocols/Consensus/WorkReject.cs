namespace QuilActors.Protocols.Consensus;

/// <summary>Why a work proof is rejected.</summary>
enum WorkReject
{
    None,
    /// <summary>The bytes are not a work proof of a supported kind.</summary>
    Malformed,
    BadSignature,
    /// <summary>Another filter or selector, or a frame that challenges nobody.</summary>
    WrongFrame,
    /// <summary>The prover is not Active in the shard, or the shard has no entry.</summary>
    NotAssigned,
    WrongRoot,
    BadChunkCount,
    BadMultiproof,
    Late,
    Duplicate,
    /// <summary>It does not open the challenged entries of the shard's index.</summary>
    BadIndexProof,
}

/// <summary>Why a challenge went unanswered.</summary>
enum WorkMiss
{
    NoProof,
    SegmentMissing,
    QuorumMissing,
}
