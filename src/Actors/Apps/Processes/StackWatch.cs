using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>What an instance sees of the services that it owns: whether they have started, and which process of the
/// web service takes the requests.</summary>
/// <param name="until">Waits for a condition, and throws if the instance is interrupted.</param>
sealed class StackWatch(LocalInstance instance, RunningStack stack, Func<Func<bool>, TimeSpan?, Task<bool>> until)
{
    static readonly TimeSpan Poll = TimeSpan.FromSeconds(1), PortPoll = TimeSpan.FromMilliseconds(100);

    readonly StackStart _start = new(stack.Specs.Stack);
    readonly ServicePort? _web = stack.Specs.Stack.Web;
    readonly TimeSpan _began = instance.App.Changes.Now;

    public string? Error => stack.Statuses.Select(one => one.Error).FirstOrDefault(error => error is not null);

    TimeSpan Elapsed => instance.App.Changes.Now - _began;

    /// <summary>Null if there is none, or it is disabled.</summary>
    LocalService? Web => _web is null || instance.Plan?.IsDisabled(_web.Service) == true ? null
        : stack.Find(_web.Service);

    IInstanceLink? WebLink => Web?.Link;

    bool HasStarted => _start.IsComplete(stack.Statuses);

    /// <summary>Waits until all services have started, and the web service answers.</summary>
    /// <param name="probation">For this long, none may fail afterwards.</param>
    /// <exception cref="Refusal">One has failed.</exception>
    public async Task AwaitStartAsync(TimeSpan probation)
    {
        TimeSpan? listenBy = null;
        var answer = stack.Specs.App.Manifest.Process is { MustAnswer: true, Health: null }
            ? new FirstAnswer($"{_web}", instance.App.Changes, StackStart.ListenMax, StackStart.TroubleMax) : null;
        while (true)
        {
            while (!await until(() => HasStarted, Poll))
            {
                if (_start.FindFailure(stack.Statuses, Elapsed) is { } failed)
                    throw Failure(failed.Name, new("ServiceFailed", failed.Error!));
                // An unchanged web service may have crashed meanwhile, as when its database restarted.
                if (Web is { WasLive: true } && await OpenEndpointAsync() is not null)
                    instance.Status = instance.Status with { IsServing = true };
            }
            var (target, problem) = await FindSilentAsync() is { } silent ? (silent, "nothing listens there")
                : (_web, await ProbeAsync(WebLink));
            if (problem is not null && Elapsed >= (listenBy ??= Elapsed + StackStart.ListenMax))
            {
                throw Failure(target!.Service, new("NotListening", $"{target} did not answer within "
                    + $"{StackStart.ListenMax.TotalMinutes} minutes: {problem}; it must listen on all addresses"));
            }
            if (problem is null && !await AnswersAsync(answer))
                await until(() => !HasStarted, Poll);
            else if (!await until(() => !HasStarted, problem is null ? probation : PortPoll) && problem is null)
                return;
        }
    }

    /// <summary>A live version serves with whichever services work.</summary>
    public async Task AwaitLiveAsync() => await until(() => HasStarted, StackStart.LiveWaitMax);

    /// <summary>A broken service must not keep the app's own processes down.</summary>
    public async Task AwaitStartOrErrorAsync()
        => await until(() => HasStarted || Error is not null, ProcessRules.ReleaseMax);

    /// <summary>Reports the services that have completed, once their writes are replicated.</summary>
    public async Task RecordCompletedAsync()
    {
        var completed = stack.Statuses.Where(one => one.State == ServiceState.Completed);
        var names = string.Join(' ', completed.Select(one => one.Name));
        if (names == (instance.Status.Completed ?? ""))
            return;
        await stack.PassGateAsync();
        instance.Status = instance.Status with { Completed = names };
    }

    /// <summary>Routes requests to the web service's current process once that answers, and waits for a change.
    /// </summary>
    public async Task RouteAsync(TimeSpan waitMax)
    {
        await RecordCompletedAsync();
        var link = WebLink;
        var endpoint = await OpenEndpointAsync();
        if (endpoint != instance.Endpoint)
        {
            endpoint?.Renew(stack.Specs.App.Version);
            instance.Endpoint = endpoint;
            instance.App.Changes.Notify();
        }
        stack.RetireOutgoing();
        // The other services stay within reach while one fails.
        var isReady = Web is null || endpoint is not null || Error is not null;
        instance.Status = instance.Status with
        {
            State = isReady ? InstanceState.Ready : instance.Status.State,
            Error = Error,
            IsServing = false,
            IsIdle = instance.Endpoint?.IdleTime >= stack.Specs.App.Manifest.Process!.Idle,
        };
        await until(() => WebLink != link, link == endpoint?.Link ? waitMax : PortPoll);
    }

    /// <returns>Null while the web service's current process does not answer.</returns>
    async Task<WebEndpoint?> OpenEndpointAsync()
    {
        if (Web is { Endpoint: null, Link: { } link } web && await ProbeAsync(link) is null)
            web.Endpoint = new(link, stack.Specs.App.Version, instance.App.Changes);
        return Web?.Endpoint;
    }

    /// <summary>A declared port on which an outgoing service listens, and its successor does not yet.</summary>
    async Task<ServicePort?> FindSilentAsync()
    {
        foreach (var old in stack.Outgoing.Where(static one => one.WebPort == 0))
        {
            var next = stack.Find(old.Name)!;
            foreach (var port in next.Settings.Ports.Union(next.Settings.Image?.Ports ?? []))
            {
                if (next.Link is not null && !await ListensAsync(next, port) && await ListensAsync(old, port))
                    return new(old.Name, port);
            }
        }
        return null;

        static async Task<bool> ListensAsync(LocalService service, int port)
        {
            await using var connection = service.Link is { } link
                ? await link.Process.ConnectAsync(port, Background.Stopping) : null;
            return connection is not null;
        }
    }

    async Task<bool> AnswersAsync(FirstAnswer? answer)
    {
        try
        {
            return answer is null || Web is null
                || (WebLink is { } link
                    && await answer.TryAsync(link, stack.Specs.App.Manifest.Http.MainHost(), stack.Specs.Url));
        }
        catch (Refusal silent)
        {
            throw Failure(_web!.Service, silent);
        }
    }

    async Task<string?> ProbeAsync(IInstanceLink? link)
    {
        var manifest = stack.Specs.App.Manifest;
        return Web is null ? null : link is null ? "it is not running" : await link.ProbeAsync(
            manifest.Process!.Health, manifest.Http.MainHost(), Background.Stopping);
    }

    Refusal Failure(string service, Refusal refusal)
    {
        foreach (var line in stack.Find(service)!.Output.Lines)
            instance.Output.Add(line);
        return refusal;
    }
}
