using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;

namespace QuilActors.Protocols.Admin;

/// <summary>The counts that grow with a network's age, and have a hard limit.</summary>
/// <param name="Authors">The most members, present or former, that have written to one shard.</param>
/// <param name="KeyChanges">See <see cref="KeyHistory.ChangesInEpoch"/>.</param>
readonly record struct LifetimeUsage(int Authors, int KeyChanges, int KeyHistoryBytes)
{
    const int WarningPercent = 80;

    public IEnumerable<HealthIssue> Warnings()
    {
        if (IsNear(Authors, FrameLimits.CutAuthorsMax))
            yield return Warning(
                $"{Authors} of at most {FrameLimits.CutAuthorsMax} present and former members have written to a shard",
                "run `quil shard split` or `quil shard merge`, since new shards count anew");
        if (IsNear(KeyChanges, KeyHistory.ChangesPerEpochMax))
            yield return Warning($"this key epoch has had {KeyChanges} of at most {KeyHistory.ChangesPerEpochMax} "
                + "revocations and admissions", "run `quil account rotate`");
        if (IsNear(KeyHistoryBytes, KeyHistory.BytesMax))
            yield return Warning($"the key history has {KeyHistoryBytes >> 10} of at most {KeyHistory.BytesMax >> 10} "
                + "KiB, after which no key can be rotated, revoked or admitted",
                "rotate less often, and plan to move the data to a new network");
    }

    static bool IsNear(long used, long limit) => used * 100 >= limit * WarningPercent;

    static HealthIssue Warning(string message, string fix) => new(HealthModel.Limits, false, message, fix);
}
