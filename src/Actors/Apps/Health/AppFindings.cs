using System.Net;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>What the members' last reports mean for this node's health. Thread-safe.</summary>
sealed class AppFindings(AppScope scope, LocalApps apps, OwnReport own, MemberQueries queries)
{
    volatile ReportingMember[] _members = [];
    volatile TcpPortStatus[] _closed = [];
    volatile HealthIssue[] _ofPools = [];

    /// <summary>Whether the reports cover all live versions.</summary>
    public bool IsComplete => scope.Ports.Directory.All().Where(ReportRules.NeedsMember)
        .All(app => _members.All(one => one.Report is null || one.Report.SupportOf(app) is not null));

    IEnumerable<TcpPortStatus> Unbound
        => scope.Ports.Tcp.Statuses.Where(static port => port is { Address: not null, Problem: not null });

    IEnumerable<HealthIssue> WarningsOfOthers =>
        from member in _members
        where !member.IsSelf
        from warning in member.Report?.Warnings ?? []
        select AppWarning($"on {member.Name}, {warning}", member.Name);

    IEnumerable<HealthIssue> DisksOfOthers =>
        from member in _members
        where member is { IsSelf: false, Report.WrongBytes: not null }
        select DiskFaults.IssueOf(member.Name, member.Report!.WrongBytes!);

    IEnumerable<HealthIssue> ShortHistories =>
        from history in scope.Ports.ShortHistories
        where Clock.Agreed(scope.System) is { } now && history.IsShortAt(now)
        select new HealthIssue(HealthModel.Apps, false, history.Message, history.Remedy) { Subject = history.App };

    IEnumerable<HealthIssue> Held => !scope.Ports.Directory.All().Any(static app => app.IsRestored) ? [] :
    [
        new(HealthModel.Apps, false, "apps are disabled since the restore",
            "once the original network has stopped, run `quil backup resume`") { Subject = "restore" },
    ];

    public IReadOnlyList<HealthIssue> Issues() =>
    [
        .. Held,
        .. DisksOfOthers,
        .. apps.Failures.Select(static one => AppWarning(one.Problem, one.App)),
        .. own.Warnings.Select(static warning => AppWarning(warning, subject: null)),
        .. WarningsOfOthers,
        .. ShortHistories,
        .. _ofPools,
        .. ReportRules.WithoutFailover(scope.Ports.Directory.All(), _members)
            .Select(static one => new HealthIssue(HealthModel.Failover, false, one.Message, one.Causes)),
        .. Unbound.Intersect(_closed).Select(static port => new HealthIssue(HealthModel.Ports,
            !IPAddress.IsLoopback(IPEndPoint.Parse(port.Address!).Address),
            $"the port {port.Port} of the app {port.App} is closed: {port.Problem}",
            "free that port, or publish another one") { Subject = port.App }),
    ];

    public async Task RefreshAsync()
    {
        await RefreshPoolsAsync();
        var hasProcesses = scope.Ports.Directory.All().Any(static app => app.Plan is not null);
        _members = hasProcesses ? await scope.Peers.CollectReportsAsync() : [];
        scope.Ports.Disks = [.. _members.Select(static one => one.Report?.Disk).OfType<MemberDisk>()];
        // Of several nodes on one machine, only one can listen.
        TcpPortStatus[] unbound = [.. Unbound];
        var others = (unbound is [] ? [] : await queries.StatusAsync(app: null))
            .SelectMany(static one => one.Apps ?? []).SelectMany(static app => app.Tcp ?? []).ToList();
        _closed = Array.FindAll(unbound, port => !others.Exists(port.StandsByFor));
    }

    async Task RefreshPoolsAsync()
    {
        var pooled = scope.Ports.Directory.All().Where(static app => app.Pool is not null).ToList();
        if (pooled is [])
            _ofPools = [];
        else if (await scope.Os.Ask<LocalTable>(new GetLocalTable(), Deadlines.Replica) is { Rows: { } rows })
            _ofPools = [.. PoolHealth.OfApps(rows, pooled)];
    }

    public static HealthIssue AppWarning(string message, string? subject)
        => new(HealthModel.Apps, false, message, "see `quil app ps` and `quil app logs` of that app")
        { Subject = subject };
}
