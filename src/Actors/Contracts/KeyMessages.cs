using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Contracts;

/// <summary>To /user/keys: change the key history. It is safe to repeat. Answer: <see cref="KeyOutcome"/>.</summary>
abstract record ChangeKeys
{
    /// <summary>The answer comes within this time.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(8);
}

sealed record RevokeNode(Bytes32 Key) : ChangeKeys;

sealed record RotateKey(SignedRotation Rotation) : ChangeKeys;

sealed record AdmitNode(Bytes32 Key) : ChangeKeys
{
    /// <summary>The admission is refused once the history has more <see cref="KeyHistory.Exclusions"/>.</summary>
    public int? ExclusionsMax { get; init; }
}

enum KeyResult
{
    /// <summary>A majority of the members has adopted the change.</summary>
    Done,

    /// <summary>The change is not allowed.</summary>
    Refused,

    /// <summary>This request has changed nothing, and may succeed later.</summary>
    Unavailable,

    /// <summary>The change may take effect once a majority is reachable.</summary>
    Unknown,
}

/// <param name="Message">The cause and the remedy of a failure, separated by a semicolon.</param>
sealed record KeyOutcome(KeyResult Result, string Message = "");

/// <summary>To /user/keys. Answer: <see cref="KeyStatus"/>.</summary>
sealed record GetKeyStatus;

/// <param name="Members">Those that have neither left nor been kicked.</param>
sealed record KeyStatus(KeyHistory History, IReadOnlyList<MemberKeyStatus> Members);

/// <param name="Name">Null if the home has no record of the key.</param>
/// <param name="Epoch">Null if the member is not in contact.</param>
sealed record MemberKeyStatus(Bytes32 Key, string? Name, bool IsActive, bool IsExcluded, uint? Epoch);

/// <summary>On the event stream: the node's key ring has a longer history.</summary>
sealed record KeysChanged(KeyHistory History);

/// <summary>On the event stream: member traffic with this connected peer was refused, and is now allowed.</summary>
sealed record PeerCleared(PeerId Peer);
