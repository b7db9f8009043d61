namespace QuilActors.Protocols.Services.Leases;

/// <summary>A lease grant with a fencing token. Its duration runs on the leader's monotonic clock and restarts under a
/// new leader, so clock steps and skew cannot end it early.</summary>
/// <param name="Token">The fencing token: higher than that of any earlier holder.</param>
/// <param name="Began">Milliseconds into the term.</param>
/// <param name="Due">The time of its alarm.</param>
sealed record LeaseGrant(string Owner, long Token, long Seconds, long Term, long Began, long Due)
{
    const int SecondsMax = 86_400, SecondsUsual = 30;

    public static LeaseGrant Begin(TableTransaction tx, Input input)
        => new LeaseGrant(input.Required("Owner", 256), tx.NextNumber(), SecondsUsual, 0, 0, 0).Renewed(tx, input);

    public static long TokenIn(Input input) => input.RequiredNumber("Token", 1, long.MaxValue);

    public static TimeSpan WaitIn(Input input) => TimeSpan.FromSeconds(input.Number("WaitSeconds", 0, 20) ?? 0);

    public long MillisecondsLeft(TableTransaction tx)
        => (Term == tx.LeaderClock.Term ? Began : 0) + (Seconds * 1_000) - tx.LeaderClock.Elapsed;

    /// <summary>Never shortens the lease, since the holder may not receive the response.</summary>
    public LeaseGrant Renewed(TableTransaction tx, Input input) => (this with
    {
        Seconds = Math.Max(input.Number("TtlSeconds", 1, SecondsMax) ?? Seconds,
            Term == 0 ? 0 : (MillisecondsLeft(tx) + 999) / 1_000),
        Term = tx.LeaderClock.Term,
        Began = tx.LeaderClock.Elapsed,
    }).Timed(tx);

    public LeaseGrant Timed(TableTransaction tx) => this with { Due = tx.Now + MillisecondsLeft(tx) };
}
