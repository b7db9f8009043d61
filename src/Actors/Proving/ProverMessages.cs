using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Proving;

/// <summary>Starts a VDF run, which ends with exactly one <see cref="VdfDone"/>, <see cref="VdfFailed"/> or
/// <see cref="VdfCancelled"/> to the prover's parent. If this run is already active the sender gets its progress; if
/// another one is, <see cref="VdfBusy"/>.</summary>
/// <param name="RunId">Chosen by the caller, not used twice.</param>
/// <param name="Challenge">What the discriminant is derived from.</param>
/// <param name="Difficulty">T, in squarings.</param>
/// <param name="Profile">The chain's VDF profile.</param>
sealed record StartVdf(ulong RunId, ReadOnlyMemory<byte> Challenge, uint Difficulty, VdfProfile Profile);

/// <summary>Pauses the run. Ignored if it is not the active one.</summary>
sealed record PauseVdf(ulong RunId);

/// <summary>Resumes the run. Ignored if it is not the active one.</summary>
sealed record ResumeVdf(ulong RunId);

/// <summary>Cancels the run. Ignored if it is not the active one, as it may have ended already.</summary>
sealed record CancelVdf(ulong RunId);

/// <summary>To a prover: answered to the sender by <see cref="VdfProgressed"/> or <see cref="VdfIdle"/>.</summary>
sealed record GetVdfProgress;

/// <summary>To the parent: form(y) || form(pi), verified.</summary>
sealed record VdfDone(ulong RunId, ReadOnlyMemory<byte> Proof);

/// <summary>To the parent: the run cannot be finished; nothing of it may be published.</summary>
sealed record VdfFailed(ulong RunId, string Why);

/// <summary>To the parent: the run was cancelled.</summary>
sealed record VdfCancelled(ulong RunId);

/// <summary>A progress report, sent to the parent at most four times a second while squaring, and on request.</summary>
/// <param name="RunId">The active run.</param>
/// <param name="Progress">Squarings, rate and time left.</param>
/// <param name="Stage">The current stage.</param>
/// <param name="IsPaused">Whether the run is paused.</param>
/// <param name="NotResumable">Why a crash would cost the whole run; null where checkpoints are kept or not needed.
/// </param>
sealed record VdfProgressed(
    ulong RunId, VdfProgress Progress, VdfStage Stage, bool IsPaused, string? NotResumable = null);

/// <summary>The prover has no run.</summary>
sealed record VdfIdle;

/// <summary>The prover has another run; this one does not start.</summary>
sealed record VdfBusy(ulong RunId, ulong ActiveRunId);
