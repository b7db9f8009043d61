using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Converts the members' reports on an app's TCP ports to the JSON of the admin API.</summary>
static class AppPortViews
{
    /// <returns>Null if it publishes none.</returns>
    public static List<AppPortView>? Of(AppManifest manifest, IReadOnlyList<MemberApps> members)
        => manifest.Process?.Tcp?.Select(one => ViewOf(one, ReportsOn(one.Port, members))).ToList();

    public static int ForwardsOf(IReadOnlyList<MemberApps> members)
        => ReportsOn(TcpPortStatus.Forwards, members).Sum(static one => one.Status.Open);

    /// <summary>Tells whoever has changed the app where its ports are open, and where they are not.</summary>
    public static async Task<List<string>> NotesAsync(AppPlatform apps, AppUpdate update, CancellationToken cancel)
        => update.Manifest.Process?.Tcp is null ? []
            : [.. Of(update.Manifest, await apps.Client.StatusAsync(update.App.Name, cancel))!.SelectMany(NotesOn)];

    static IEnumerable<string> NotesOn(AppPortView port) =>
        from node in port.Nodes
        where node.State != AppPortNodeView.Standby
        group node.Node by (node.Address, node.Problem) into alike
        let nodes = string.Join(", ", alike)
        select alike.Key.Problem is { } problem ? $"port {port.Port} is closed on {nodes}: {problem}"
            : $"{port.Target} is published at {alike.Key.Address} on {nodes}";

    static List<Report> ReportsOn(int port, IReadOnlyList<MemberApps> members) =>
    [
        .. from member in members
           from usage in member.Apps ?? []
           from status in usage.Tcp ?? []
           where status.Port == port
           select new Report(member.Node, status),
    ];

    static AppPortView ViewOf(PublishedPort port, List<Report> reports)
        => new(port.Port, $"{port.Target}", reports.ConvertAll(report =>
        {
            var (node, status) = report;
            var state = status.Problem is null ? AppPortNodeView.Listening
                : reports.Exists(other => status.StandsByFor(other.Status)) ? AppPortNodeView.Standby
                : AppPortNodeView.Closed;
            return new AppPortNodeView(node, state, status.Address, status.Open, status.Total, status.Failed,
                state == AppPortNodeView.Closed ? status.Problem : null, status.LastFailure);
        }));

    sealed record Report(string Node, TcpPortStatus Status);
}
