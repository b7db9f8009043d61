using Akka.Actor;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Routes a request to the least busy instance on this node. If there is none, or it is busy, all instances
/// take turns. An <see cref="Affinity"/> chooses regardless of the load.</summary>
sealed class ProcessRouter(ActorSystem system, TableClient table, LocalApps apps, IMachines members) : IProcessRouter
{
    /// <summary>An instance with this many open requests is busy.</summary>
    const int BusyRequests = 4;

    /// <summary>A change of the connected members, or a cancelled request, notifies nobody.</summary>
    static readonly TimeSpan Recheck = TimeSpan.FromMilliseconds(250);

    static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    /// <summary>A node without a majority would not learn of a new instance.</summary>
    static readonly TimeSpan MinorityWaitMax = TimeSpan.FromSeconds(5);

    /// <summary>Without a health check, nothing shows when a service has opened all its ports.</summary>
    static readonly TimeSpan ServiceListenMax = TimeSpan.FromSeconds(30);

    public IInstanceUse? TryEnter(DeployedApp app, string? service = null, int? instance = null)
        => service is null ? EndpointOf(apps.Of(app), instance)?.TryEnter() : TryEnterService(apps.Of(app), service);

    public IDatabaseSession? FindDatabase(DeployedApp app) => apps.Of(app).Database.Shared;

    public ValueTask<ProcessRoute> RouteAsync(
        DeployedApp app, ProcessRoute? failed, CancellationToken cancel, string? service = null,
        Affinity? affinity = null)
        => failed is null && TryRoute(apps.Of(app), service, null, affinity) is { } route ? new(route)
            : new(WaitAsync(app, service, failed, affinity, cancel));

    /// <summary>An unchanged web service also answers between two instances, and while the next starts.</summary>
    /// <param name="preferred">The number of an instance.</param>
    WebEndpoint? EndpointOf(LocalApp app, int? preferred = null)
    {
        var live = app.Current?.Plan?.Live;
        WebEndpoint? best = null;
        foreach (var instance in app.Instances)
        {
            if (instance is not { Endpoint: { IsOpen: true } endpoint, Goal: InstanceGoal.Run }
                || instance.Assigned.Generation != live)
                continue;
            if (instance.Assigned.Number == preferred)
                return endpoint;
            if (best is null || endpoint.OpenRequests < best.OpenRequests)
                best = endpoint;
        }
        return best ?? (app.Stack?.Endpoint is { } kept && app.KeepsStack(members.Self) ? kept : null);
    }

    static string Missing(string? service) => service is null ? "no instance became ready" : $"{service} did not start";

    static Refusal Unavailable(string why) => new(Refusal.Unavailable, why);

    /// <summary>A candidate's writes may be discarded with its rollout, although they pass the gate. It is ready
    /// before it becomes live, and shares the volume only once they are replicated.</summary>
    static bool KeepsWrites(LocalApp app, ProcessPlan plan) => app.Database.Shared is not null
        || app.Instances.Where(one => one.Assigned.OwnsLog)
            .All(one => one.Assigned.Generation == plan.Live && one.Status.State != InstanceState.Ready);

    ServiceUse? TryEnterService(LocalApp app, string service)
    {
        if (app.Stack?.FindServing(service) is not { Link: { } link, Status: var status } found
            || app.Current is not { Plan: { } plan } current || !(found.WasLive || KeepsWrites(app, plan)))
            return null;
        // A database that recovers refuses its clients, who would rather wait.
        if (status.State == ServiceState.Starting && found.Settings.Exports.Count > 0)
            return null;
        // It counts as a request only to keep an app awake, because that also delays each deploy.
        var maySleep = current.Manifest.Process is { Idle: not null, HasWeb: true };
        var awake = maySleep ? EndpointOf(app)?.TryEnter() : null;
        if (maySleep && awake is null && plan is { Rollout: null, DisabledServices: null }
            && plan.Primary()?.Status.Error is null)
            return null;
        var age = system.Scheduler.Now - DateTimeOffset.FromUnixTimeMilliseconds(status.StartedAt);
        return new(link, current.Version, status.State == ServiceState.Starting || age < ServiceListenMax, awake);
    }

    ProcessRoute? TryRoute(LocalApp app, string? service, Bytes32? avoided, Affinity? affinity)
        => service is not null ? TryRouteToService(app, service)
            : (affinity is null ? null : TryRouteByAffinity(app, avoided, affinity)) ?? TryRouteToWeb(app, avoided);

    ProcessRoute? TryRouteByAffinity(LocalApp app, Bytes32? avoided, Affinity affinity)
    {
        if (affinity.Choose([.. Reachable(app, avoided, EndpointOf(app))], app.NextTurn)
            is not { Member: { } member, Number: var number })
            return null;
        var use = member == members.Self ? EndpointOf(app, number)?.TryEnter() : null;
        return use is null && member == members.Self ? null : new(use, member) { Instance = number };
    }

