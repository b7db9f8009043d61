using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Routes a request to the least busy instance on this node, or else to the other members in turn.</summary>
sealed class ProcessRouter(ActorSystem system, TableClient table, LocalApps apps, AppMembers members) : IProcessRouter
{
    /// <summary>A change of the connected members, or a cancelled request, notifies nobody.</summary>
    static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(250);

    static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>A node without a majority would not learn of a new instance.</summary>
    static readonly TimeSpan MinorityWaitMax = TimeSpan.FromSeconds(5);

    uint _turn;

    bool HasMajority
        => 2 * members.All.Count(one => one.IsActive && one.IsConnected) > members.All.Count(one => one.IsActive);

    public IInstanceUse? TryEnter(DeployedApp app) => EndpointOf(apps.Of(app))?.TryEnter();

    public IDatabaseSession? FindDatabase(DeployedApp app) => apps.Of(app).Database.Shared;

    public ValueTask<ProcessRoute> RouteAsync(DeployedApp app, ProcessRoute? failed, CancellationToken cancel)
        => failed is null && TryRoute(apps.Of(app), null) is { } route ? new(route)
            : new(WaitAsync(app, failed, cancel));

    static WebEndpoint? EndpointOf(LocalApp app)
    {
        var live = app.Current?.Plan?.Live;
        WebEndpoint? best = null;
        foreach (var instance in app.Instances)
        {
            if (instance is { Endpoint: { IsOpen: true } endpoint, Goal: InstanceGoal.Run }
                && instance.Assigned.Generation == live && (best is null || endpoint.OpenRequests < best.OpenRequests))
                best = endpoint;
        }
        return best;
    }

    static Refusal Unavailable(string why) => new(Refusal.Unavailable, why);

    ProcessRoute? TryRoute(LocalApp app, Bytes32? avoided)
    {
        if (avoided != members.Self && EndpointOf(app)?.TryEnter() is { } use)
            return new(use, members.Self);
        var others = app.Current?.Plan?.Routable().Where(one => one.State == InstanceState.Ready)
            .Select(one => one.Member!.Value)
            .Where(member => member != members.Self && member != avoided && members.IsConnected(member)).ToArray();
        return others is null or [] ? null : new(null, others[Interlocked.Increment(ref _turn) % others.Length]);
    }

    async Task<ProcessRoute> WaitAsync(DeployedApp asked, ProcessRoute? failed, CancellationToken cancel)
    {
        var app = apps.Of(asked);
        var deadline = failed?.Deadline ?? app.Changes.Now + ProcessRules.StartMax;
        try
        {
            if (app.CountWaiting(1) > ProcessRules.WaitingRequestsMax)
                throw new Refusal(Refusal.OverLimit, $"{ProcessRules.WaitingRequestsMax} requests are waiting");
            var route = failed is { Deadline: null } ? TryRoute(app, failed.Member) : null;
            if (route is null && failed is not null)
                await system.Delay(RetryPause);
            while (route is null)
            {
                cancel.ThrowIfCancellationRequested();
                await app.Changes.UntilAsync(() => (route = Poll(app, asked, failed, deadline)) is not null, Recheck);
            }
            return route with { Deadline = deadline };
        }
        finally
        {
            app.CountWaiting(-1);
        }
    }

    ProcessRoute? Poll(LocalApp app, DeployedApp asked, ProcessRoute? failed, TimeSpan deadline)
    {
        var (current, left) = (app.Current, deadline - app.Changes.Now);
        // The request was admitted under the settings of its arrival.
        if (current is null || (asked.Manifest.Http.IsPublic && !current.Manifest.Http.IsPublic))
            throw Unavailable("the app was changed while the request waited");
        if (left <= TimeSpan.Zero)
            throw Unavailable($"no instance became ready within {ProcessRules.StartMax.TotalSeconds} s");
        if ((TryRoute(app, failed?.Member) ?? TryRoute(app, null)) is { } route)
            return route;
        if (ProcessRules.Outage(current) is { } outage)
            throw Unavailable(outage);
        if (ProcessRules.StartMax - left > MinorityWaitMax && !HasMajority)
            throw Unavailable("this node reaches neither an instance nor a majority of the members");
        if (current.Plan!.IsAsleep && app.TryBeginWake())
            Background.OfNode(system).Run(() => WakeAsync(app));
        return null;
    }

    async Task WakeAsync(LocalApp app)
    {
        try
        {
            await table.AskAsync(ProcessCalls.Wake(app.Name));
        }
        finally
        {
            app.EndWake();
        }
    }
}
