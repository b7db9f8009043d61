namespace QuilActors.Protocols.Frames;

/// <summary>Why a frame is rejected. Early frames and orphans are not rejected but retried.</summary>
enum FrameReject
{
    None,
    TooLarge,
    Malformed,
    WrongFilter,
    WrongNumber,
    NotAMember,
    TooEarly,
    WrongDifficulty,
    MasterBehindParent,
    BadSignature,
    BadVdf,
    WrongRequestsRoot,
    WrongStateRoot,
    WrongWorkRoot,
    WrongScoreRoot,
    WrongRingRoot,
    WrongMmrRoot,
    RequestsUnordered,
    BadRequest,
    BadWork,
    BadMesh,
    /// <summary>A vote is from a non-voter, for another branch, or already included.</summary>
    BadVotes,
    /// <summary>A membership request is not allowed in the member's state, or is a duplicate.</summary>
    BadMembers,
    /// <summary>Evidence is invalid or redundant.</summary>
    BadEvidence,
    /// <summary>A parent, or the frame itself, was rejected before.</summary>
    KnownBad,
    /// <summary>Below the horizon: the branch it extends is not held any more.</summary>
    TooOld,
}
