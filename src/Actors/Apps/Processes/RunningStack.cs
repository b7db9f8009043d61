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
    readonly Dictionary<SandboxKey, int> _numbers = [];
    volatile IReadOnlyList<LocalService> _services = [], _all = [], _outgoing = [];

    /// <summary>Those that the last change has started. Only they reach the successors of the outgoing ones.</summary>
    volatile IReadOnlyList<LocalService> _started = [];
    volatile IOutputGate? _gate;
    volatile bool _isParked, _hasEnded;

    public LocalApp App => app;

    public string Password => password;

    /// <summary>Those of its latest owner's version.</summary>
    public required ServiceSpecs Specs { get; set; }

    public IReadOnlyList<LocalService> Services => _services;

    /// <summary>Also the replaced ones, which may still have requests.</summary>
    public IReadOnlyList<LocalService> All => _all;

    /// <summary>Those that serve on until their successors are live.</summary>
    public IReadOnlyList<LocalService> Outgoing => _outgoing;

    public IEnumerable<LocalService> Serving => _outgoing.UnionBy(_services, static service => service.Name);

    public IReadOnlyList<ServiceStatus> Statuses => [.. _services.Select(service => service.Status)];

    /// <summary>That of the web service, if it takes requests. It outlasts the instances, like the service.</summary>
    public WebEndpoint? Endpoint => (_outgoing.FirstOrDefault(IsWeb) ?? _services.FirstOrDefault(IsWeb))
        is { IsStopping: false, Endpoint: { IsOpen: true } open } ? open : null;

    /// <summary>For the first start of the app's own image; see <see cref="ProcessSpec.TakenFiles"/>.</summary>
    public KeptFiles? TakenFiles { get; set; }

    public bool IsParked => _isParked;

    /// <summary>Whether its services have run on between two sessions of the volume.</summary>
    public bool OutlivesSessions { get; private set; }

    public bool HasEnded => _hasEnded;

    public bool IsGone => _hasEnded && !_all.Any(service => service.IsActive);

    public LocalService? Find(string name) => _services.FirstOrDefault(service => service.Name == name);

    /// <summary>An outgoing service keeps the name until its successor is live.</summary>
    public LocalService? FindServing(string name)
        => _outgoing.FirstOrDefault(service => service.Name == name) ?? Find(name);

    /// <summary>Lets the outgoing services finish their requests, and stop.</summary>
    public void RetireOutgoing()
    {
        if (Interlocked.Exchange(ref _outgoing, []) is not [_, ..] retired)
            return;
        // The others wait for the web service only once it is stopping.
        foreach (var service in retired.OrderByDescending(IsWeb))
        {
            service.RetiredWith = retired;
            service.Stop();
            service.Files.Discard();
        }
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
    /// <param name="service">Null for any other sandbox.</param>
    public ProcessSpec Place(ProcessSpec spec, SandboxKey key, LocalService? service = null) => spec with
    {
        Volume = spec.Volume ?? (spec.Container is { IsService: true } ? new(volume, []) : null),
        PrivateNames = spec.IsInternal ? null : app.PrivateNames(),
        Host = new(network, NumberOf(key)),
        FindService = host => Resolve(host, spec.Networks, service),
        FindName = address => NameOf(address, spec.Networks),
    };

    public void Release(SandboxKey key)
    {
        lock (_numbers)
            _numbers.Remove(key);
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
    /// <param name="replaceable">Those that may serve on until <see cref="RetireOutgoing"/>.</param>
    public async Task ApplyAsync(
        IEnumerable<StackService> services, Func<StackService, bool> restarts, string[] completed,
        Action throwIfInterrupted, IReadOnlyList<LocalService>? replaceable = null)
    {
        ReinstateOutgoing();
        var wanted = services.Select(one => new LocalService(Specs.Resolve(one), Specs)).ToList();
        foreach (var job in wanted.Where(service => completed.Contains(service.Name)))
            job.Supervision.Enter(ServiceState.Completed);
        var kept = StackOrder.Kept(
            from next in wanted
            where Find(next.Name)?.RunsAs(next) == true && !restarts(next.Settings)
            select next.Settings);
        var overlapping = StackOverlap.Choose(Specs.Stack,
        [
            .. from old in _services
               where old.Link is not null || kept.Contains(old.Name)
               let isKept = kept.Contains(old.Name)
               let mayRunTwice = replaceable?.Contains(old) == true && MayOverlap(old, wanted)
                   && (isKept || !RestartsInPlace(old, wanted))
               select new RunningService(old.Name, isKept, mayRunTwice, old.LookedUp),
        ]);
        kept.ExceptWith(overlapping);
        var outgoing = _services.Where(service => overlapping.Contains(service.Name)).ToList();
        await StopAsync([.. _services.Except(outgoing).Where(service => !kept.Contains(service.Name))], () =>
        {
            throwIfInterrupted();
            return false;
        });
        var earlier = _all.Except(_services).ToLookup(service => service.IsActive);
        foreach (var removed in earlier[false].Concat(_services.Where(one => Specs.Stack.Find(one.Name) is null)))
            Release(removed.Key);
        foreach (var next in wanted)
        {
            next.Key = !overlapping.Contains(next.Name) && Find(next.Name) is { } old ? old.Key
                : Enumerable.Range(1, _all.Count + 1).Select(copy => new SandboxKey(next.Name, copy))
                    .First(key => _all.All(other => other.Key != key));
        }
        foreach (var old in _services.Except(outgoing))
        {
            if (wanted.Find(next => next.Fingerprint == old.Fingerprint) is { } same)
                same.Files = old.Files;
            else
                old.Files.Discard();
        }
        (_outgoing, _started) = (outgoing, wanted.FindAll(next => !kept.Contains(next.Name)));
        _services = wanted.ConvertAll(next => kept.Contains(next.Name) ? Find(next.Name)! : next);
        _all = [.. _services, .. earlier[true], .. outgoing];
        app.Changes.Notify();
    }

    /// <summary>Stops all services gracefully, dependents first.</summary>
    public Task StopAsync(Func<bool> givesUp) => StopAsync(_all, givesUp);

    /// <summary>The last requests of a replaced web service may need any service that was replaced with it.</summary>
    public bool MayStop(LocalService service)
    {
        var stopping = (service.RetiredWith ?? _services).Where(one => one is { IsStopping: true, IsActive: true });
        return (service.RetiredWith is null || !stopping.Any(one => one != service && one.Endpoint?.IsDrained == false))
            && StackOrder.MayStop(service.Settings, stopping.Select(one => one.Settings));
    }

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

    static bool IsWeb(LocalService service) => service.WebPort != 0;

    static bool MayOverlap(LocalService old, List<LocalService> wanted)
        => !old.IsStopping && (!IsWeb(old) || old.Endpoint is { IsOpen: true })
            && wanted.Find(next => next.Name == old.Name) is { } successor && IsWeb(successor) == IsWeb(old)
            && !StackOverlap.KeepsData(successor.Settings);

    /// <summary>An unchanged service that nobody calls gains nothing from an overlap, and would lose its caches.
    /// </summary>
    bool RestartsInPlace(LocalService old, List<LocalService> wanted) => !IsWeb(old)
        && wanted.Exists(next => next.Fingerprint == old.Fingerprint)
        && !_services.Any(caller => caller != old && caller.LookedUp.Contains(old.Name));

    /// <summary>Their successors have failed with their rollout. Whoever has the address of one must start again.
    /// </summary>
    void ReinstateOutgoing()
    {
        var names = _outgoing.Select(service => service.Name).ToHashSet();
        foreach (var caller in _started.Where(service => service.LookedUp.Overlaps(names)))
            caller.Stop();
        foreach (var successor in _services.Where(service => names.Contains(service.Name)))
        {
            successor.Stop();
            successor.Files.Discard();
        }
        _services = [.. _services.Select(service => FindServing(service.Name)!)];
        _outgoing = [];
    }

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

    int NumberOf(SandboxKey key)
    {
        lock (_numbers)
        {
            if (_numbers.TryGetValue(key, out var known))
                return known;
            var all = Enumerable.Range(StackHost.HubNumber + 1, StackHost.NumberMax - StackHost.HubNumber);
            return _numbers[key] = all.Except(_numbers.Values).FirstOrDefault() is > 0 and var free ? free
                : throw new Refusal(Refusal.OverLimit, "the stack's network has no free address; scale the app down");
        }
    }

    IPAddress? Resolve(string host, IReadOnlyList<string>? from, LocalService? asker)
    {
        // A service that the next version lacks keeps its name until it has stopped.
        var leaving = _services.Select(one => one.Settings).Where(one => Specs.Stack.Find(one.Name) is null);
        if ((Specs.Networks.Find(host, from) ?? ServiceRules.FindByHost(leaving, host)) is not { Name: var name })
            return null;
        asker?.NoteLookup(name);
        return StackHost.AddressOf(NumberOf((_started.Contains(asker) ? Find(name) : FindServing(name))?.Key
            ?? new(name)));
    }

    string? NameOf(IPAddress address, IReadOnlyList<string>? from)
    {
        lock (_numbers)
        {
            return _numbers.FirstOrDefault(one => StackHost.AddressOf(one.Value).Equals(address)).Key is { } key
                ? Specs.Networks.FullNameOf(key.Name, from) : null;
        }
    }
}
