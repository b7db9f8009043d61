using System.Net;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The services of an app on its primary, with their network and output gate. One instance owns it at a time.
/// Between two instances it is parked: the services run on, and their output waits for the next one's gate.
/// Thread-safe.</summary>
/// <param name="network">Identifies it on this node.</param>
[Secret]
sealed class RunningStack(LocalApp app, IVolumeFile volume, string network, string password)
{
    /// <summary>A service keeps its address through restarts and deploys, since other programs cache it.</summary>
    readonly Dictionary<string, int> _numbers = [];
    volatile IReadOnlyList<LocalService> _services = [], _all = [];
    volatile LocalService? _outgoing;
    volatile IOutputGate? _gate;
    volatile bool _isParked, _hasEnded;

    public LocalApp App => app;

    public string Password => password;

    /// <summary>Those of its latest owner's version.</summary>
    public required ServiceSpecs Specs { get; set; }

    public IReadOnlyList<LocalService> Services => _services;

    /// <summary>Also the web services of earlier versions, which may still have requests.</summary>
    public IReadOnlyList<LocalService> All => _all;

    public IReadOnlyList<ServiceStatus> Statuses => [.. _services.Select(service => service.Status)];

    /// <summary>That of the web service, if it takes requests. It outlasts the instances, like the service.</summary>
    public WebEndpoint? Endpoint => (_outgoing ?? _services.FirstOrDefault(service => service.WebPort != 0))
        is { IsStopping: false, Endpoint: { IsOpen: true } open } ? open : null;

    /// <summary>For the first start of the app's own image; see <see cref="ProcessSpec.TakenFiles"/>.</summary>
    public KeptFiles? TakenFiles { get; set; }

    public bool IsParked => _isParked;

    /// <summary>Whether its services have run on between two sessions of the volume.</summary>
    public bool OutlivesSessions { get; private set; }

    public bool HasEnded => _hasEnded;

    public bool IsGone => _hasEnded && !_all.Any(service => service.IsActive);

    public LocalService? Find(string name) => _services.FirstOrDefault(service => service.Name == name);

    /// <summary>The earlier web service keeps the name until its successor is live.</summary>
    public LocalService? FindServing(string name) => _outgoing is { } web && web.Name == name ? web : Find(name);

    /// <summary>Lets the earlier web service finish its requests, and stop.</summary>
    public void RetireOutgoing()
    {
        if (Interlocked.Exchange(ref _outgoing, null) is not { } web)
            return;
        web.Stop();
        web.Files.Discard();
        app.Changes.Notify();
    }

    /// <summary>The service's process, behind the stack's output gate; null while it has none.</summary>
    public IInstanceLink? LinkOf(string service) => Find(service)?.Link;

    /// <summary>Begins to stop and start a service.</summary>
    /// <returns>False if there is no such service.</returns>
    public bool Restart(string service)
    {
        if (Find(service) is not { } found)
            return false;
        found.IsRestartWanted = true;
        app.Changes.Notify();
        return true;
    }

    /// <summary>Gives a sandbox its private names, and an address until <see cref="Release"/>.</summary>
    public ProcessSpec Place(ProcessSpec spec, string name) => spec with
    {
        Volume = spec.Volume ?? (spec.Container is { IsService: true } ? new(volume, []) : null),
        PrivateNames = spec.IsInternal ? null : app.PrivateNames(),
        Host = new(network, NumberOf(name)),
        FindService = host => Resolve(host, spec.Networks),
        FindName = address => NameOf(address, spec.Networks),
    };

    public void Release(string name)
    {
        lock (_numbers)
            _numbers.Remove(name);
    }

    /// <inheritdoc cref="IOutputGate.WaitAsync"/>
    public async Task PassGateAsync()
    {
        while (!_hasEnded)
        {
            var gate = _gate;
            try
            {
                await (gate?.WaitAsync() ?? app.Changes.UntilAsync(() => _gate is not null || _hasEnded));
                if (gate is not null)
                    return;
            }
            catch (IOException) when (_gate != gate)
            {
                // The next session replicates what this output waits for.
            }
        }
        throw new DatabaseException(DatabaseFault.Closed, "the app's services have stopped on this node");
    }

    public void OpenGate(IOutputGate gate)
    {
        _gate = gate;
        app.Changes.Notify();
    }

    /// <summary>Call this before the session detaches, after which its gate would pass unreplicated writes.</summary>
    public void HoldOutput() => (_gate, OutlivesSessions) = (null, true);

    public void Park()
    {
        _isParked = true;
        app.Changes.Notify();
    }

    /// <summary>Makes the caller its owner, if it is parked.</summary>
    public bool TryAdopt() => Interlocked.Exchange(ref _isParked, false) && !_hasEnded;