    IEnumerable<AppInstance> Reachable(LocalApp app, Bytes32? avoided, WebEndpoint? local)
        => app.Current?.Plan?.Serving().Where(one => one.Member is { } key && key != avoided
            && (key == members.Self ? local is not null : members.IsConnected(key))) ?? [];

    ProcessRoute? TryRouteToService(LocalApp app, string service)
    {
        if (app.Current?.Plan?.Primary()?.Member is { } primary && primary != members.Self)
            return members.IsConnected(primary) ? new(null, primary) : null;
        return TryEnterService(app, service) is { } use ? new(use, members.Self) : null;
    }

    ProcessRoute? TryRouteToWeb(LocalApp app, Bytes32? avoided)
    {
        var local = avoided == members.Self ? null : EndpointOf(app);
        if (local is { OpenRequests: < BusyRequests } && local.TryEnter() is { } use)
            return new(use, members.Self);
        var ready = Reachable(app, avoided, local).ToArray();
        var next = ready is [] ? members.Self : ready[app.NextTurn() % ready.Length].Member!.Value;
        return next != members.Self ? new(null, next) : local?.TryEnter() is { } busy ? new(busy, next) : null;
    }

    async Task<ProcessRoute> WaitAsync(
        DeployedApp asked, string? service, ProcessRoute? failed, Affinity? affinity, CancellationToken cancel)
    {
        var app = apps.Of(asked);
        var deadline = failed?.Deadline ?? app.Changes.Now + ProcessRules.StartMax;
        try
        {
            if (app.CountWaiting(1) > ProcessRules.WaitingRequestsMax)
                throw new Refusal(Refusal.OverLimit, $"{ProcessRules.WaitingRequestsMax} requests are waiting");
            var route = failed is { Deadline: null } ? TryRoute(app, service, failed.Member, affinity) : null;
            if (route is null && failed is not null)
                await system.Delay(RetryPause);
            while (route is null)
            {
                cancel.ThrowIfCancellationRequested();
                await app.Changes.UntilAsync(
                    () => (route = Poll(app, asked, service, failed, affinity, deadline)) is not null, Recheck);
            }
            return route with { Deadline = deadline };
        }
        finally
        {
            app.CountWaiting(-1);
        }
    }

    ProcessRoute? Poll(
        LocalApp app, DeployedApp asked, string? service, ProcessRoute? failed, Affinity? affinity, TimeSpan deadline)
    {
        var (current, left) = (app.Current, deadline - app.Changes.Now);
        // The request was admitted under the settings of its arrival.
        if (current is null || current.PasswordHash != asked.PasswordHash
            || (asked.Manifest.Http.IsPublic && !current.Manifest.Http.IsPublic))
            throw Unavailable("the app was changed while the request waited");
        if (left <= TimeSpan.Zero)
            throw Unavailable($"{Missing(service)} within {ProcessRules.StartMax.TotalSeconds} s");
        var target = service ?? current.Manifest.Process?.Stack?.Web?.Service;
        if (current.Plan?.IsDisabled(target) == true)
            throw Unavailable($"{target} is disabled; `quil app enable {app.Name} --service {target}` starts it");
        if ((TryRoute(app, service, failed?.Member, affinity) ?? TryRoute(app, service, null, affinity)) is { } route)
            return route;
        if (ProcessRules.Outage(current, needsWeb: service is null) is { } outage)
            throw Unavailable(outage);
        if (ProcessRules.StartMax - left > MinorityWaitMax && !members.HasMajority)
            throw Unavailable("this node reaches neither an instance nor a majority of the members");
        if (FindCutOff(current.Plan!, service) is { } hosts)
            throw Unavailable($"{members.NameOf(members.Self)} cannot reach {hosts}, where the app runs");
        if (current.Plan!.IsAsleep && app.TryBeginWake())
            Background.OfNode(system).Run(() => WakeAsync(app));
        return null;
    }

    /// <summary>The leader leaves an app on hosts that other members reach, so no request should wait for it.</summary>
    string? FindCutOff(ProcessPlan plan, string? service)
    {
        var wanted = service is null ? plan.Routable() : plan.Primary() is { } primary ? [primary] : [];
        var machines = wanted.Select(static one => one.Member).OfType<Bytes32>().Distinct().ToList();
        return machines.Count > 0 && machines.TrueForAll(members.IsCutOff)
            ? string.Join(", ", machines.Select(members.NameOf)) : null;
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

    sealed record ServiceUse(IInstanceLink Link, int Version, bool IsStarting, IInstanceUse? Awake) : IInstanceUse
    {
        public void Dispose() => Awake?.Dispose();
    }
}
