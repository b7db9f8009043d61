using Akka.Actor;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Collects logs and usage from all members. Thread-safe.</summary>
sealed class MemberQueries(ActorSystem system, AppMembers members, AppPeerChannel channel)
{
    static readonly TimeSpan RolloutMax = TimeSpan.FromSeconds(10), RolloutPoll = TimeSpan.FromMilliseconds(50);

    public string NameOf(Bytes32 member) => members.NameOf(member);

    public async Task<AppLogPage> ReadLogsAsync(AppLogQuery query)
    {
        query = query with { CallId = query.CallId is { } id ? CallRules.ParseId(id) : null };
        var merge = new AppLogMerge(query);
        return merge.Merge(await ForEachAsync(async member =>
        {
            var request = new AppPeerMessage { GetLog = new(query, merge.PositionOf(member.Key)) };
            return new MemberLog(member.Key, member.Name, (await AskAsync(member, request))?.Log);
        }));
    }

    /// <param name="app">Null for all apps.</param>
    public Task<MemberApps[]> StatusAsync(string? app)
        => ForEachAsync(async member => new MemberApps(member.Name, await UsageAsync(member, app ?? "")));

    /// <summary>Waits for a limited time until the connected members have applied a change.</summary>
    /// <param name="isApplied">Is given null if a member does not have the app.</param>
    public async Task<AppRollout> WaitAsync(string app, Func<AppUsage?, bool> isApplied, CancellationToken cancel)
    {
        var deadline = Clock.Steady(system) + RolloutMax;
        var results = await ForEachAsync(async member =>
        {
            while (await UsageAsync(member, app) is not { } apps || !isApplied(apps is [var one] ? one : null))
            {
                cancel.ThrowIfCancellationRequested();
                if (!members.IsConnected(member.Key) || Clock.Steady(system) >= deadline)
                    return (member.Name, IsDone: false);
                await system.Delay(RolloutPoll);
            }
            return (member.Name, IsDone: true);
        });
        var names = results.ToLookup(static one => one.IsDone, static one => one.Name);
        return new AppRollout([.. names[true]], [.. names[false]]);
    }

    // A paused or evicted member is expected to be away, but serves apps while it runs.
    async Task<T[]> ForEachAsync<T>(Func<AppMember, Task<T>> ask) => await Task.WhenAll((await members.FetchAsync())
        .Where(static one => one.IsActive || (one.IsCurrent && one.RunsApps))
        .OrderBy(static one => one.Name, StringComparer.Ordinal).Select(ask));

    async Task<IReadOnlyList<AppUsage>?> UsageAsync(AppMember member, string app)
        => (await AskAsync(member, new AppPeerMessage { GetUsage = app }))?.Usage;

    async Task<AppPeerMessage?> AskAsync(AppMember member, AppPeerMessage request)
        => member.IsConnected ? await channel.AskAsync(member.Key, request, Deadlines.Replica) : null;
}
