using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Protocols.Alerts;

/// <summary>Decides which servers belong in DNS. One enters after two good answers in a row, and leaves after three bad
/// or missing ones, or when it is drained. If none is ready, any answer is good.</summary>
sealed class ServingTracker
{
    const int GoodAnswers = 2, BadAnswers = 3;

    Dictionary<string, (bool IsReady, int Count)> _streaks = [];

    /// <summary>From a single survey.</summary>
    public static DnsServer[] AtOnce(
        IReadOnlyList<SurveyedServer> servers, DnsServer[] known, params string[] claimable)
        => Decide(servers, known, claimable, static _ => true);

    /// <param name="known">As the table has them.</param>
    /// <param name="claimable">See <see cref="AlertRows.Claimable"/>.</param>
    public DnsServer[] Observe(IReadOnlyList<SurveyedServer> servers, DnsServer[] known, params string[] claimable)
    {
        if (!servers.Any(static one => one is { IsReady: true, IsDrained: false }))
            servers = [.. servers.Select(WithoutIssues)];
        _streaks = servers.DistinctBy(static one => one.Name).ToDictionary(static one => one.Name, one => (one.IsReady,
            _streaks.TryGetValue(one.Name, out var last) && last.IsReady == one.IsReady ? last.Count + 1 : 1));
        return Decide(
            servers, known, claimable, one => _streaks[one.Name].Count >= (one.IsReady ? GoodAnswers : BadAnswers));
    }

    static SurveyedServer WithoutIssues(SurveyedServer server)
        => server.Health is { } health ? server with { Health = health with { Issues = [] } } : server;

    /// <summary>A server keeps a claimed address while it has it, so that the record returns after an outage.</summary>
    static string[]? AddressesOf(ServerHealth? health, string[]? before, string[] claimable)
    {
        var reported = health?.Addresses ?? before;
        var claimed = health?.IPv6Candidates?.Intersect(claimable.Concat(before ?? [])).ToList();
        return claimed is null or [] ? reported : [.. (reported ?? []).Union(claimed)];
    }

    static DnsServer[] Decide(
        IReadOnlyList<SurveyedServer> servers, DnsServer[] known, string[] claimable,
        Func<SurveyedServer, bool> isSteady) =>
    [
        .. from server in servers
           let before = Array.Find(known, one => one.Name == server.Name)
           let isServing = isSteady(server) ? server.IsReady : before?.IsServing == true
           select new DnsServer(
               server.Name, AddressesOf(server.Health, before?.Addresses, claimable), isServing && !server.IsDrained),
    ];
}
