using System.Diagnostics.Metrics;
using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>Where <see cref="HostsSupervisor"/> publishes its <see cref="RosterSnapshot"/> for other threads.</summary>
/// <param name="self">This member's name.</param>
[Secret]
sealed class HostRoster(ActorSystem system, string self) : IPoolHosts
{
    /// <summary>By then the leader has moved the apps of a host that no member hears.</summary>
    static readonly TimeSpan CutOffAfter = TimeSpan.FromSeconds(20);

    /// <summary>Only the supervisor sets it.</summary>
    public RosterSnapshot Snapshot { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
        = new();

    public SessionView? Find(Bytes32 key) => Snapshot.Views.GetValueOrDefault(key);

    public string? NameOf(Bytes32 key)
    {
        var roster = Snapshot;
        return (roster.Current.GetValueOrDefault(key) ?? roster.Removed.GetValueOrDefault(key))?.Name;
    }

    public bool IsConnected(Bytes32 key) => Find(key)?.IsResponsive == true;

    public bool IsCutOff(Bytes32 key) => Find(key) is { IsResponsive: false } session
        && system.Scheduler.MonotonicClock - session.LastResponsive >= CutOffAfter;

    public async Task<ReadOnlyMemory<byte>?> AskAsync(Bytes32 host, AppPeerMessage request, TimeSpan timeout)
    {
        if (Find(host) is not { } session || await session.AskAsync(HostFrameKind.Ask, request.Encode(), timeout)
            is not { } response)
            return null;
        return new GuestMessage(response).Body;
    }

    public IEnumerable<HealthIssue> Issues()
    {
        var roster = Snapshot;
        var cutOff = roster.Current.Values.Where(one => roster.Present.Contains(one.Key) && IsCutOff(one.Key));
        if (string.Join(", ", cutOff.Select(static one => one.Name)) is [_, ..] names)
        {
            yield return new(HealthModel.Hosts, IsFault: false,
                $"{self} cannot reach {names}, so it answers 503 for apps that run only there",
                $"let {names} connect to the peer port of {self}; `quil status` on a host shows why it cannot");
        }
        foreach (var session in roster.Sessions)
        {
            var (name, report) = (session.Host.Name, session.IsResponsive ? session.Report : null);
            if (system.Scheduler.MonotonicClock < session.CopyUntil)
            {
                var copy = SessionView.CopyWarning(session.Host);
                yield return new(HealthModel.Hosts, IsFault: false, copy, SessionView.CopyRemedy) { Subject = name };
            }
            if (report?.WrongBytes is { } wrong)
                yield return DiskFaults.IssueOf(name, wrong, isHost: true);
            foreach (var warning in report?.Warnings ?? [])
                yield return AppFindings.AppWarning($"on {name}, {warning}", name);
        }
    }

    public void RegisterMetrics(Meter meter)
    {
        meter.CreateObservableGauge("quil_host_connected", () => ByHost(static one => one.IsResponsive ? 1 : 0),
            description: "Whether a host answers this member.");
        meter.CreateObservableGauge("quil_host_round_trip_seconds",
            () => ByHost(static one => one.Newest?.RoundTrip?.TotalSeconds),
            description: "The shortest of the last round trips between this member and a host.");
        meter.CreateObservableCounter("quil_host_requests_total", () => ByHost(static one => one.Requests),
            description: "The calls and streams that a host has sent to this member.");
        meter.CreateObservableCounter("quil_host_throttled_total", () => ByHost(static one => one.Throttled),
            description: "The requests and log lines of a host that were over a limit of this member.");

        IEnumerable<Measurement<double>> ByHost(Func<SessionView, double?> read) =>
            from session in Snapshot.Sessions
            let value = read(session)
            where value is not null
            select new Measurement<double>(value.Value, new("host", session.Host.Name), new("pool", session.Host.Pool));
    }
}
