using System.Collections.Immutable;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>One service of a <see cref="RunningStack"/>. Other settings make another one. Thread-safe.</summary>
[Secret]
sealed class LocalService(StackService settings, ServiceSpecs specs)
{
    readonly Lock _lock = new();
    volatile bool _isActive, _isStopping, _isRestartWanted;
    ImmutableHashSet<string> _lookedUp = [];

    public StackService Settings { get; } = settings;

    public string Name => Settings.Name;

    /// <summary>Names its actor and its address.</summary>
    public SandboxKey Key { get; set; } = new(settings.Name);

    /// <summary>The services whose addresses it has asked for, and may have cached.</summary>
    public IReadOnlySet<string> LookedUp => _lookedUp;

    /// <summary>Null until a successor has taken over. Then those that were replaced together.</summary>
    public IReadOnlyList<LocalService>? RetiredWith { get; set; }

    public string Fingerprint { get; } = specs.FingerprintOf(settings);

    public ProcessSpec Spec { get; } = specs.SpecOf(settings);

    /// <summary>Where the app's URL leads; zero for other services.</summary>
    public int WebPort { get; } = specs.Stack.Web is { } web && web.Service == settings.Name ? web.Port : 0;

    public ServiceSupervision Supervision { get; } = new(settings);

    public RecentOutput Output { get; } = new();

    /// <summary>Null while no process runs.</summary>
    public IInstanceLink? Link { get; set; }

    /// <summary>Null unless it is the web service, and its current process has answered for a live version.</summary>
    public WebEndpoint? Endpoint { get => field is { } endpoint && endpoint.Link == Link ? endpoint : null; set; }

    /// <summary>Whether an instance of a live version has handed it over. It then stays within reach of clients while
    /// the next instance starts.</summary>
    public bool WasLive { get; set; }

    /// <summary>A successor with the same settings takes them over.</summary>
    public KeptFiles Files { get; set; } = new();

    public ServiceStatus Status => Supervision.Status with { Usage = Link?.Process.Usage };

    /// <summary>Whether it has a <see cref="ServiceRun"/>, and may therefore have a process.</summary>
    public bool IsActive => _isActive;

    public bool IsStopping => _isStopping;

    public bool IsRestartWanted { get => _isRestartWanted; set => _isRestartWanted = value; }

    public bool RunsAs(LocalService next)
        => !IsStopping && Link is not null && (Fingerprint, WebPort) == (next.Fingerprint, next.WebPort);

    public void NoteLookup(string service) => ImmutableInterlocked.Update(ref _lookedUp, all => all.Add(service));

    public bool TryActivate()
    {
        lock (_lock)
            return !_isStopping && !Interlocked.Exchange(ref _isActive, true);
    }

    public void Deactivate() => _isActive = false;

    public void Stop()
    {
        lock (_lock)
            _isStopping = true;
    }
}
