namespace QuilActors.Actors;

/// <param name="Repaired">Since the start.</param>
/// <param name="SweeperLag">How long released blocks have held up purges.</param>
sealed record BlockHealth(int Missing, int Lost, long Repaired, ScrubProgress Scrub, TimeSpan SweeperLag = default);

/// <param name="Bytes">Verified since the start.</param>
/// <param name="CompletedMs">Unix time at which the last pass ended; 0 if none has.</param>
readonly record struct ScrubProgress(long Bytes, long CompletedMs);