    /// <summary>Stops the services that differ from <see cref="Specs"/>, and then lets the new ones start.</summary>
    /// <param name="services">Those of that version that are to run.</param>
    /// <param name="restarts">Whether an unchanged service restarts too.</param>
    /// <param name="completed">Those that have run for this generation, and do not start again.</param>
    /// <param name="throwIfInterrupted">Is called while it waits.</param>
    /// <param name="overlaps">Whether a web service without data may serve on until <see cref="RetireOutgoing"/>.
    /// </param>
    public async Task ApplyAsync(
        IEnumerable<StackService> services, Func<StackService, bool> restarts, string[] completed,
        Action throwIfInterrupted, bool overlaps = false)
    {
        if (_outgoing is { } unreplaced)
        {
            // Its successor has failed with its rollout.
            Find(unreplaced.Name)!.Stop();
            Find(unreplaced.Name)!.Files.Discard();
            _services = [.. _services.Select(one => one.Name == unreplaced.Name ? unreplaced : one)];
            _outgoing = null;
        }
        var wanted = services.Select(one => new LocalService(Specs.Resolve(one), Specs)).ToList();
        foreach (var job in wanted.Where(service => completed.Contains(service.Name)))
            job.Supervision.Enter(ServiceState.Completed);
        var kept = StackOrder.Kept(
            from next in wanted
            where Find(next.Name)?.RunsAs(next) == true && !restarts(next.Settings)
            select next.Settings);
        var stopped = _services.Where(service => !kept.Contains(service.Name)).ToList();
        var outgoing = overlaps ? stopped.Find(old => MayOverlap(old, wanted, stopped)) : null;
        await StopAsync(stopped.FindAll(service => service != outgoing), () =>
        {
            throwIfInterrupted();
            return false;
        });
        var earlier = _all.Except(_services).ToLookup(service => service.IsActive);
        foreach (var removed in earlier[false].Concat(_services.Where(one => Specs.Stack.Find(one.Name) is null)))
            Release(removed.Key);
        foreach (var next in wanted)
        {
            next.Key = next.Name != outgoing?.Name && Find(next.Name) is { } old ? old.Key
                : Enumerable.Range(1, _all.Count + 1).Select(count => count == 1 ? next.Name : $"{next.Name}~{count}")
                    .First(key => _all.All(other => other.Key != key));
        }
        foreach (var old in _services.Where(service => service != outgoing))
        {
            if (wanted.Find(next => next.Fingerprint == old.Fingerprint) is { } same)
                same.Files = old.Files;
            else
                old.Files.Discard();
        }
        _outgoing = outgoing;
        _services = wanted.ConvertAll(next => kept.Contains(next.Name) ? Find(next.Name)! : next);
        _all = [.. _services, .. earlier[true], .. outgoing is null ? [] : (LocalService[])[outgoing]];
        app.Changes.Notify();
    }

    /// <summary>Stops all services gracefully, dependents first.</summary>
    public Task StopAsync(Func<bool> givesUp) => StopAsync(_all, givesUp);

    public bool MayStop(LocalService service) => StackOrder.MayStop(service.Settings,
        _services.Where(one => one is { IsStopping: true, IsActive: true }).Select(one => one.Settings));

    /// <summary>The data that the running services have outside their volumes.</summary>
    public async Task<IEnumerable<WrittenFolder>> FindWrittenAsync(IReadOnlyList<string> ignored)
    {
        return (await Task.WhenAll(_services.Select(FindAsync))).SelectMany(folders => folders);

        async Task<IEnumerable<WrittenFolder>> FindAsync(LocalService service) => service.Link is { } link
            ? (await link.Process.FindWrittenAsync(ignored)).Select(one => one with { Service = service.Name }) : [];
    }

    /// <summary>Shuts the gate, and kills what still runs.</summary>
    public void End()
    {
        foreach (var service in _all)
        {
            service.Stop();
            service.Files.Discard();
        }
        _hasEnded = true;
        app.Changes.Notify();
    }

    bool MayOverlap(LocalService old, List<LocalService> wanted, List<LocalService> stopped)
        => old is { WasLive: true, IsStopping: false, Endpoint.IsOpen: true }
            && wanted.Find(next => next.Name == old.Name) is { WebPort: not 0 } successor
            && StackOrder.MayOverlap(old.Settings, successor.Settings, Specs.Stack,
                stopped.Where(one => one != old && one.Link is not null).Select(one => one.Name));

    async Task StopAsync(IReadOnlyList<LocalService> services, Func<bool> givesUp)
    {
        // Open requests may still need any of the services.
        foreach (var web in services.Select(one => one.Endpoint).OfType<WebEndpoint>().Where(_ => !givesUp()))
            await web.DrainAsync(static () => true);
        foreach (var service in services)
            service.Stop();
        app.Changes.Notify();
        await app.Changes.UntilAsync(() => givesUp() || !services.Any(service => service.IsActive));
    }

    int NumberOf(string name)
    {
        lock (_numbers)
        {
            if (_numbers.TryGetValue(name, out var known))
                return known;
            var all = Enumerable.Range(StackHost.HubNumber + 1, StackHost.NumberMax - StackHost.HubNumber);
            return _numbers[name] = all.Except(_numbers.Values).FirstOrDefault() is > 0 and var free ? free
                : throw new Refusal(Refusal.OverLimit, "the stack's network has no free address; scale the app down");
        }
    }

    IPAddress? Resolve(string host, IReadOnlyList<string>? from)
    {
        // A service that the next version lacks keeps its name until it has stopped.
        var leaving = _services.Select(one => one.Settings).Where(one => Specs.Stack.Find(one.Name) is null);
        return (Specs.Networks.Find(host, from) ?? ServiceRules.FindByHost(leaving, host)) is { } found
            ? StackHost.AddressOf(NumberOf(FindServing(found.Name)?.Key ?? found.Name)) : null;
    }

    string? NameOf(IPAddress address, IReadOnlyList<string>? from)
    {
        lock (_numbers)
        {
            return _numbers.FirstOrDefault(one => StackHost.AddressOf(one.Value).Equals(address)).Key is { } service
                ? Specs.Networks.FullNameOf(service.Split('~')[0], from) : null;
        }
    }
}
