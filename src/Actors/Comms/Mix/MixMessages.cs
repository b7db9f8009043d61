using QuilActors.Actors.Ports;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Mix;

namespace QuilActors.Actors.Comms.Mix;

/// <summary>On the event stream: a batch's boxes, including cover traffic. Each node tries to decrypt all.</summary>
sealed record BatchMixed(IReadOnlyList<ReadOnlyMemory<byte>> Boxes);

/// <summary>To /user/mix: starts the rounds. Answered by <see cref="MixAwake"/>, or by <see cref="CommsRefused"/> if
/// the mix is off or the network has too few members for a committee.</summary>
sealed record WakeMix;

/// <param name="Round">The interval between batches.</param>
sealed record MixAwake(TimeSpan Round);

/// <summary>To /user/mix; it wakes nothing. Answered by <see cref="MixStats"/>.</summary>
sealed record GetMixStats;

/// <param name="Epoch">Null where <paramref name="Refusal"/> says why there is none.</param>
/// <param name="Waiting">Boxes of this node that have not come out yet.</param>
sealed record MixStats(
    MixSettings Settings, MixPhase Phase, MixEpoch? Epoch, CommsRefused? Refusal, int Waiting, MixTally Tally);
