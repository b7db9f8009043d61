using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>/user/host: follows the host's assignment, and has a child for each member and each app in it. It makes one
/// linearizable read at a time, so it never goes back to an earlier state. While no member answers, it runs what it
/// knows.</summary>
sealed class HostSupervisor : BackoffSupervisor, IInspectable
{
    static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1), RefreshInterval = TimeSpan.FromMinutes(1);

    /// <summary>By then the processes of an app that has left have ended, and the copy of its volume is saved.
    /// </summary>
    static readonly TimeSpan LeavingTime = TimeSpan.FromSeconds(30);

    readonly HostRuntime _host;
    readonly AppDirectory _directory;
    readonly AssignmentReader _reader;

    /// <summary>The last revision of each app with a child, by serial.</summary>
    readonly SortedDictionary<long, DeployedApp> _apps = [];
    MemberLink[] _links = [];
    long _revision, _wanted;
    bool _isReading, _wantsAll, _isRemoved;

    HostSupervisor(HostRuntime host)
    {
        (_host, _directory, _reader) = (host, host.Ports.Directory, new(host));
        Receive<Hint>(hint =>
        {
            (_wanted, _wantsAll) = (Math.Max(_wanted, hint.Revision ?? 0), _wantsAll || hint.Revision is null);
            Read();
        });
        Receive<AssignmentRead>(OnRead);
        Receive<Status.Failure>(failure => OnFailed(failure.Cause));
        Receive<Left>(left => Forget(left.Serial));
        Receive<WasRemoved>(removed => OnRemoved(removed.Reason));
        Receive<ToAppChild>(to =>
        {
            if (_apps.GetValueOrDefault(to.Serial) is { } app && Find(NameOf(app)) is { } child)
                child.Forward(to.Message);
            else
                Sender.Tell(new NotRunning());
        });
    }

    public static Props Props(HostRuntime host) => NodeProps.Of(() => new HostSupervisor(host));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["apps"] = _directory.Count,
        ["revision"] = _revision,
        ["problem"] = _host.Status.Problem,
    };

    protected override void PreStart()
    {
        KeepLinks();
        foreach (var app in _directory.All())
            Update(app);
        Timers.StartPeriodicTimer(nameof(RefreshInterval), new Hint(Revision: null), RefreshInterval);
    }

    static string NameOf(DeployedApp app) => $"{app.Name}-{app.Serial}";

    static string NameOf(MemberLink link) => $"_{link.Key}";

    /// <summary>Any thread may ask.</summary>
    bool IsInUse(long serial) => _host.Apps.Find(serial) is not null;

    void Read()
    {
        if (_isReading || _isRemoved || !(_wantsAll || _wanted > _revision))
            return;
        var (after, inUse) = (_wantsAll ? 0 : _revision, _apps.Keys.ToArray());
        (_isReading, _wantsAll, _wanted) = (true, false, 0);
        Background.Pipe(() => _reader.ReadAsync(after, inUse), Self);
    }

    void OnFailed(Exception fault)
    {
        _isReading = false;
        if (fault is Refusal { Code: HostedCalls.Removed })
            OnRemoved(fault.Message);
        else if (fault is not Refusal { Code: Refusal.Unavailable } && fault.Message != _host.ReadProblem)
            Context.GetLogger().Warning("the assignment cannot be read: {0}", fault.Message);
        _host.ReadProblem = fault.Message;
        Timers.StartSingleTimer(nameof(RetryDelay), new Hint(Revision: null), RetryDelay);
    }

    void OnRead(AssignmentRead read)
    {
        (_isReading, _host.ReadProblem) = (false, null);
        if (_isRemoved)
            return;
        var assignment = read.Assignment;
        if (assignment.Apps.Revision < _revision && !StartOver(read))
            return;
        (_revision, _host.Ports.Disks) = (assignment.Apps.Revision, assignment.Disks);
        KeepLinks();
        foreach (var app in _directory.All().ExceptBy(assignment.Apps.Names!, static app => app.Name))
            Leave(app);
        foreach (var app in assignment.Apps.Changed)
            Update(app);
        (_host.Scope.Assignment, _directory.IsComplete) = (assignment, true);
        Keep(SupportReporter.Name, () => SupportReporter.Props(_host.Scope));
        if (assignment.Dispensable is { Count: > 0 } serials)
            Background.Run(() => _reader.DeleteCopiesAsync(one => serials.Contains(one) && !IsInUse(one)));
        Read();
    }

    /// <summary>The table is behind the host only if all members were restored from a backup. They may then give the
    /// numbers of its instances to others.</summary>
    /// <returns>Whether this read has all apps.</returns>
    bool StartOver(AssignmentRead read)
    {
        Context.GetLogger().Warning("the members have returned to an earlier state, so all apps start again");
        foreach (var app in _directory.All())
            _directory.Remove(app.Name);
        foreach (var serial in _apps.Keys.ToArray())
            Forget(serial);
        (_revision, _wantsAll) = (0, _wantsAll || !read.IsWhole);
        if (!read.IsWhole)
            Read();
        return read.IsWhole;
    }

    void Update(DeployedApp app)
    {
        if (_directory.Find(app.Name) is { } earlier && earlier.Serial != app.Serial)
            Leave(earlier);
        _directory.Set(_apps[app.Serial] = app);
        Timers.Cancel(new Left(app.Serial));
        Find(NameOf(app))?.Tell(new AppChanged(app));
        Keep(NameOf(app), () => ProcessSupervisor.Props(_host.Scope, _host.Apps, app));
        Keep(HostLogSender.Name, () => HostLogSender.Props(_host));
    }

    /// <summary>Its instances find that they are no longer planned, and stop as they do in a deploy.</summary>
    void Leave(DeployedApp app)
    {
        _directory.Remove(app.Name);
        Find(NameOf(app))?.Tell(new AppChanged(app));
        Timers.StartSingleTimer(new Left(app.Serial), new Left(app.Serial), LeavingTime);
    }

    void Forget(long serial)
    {
        Timers.Cancel(new Left(serial));
        if (!_apps.Remove(serial, out var app))
            return;
        Release(NameOf(app));
        _host.Apps.Forget(serial);
        _host.Scope.Logs.Remove(serial);
        if (_apps.Count == 0)
            Release(HostLogSender.Name);
    }

    void KeepLinks()
    {
        MemberLink[] wanted = _isRemoved ? [] : [.. _host.Members.All];
        foreach (var link in _links.Except(wanted))
            Release(NameOf(link));
        foreach (var link in _links = wanted)
            Keep(NameOf(link), () => MemberLinkActor.Props(_host, link));
    }

    void OnRemoved(string reason)
    {
        if (_isRemoved)
            return;
        _isRemoved = true;
        KeepLinks();
        Release(SupportReporter.Name);
        Background.Run(() => _host.LeaveAsync(reason));
    }

    /// <inheritdoc cref="IMemberRequests.OnHint"/>
    public sealed record Hint(long? Revision) : IDeadLetterSuppression;

    /// <summary>A majority of the members has confirmed it.</summary>
    public sealed record WasRemoved(string Reason) : IDeadLetterSuppression;

    sealed record Left(long Serial);
}
