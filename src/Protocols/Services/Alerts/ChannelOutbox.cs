namespace QuilActors.Protocols.Services.Alerts;

/// <summary>A channel's position in the events. A message is claimed, then sent, then marked as sent.</summary>
/// <param name="Sent">The last event that needs no sending.</param>
sealed record ChannelOutbox(long Sent)
{
    public const string Prefix = AlertService.StatePrefix + "outbox/";

    const int MessageEventsMax = 100;
    const long OverdueMs = 10 * TimeSpan.MillisecondsPerMinute, GiveUpMs = TimeSpan.MillisecondsPerDay;

    /// <summary>The last event of the message that is being sent; 0 if there is none.</summary>
    public long Claimed { get; init; }

    /// <summary>Since when the channel has had something to send.</summary>
    public long ClaimedAt { get; init; }

    /// <summary>Null unless the last attempt has failed.</summary>
    public RetryState? Retry { get; init; }

    public static ChannelOutbox Of(TableTransaction tx, string channel)
        => tx.Get<ChannelOutbox>(Prefix + channel) ?? new(0);

    /// <summary>It stays true after a message was given up, until one arrives.</summary>
    public bool IsOverdue(long now) => Retry is not null && now - ClaimedAt >= OverdueMs;

    /// <summary>Whether there is a message to send, or there are only silent events to skip.</summary>
    public bool IsDue(TableTransaction tx, long now) => Retry?.Waits(now) != true && NetworkEvents.Last(tx) > Sent
        && (Claimed > Sent || !Unsent(tx).Any() || Unsent(tx).Any(one => Math.Abs(now - one.Time) >= one.HoldMs));

    public ChannelOutbox Claim(TableTransaction tx)
    {
        if (MessageOf(tx).Events.Any(IsWorthSending))
            return this;
        var events = Unsent(tx).SkipWhile(one => !IsWorthSending(one)).Take(MessageEventsMax).ToList();
        return events is [] ? this with { Sent = NetworkEvents.Last(tx), Claimed = 0 } : this with
        {
            Sent = events[0].Number - 1,
            Claimed = events[^1].Number,
            ClaimedAt = Retry is null ? tx.Now : ClaimedAt,
        };

        bool IsWorthSending(NetworkEvent one) => Retry is null || tx.Now - one.Time < GiveUpMs;
    }

    /// <summary>It has no events if nothing is claimed.</summary>
    public AlertMessage MessageOf(TableTransaction tx)
        => new($"{ClaimedAt}-{Claimed}", [.. Unsent(tx).TakeWhile(one => one.Number <= Claimed)]);

    IEnumerable<NetworkEvent> Unsent(TableTransaction tx)
        => NetworkEvents.After(tx, Sent).Where(static one => !one.IsSilent);
}
