using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Alerts;

/// <summary>Turns surveys into incidents, which are keyed by check and subject. The table has the open ones. This only
/// remembers how long an issue has been present or absent, so a new reporter waits anew.</summary>
sealed class IncidentTracker
{
    public static readonly TimeSpan OpenAfter = TimeSpan.FromMinutes(1), CloseAfter = TimeSpan.FromMinutes(2);

    static readonly TimeSpan DrainedOpenAfter = TimeSpan.FromMinutes(30);

    /// <summary>The warnings that a lost server causes on the others.</summary>
    static readonly string[] Consequences =
        [HealthModel.Quorum, HealthModel.Finality, HealthModel.Failover, HealthModel.Proofs];

    /// <summary>The warnings that all members have at once.</summary>
    static readonly string[] OfNetwork =
    [
        HealthModel.Quorum, HealthModel.Finality, HealthModel.Failover, HealthModel.Backup, HealthModel.Token,
        HealthModel.Limits, HealthModel.Storage, HealthModel.Release, HealthModel.Services, HealthModel.Dns,
    ];

    /// <summary>Short gaps do not reset the total, so a crash loop adds up.</summary>
    readonly Dictionary<string, (TimeSpan Total, TimeSpan LastSeen)> _present = [];

    /// <summary>The servers that have answered with a fault during their incident. Their silence is news.</summary>
    readonly HashSet<string> _faulty = [];

    Dictionary<string, TimeSpan> _absentSince = [];
    TimeSpan _lastSurvey;

    /// <param name="now">Monotonic.</param>
    /// <returns>The events to record. They are returned again until the open incidents reflect them.</returns>
    public NetworkEvent[] Observe(IReadOnlyList<SurveyedServer> servers, NetworkEvent[] open, TimeSpan now)
    {
        var lost = servers.Where(IsLost).ToList();
        var (found, gone) = Compare(servers, open, FindSilenced(lost, open));
        Count(found, now);
        _absentSince = gone.ToDictionary(KeyOf, one => _absentSince.GetValueOrDefault(one.Key, now));
        return
        [
            .. gone.Where(one => now - _absentSince[one.Key] >= CloseAfter).Select(one => EndOf(one, servers)),
            .. found.ExceptBy(open.Select(KeyOf), KeyOf).Where(one => _present[one.Key].Total >= DelayOf(one))
                .Select(static one => one with { State = EventState.Opened }),
        ];

        TimeSpan DelayOf(NetworkEvent one)
            => lost.Exists(server => server.IsDrained && server.Name == one.Subject) ? DrainedOpenAfter : OpenAfter;
    }

    /// <summary>The changes that one survey begins: the issues that are no incidents yet, and the open incidents whose
    /// cause is gone.</summary>
    public static (NetworkEvent[] Pending, NetworkEvent[] Recovering) Foresee(
        IReadOnlyList<SurveyedServer> servers, NetworkEvent[] open)
    {
        var (found, gone) = Compare(servers, open, silenced: []);
        return ([.. found.ExceptBy(open.Select(KeyOf), KeyOf)], [.. gone]);
    }

    static bool IsLost(SurveyedServer server) => server is { IsReady: false, MayBeAway: false };

    static (List<NetworkEvent> Found, List<NetworkEvent> Gone) Compare(
        IReadOnlyList<SurveyedServer> servers, NetworkEvent[] open, IEnumerable<NetworkEvent> silenced)
    {
        var lost = servers.Where(IsLost).ToList();
        var isExplained = lost.Count > 0 || open.Any(static one => one.Kind == NetworkEvent.Server);
        // A server with a fault opens no further incident, but ends none either.
        var lasting = lost.SelectMany(WarningsOf).Select(static one => one.Sanitized().Key);
        var found = lost.Select(LossOf).Concat(servers.Where(static one => one.IsReady).SelectMany(WarningsOf))
            .Concat(silenced)
            .Where(one => !IsSuppressed(one)).Select(static one => one.Sanitized()).DistinctBy(KeyOf).ToList();
        var gone = open.ExceptBy(found.Select(KeyOf).Concat(lasting), KeyOf)
            .Where(static one => one.Kind != NetworkEvent.Repository)
            .Where(one => !IsSuppressed(one) && !lost.Exists(server => server.Name == one.Subject)).ToList();
        return (found, gone);

        bool IsSuppressed(NetworkEvent one) => isExplained && Consequences.Contains(one.Kind);
    }

    void Count(List<NetworkEvent> found, TimeSpan now)
    {
        foreach (var old in _present.Where(one => now - one.Value.LastSeen >= CloseAfter))
            _present.Remove(old.Key);
        foreach (var key in found.Select(KeyOf))
        {
            var continues = _present.TryGetValue(key, out var before) && before.LastSeen == _lastSurvey;
            _present[key] = (before.Total + (continues ? now - _lastSurvey : default), now);
        }
        _lastSurvey = now;
    }

    IEnumerable<NetworkEvent> FindSilenced(List<SurveyedServer> lost, NetworkEvent[] open)
    {
        _faulty.UnionWith(lost.Where(static one => one.Health is not null).Select(static one => one.Name));
        _faulty.IntersectWith(open.Where(static one => one.Kind == NetworkEvent.Server).Select(one => one.Subject));
        return lost.Where(one => one.Health is null && _faulty.Contains(one.Name))
            .Select(static one => LossOf(one) with { Kind = NetworkEvent.Silence });
    }

    static string KeyOf(NetworkEvent one) => one.Key;

    /// <summary>Silence and all faults are one incident, since a server that returns goes through several.</summary>
    static NetworkEvent LossOf(SurveyedServer server)
        => server.Health?.Issues.First(HealthModel.StopsVisitors) is { } fault
            ? new(NetworkEvent.Server, server.Name, $"{server.Name} cannot serve: {fault.Message}", fault.Fix)
            : new(NetworkEvent.Server, server.Name, $"{server.Name} does not answer",
                $"start it, or check its network; after a permanent loss, run `quil server remove {server.Name}`");

    static IEnumerable<NetworkEvent> WarningsOf(SurveyedServer server) => (server.Health?.Issues ?? []).Select(issue
        => issue.Subject is not null || OfNetwork.Contains(issue.Check)
            ? new NetworkEvent(issue.Check, issue.Subject ?? "", issue.Message, issue.Fix)
            : new NetworkEvent(issue.Check, server.Name, $"on {server.Name}, {issue.Message}", issue.Fix));

    static NetworkEvent EndOf(NetworkEvent incident, IReadOnlyList<SurveyedServer> servers)
    {
        var message = incident.Kind != NetworkEvent.Server ? incident.Message
            : servers.Any(one => one.Name == incident.Subject && one.IsReady) ? $"{incident.Subject} serves again"
            : $"{incident.Subject} is no longer an active member";
        return new(incident.Kind, incident.Subject, message) { State = EventState.Resolved };
    }
}
