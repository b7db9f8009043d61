using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>Starts the actors of a host, and holds what they share with each other and with its process. It outlives
/// their restarts. Thread-safe.</summary>
[Secret]
sealed class HostRuntime
{
    static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    /// <summary>Time for the members to learn the new plan, since a request whose connection breaks is lost, and for
    /// the last lines to be sent.</summary>
    static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(500);

    readonly ActorSystem _system;
    readonly ProcessShutdown _shutdown;
    readonly TaskCompletionSource<string> _removed = new();
    volatile string? _removal;

    HostRuntime(ActorSystem system, HostRuntimeSettings settings)
    {
        (_system, Settings, Members) = (system, settings, new(system, settings));
        var content = new RemoteContent(Members);
        Ports = new(content)
        {
            Processes = new(() => settings.Processes(content)),
            Databases = settings.Databases,
            Meter = settings.Meter,
        };
        Scope = new(Ports, Members)
        {
            System = system,
            Os = system.ActorOf(RemoteTable.Props(Members), "table"),
            Self = settings.Self,
            RandomBytes = settings.RandomBytes,
        };
        Apps = new(system, Ports, Members);
        _shutdown = new(system, Apps, Members);
        Router = new ProcessRouter(system, new(Scope.Os), Apps, Members);
        Requests = new MemberRequests(this, new(system, Ports, settings.Self, Apps));
        if (settings.Meter is not { } meter)
            return;
        ProcessMetrics.Register(meter, Apps);
        DatabaseMetrics.Register(meter, settings.Databases);
    }

    public HostRuntimeSettings Settings { get; }

    public InstancePorts Ports { get; }

    /// <summary>It finds only this host's instances.</summary>
    public IProcessRouter Router { get; }

    public MemberLinks Members { get; }

    public HostScope Scope { get; }

    public LocalApps Apps { get; }

    public IMemberRequests Requests { get; }

    /// <summary>/user/host.</summary>
    public IActorRef Supervisor { get; private set; } = ActorRefs.Nobody;

    /// <summary>Why the last read of the assignment has failed; null if it has not.</summary>
    public string? ReadProblem { get; set; }

    /// <summary>The newest; null until one has been read.</summary>
    public HostAssignment? Assignment => Scope.Assignment;

    /// <summary>Ends with the reason once the host was told of its removal, and its apps have stopped.</summary>
    public Task<string> Removed => _removed.Task;

    public bool IsRemoved => _removal is not null;

    public HostStatus Status => new(Settings.Name, Assignment?.Pool,
        [.. Members.All.Select(static one
            => new MemberLinkStatus(one.Contact.Name, one.Session?.Client.IsResponsive == true, one.Ended?.Message))],
        // The instances of a removed host cannot report their end, so their actors stay.
        Apps.Instances.Count(one => !IsRemoved || one.Link is not null),
        _removal ?? (Members.HasMajority ? ReadProblem : Disconnection));

    string Disconnection => Members.All.FirstOrDefault(static one => one.Ended?.Code == Refusal.Denied) is { } link
        ? $"{link.Contact.Name} refuses this host: {link.Ended?.Message}"
        : "this host reaches no member; check the members and their peer ports, or run `quil host join` again if "
            + "they were restored or replaced meanwhile";

    public static HostRuntime Start(ActorSystem system, HostRuntimeSettings settings)
    {
        var host = new HostRuntime(system, settings);
        host.Supervisor = system.ActorOf(HostSupervisor.Props(host), "host");
        return host;
    }

    /// <summary>Adds a line to the app's log.</summary>
    public void Log(DeployedApp app, string text) => Scope.Log(app, text);

    /// <inheritdoc cref="OpenAsync(HostStream, CancellationToken)"/>
    public Task<Stream> OpenAwsAsync(CancellationToken cancel) => OpenAsync(HostStream.Aws, cancel);

    /// <summary>Opens a stream to a member, for one connection of an app.</summary>
    /// <exception cref="IOException">No member answers.</exception>
    public async Task<Stream> OpenAsync(HostStream kind, CancellationToken cancel)
    {
        try
        {
            return await Members.TryEachAsync(prefersLeader: true, session => OpenAsync(session, kind, cancel));
        }
        catch (Refusal unavailable)
        {
            throw new IOException(unavailable.Message, unavailable);
        }
    }

    /// <summary>Stops the instances as a deploy does, and gives them to the other hosts of the pool. Giving up is as
    /// safe as a crash.</summary>
    /// <returns>The apps whose last commits may not be replicated.</returns>
    public async Task<string[]> StopAsync(TimeSpan limit)
    {
        var (handover, deadline) = (new InstanceHandover(Apps), _system.Scheduler.MonotonicClock + limit);
        var checking = LastCopyCheck.RunAsync(Scope);
        var stopping = _shutdown.RunAsync(limit);
        while (!handover.Advance(isWanted: true) && _removal is null && Members.HasMajority)
        {
            if (_system.Scheduler.MonotonicClock >= deadline)
            {
                _system.Log.Warning("the handover did not finish; the apps move once the members miss this host");
                break;
            }
            await _system.Delay(Poll);
        }
        await checking;
        var unreplicated = await stopping;
        if (handover.Apps.Any())
            await _system.Delay(Linger);
        return unreplicated;
    }

    /// <summary>Stops all apps for good. Their copies stay, since no member has said to delete them.</summary>
    public async Task LeaveAsync(string reason)
    {
        _removal = reason;
        _system.Log.Warning("{0}; its apps are stopping", reason);
        await _shutdown.RunAsync(ProcessShutdown.Limit);
        _system.Log.Warning("this host runs no apps any more; stop it, or join it with a new token");
        _removed.TrySetResult(reason);
    }

    static async Task<Stream> OpenAsync(MemberSession session, HostStream kind, CancellationToken cancel)
    {
        try
        {
            return await session.Connection.OpenAsync(kind, cancel);
        }
        catch (IOException failure)
        {
            throw new Refusal(Refusal.Unavailable, failure.Message);
        }
    }
}
