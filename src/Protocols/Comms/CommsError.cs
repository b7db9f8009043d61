namespace QuilActors.Protocols.Comms;

/// <summary>Why something was refused. A refusal changes no state, and a peer is never told which one it was.</summary>
enum CommsError
{
    BadKey,
    BadSignature,
    BadHeader,
    BadBody,
    Replay,
    TooFarAhead,
    TooLarge,
    PeerSilent,
    SessionExpired,
    UnknownSuite,
    UnknownPrekey,
    UnknownName,
    NameTaken,
    NotReady,
    NotAllowed,
    StaleParent,
    EpochExpired,
    NotMember,
    GroupFull,
    DkgAborted,
    StateCorrupt,
    MixUnavailable,
    MixAborted,
    RateLimited,
    PcasTooEarly,
    PcasExpired,
    PcasMismatch,
    PcasNotClique,
    PcasSpent,
}

/// <summary>A refusal as the node's own user gets it.</summary>
/// <param name="Hint">What to do next.</param>
sealed record CommsRefused(CommsError Error, string Message, string Hint);
