using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Alerts;

/// <summary>A time in which a member cannot use the service table, so that no event can be recorded. One member of
/// each connected group then sends a message itself.</summary>
/// <param name="began">Monotonic.</param>
sealed class TableOutage(string self, TimeSpan began)
{
    /// <summary>By channel; null once the message has arrived.</summary>
    readonly Dictionary<string, RetryState?> _attempts = [];

    long _lastEvent;

    /// <summary>Null until this member has to speak.</summary>
    public AlertMessage? Message { get; private set; }

    public bool NeedsSurvey(TimeSpan steady) => Message is null && steady - began >= IncidentTracker.OpenAfter;

    /// <param name="servers">Sorted by name.</param>
    /// <param name="isReporter">It leads a table that takes no calls, which the others cannot see.</param>
    /// <param name="lastEvent">It cannot change during the outage, so the message keeps its id after a restart.</param>
    public void Observe(IReadOnlyList<SurveyedServer> servers, bool isReporter, long lastEvent, long now)
    {
        var speaker = servers.Any(static one => one.Health is { HasTable: true }) ? null
            : servers.FirstOrDefault(static one => one.Health is { HasChannels: true })?.Name;
        if (!isReporter && speaker != self)
            return;
        var absent = string.Join(", ", servers.Where(static one => one is { Health: null, MayBeAway: false })
            .Select(static one => one.Name));
        var (cause, fix) = absent.Length > 0
            ? ($"{self} has no majority, and takes no writes: no answer from {absent}",
                $"bring back {absent}, or check the network of {self}")
            : ($"{self} reaches all servers, but the service table takes no writes", "run `quil status` on each");
        var opened = new NetworkEvent(NetworkEvent.Majority, self, cause, fix) { State = EventState.Opened };
        _lastEvent = lastEvent;
        Message = new($"{self}-{lastEvent}", [opened.Sanitized() with { Time = now }]);
    }

    public bool IsDue(string channel, long now)
        => Message is not null && (!_attempts.TryGetValue(channel, out var retry) || retry?.Waits(now) == false);

    public void OnSent(string channel, SendFailure? failure, long now) => _attempts[channel]
        = failure is null ? null : RetryState.After(_attempts.GetValueOrDefault(channel), failure, now);

    /// <summary>What to record afterwards. A message that has not reached all channels is then sent again, unless the
    /// others have had a majority, and have reported this member.</summary>
    public NetworkEvent[] Events(TableTransaction current)
    {
        var isReported = NetworkEvents.After(current, _lastEvent).Concat(NetworkEvents.Incidents(current))
            .Any(one => one.Kind == NetworkEvent.Server && one.Subject == self);
        var arrived = _attempts.Values.Count(static retry => retry is null);
        var end = new NetworkEvent(NetworkEvent.Majority, self, $"{self} has a majority again");
        return
        [
            Message!.Events[0] with { IsSilent = isReported || (arrived > 0 && arrived == _attempts.Count) },
            end with { State = EventState.Resolved, IsSilent = isReported && arrived == 0 },
        ];
    }
}
