using System.Text.Json;
using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME/app-processes: has a child for each instance that the plan assigns to this member, and
/// keeps it until its processes have ended.</summary>
sealed class ProcessSupervisor : BackoffSupervisor, IInspectable
{
    readonly InstanceScope _scope;
    readonly LocalApps _apps;
    readonly LocalApp _app;

    /// <summary>By the id of the instance.</summary>
    readonly SortedDictionary<long, string> _children = [];
    VolumeKeeper? _volume;

    ProcessSupervisor(InstanceScope scope, LocalApps apps, LocalApp app)
    {
        (_scope, _apps, _app) = (scope, apps, app);
        Receive<AppChanged>(changed =>
        {
            foreach (var child in _children.Values)
                Find(child)?.Tell(changed);
            Update();
        });
        Receive<InstanceActor.Ended>(ended =>
        {
            if (_children.Remove(ended.Id, out var child))
                Release(child);
            Update();
        });
        Receive<PeerRequest>(peer =>
        {
            var request = JsonSerializer.Deserialize(peer.Payload.Span, ProcessJson.Default.InstanceRequest)!;
            if (_children.TryGetValue(request.Id, out var name) && Find(name) is { } child)
                child.Forward(new InstanceActor.Asked(request));
            else
                Sender.Tell(new NotRunning());
        });
    }

    public static Props Props(InstanceScope scope, LocalApps apps, DeployedApp app)
        => NodeProps.Of(() => new ProcessSupervisor(scope, apps, apps.Of(app)));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["instances here"] = _children.Count,
        ["asleep"] = _app.Current?.Plan?.IsAsleep,
        ["rollout"] = _app.Current?.Plan?.Rollout?.Step,
        ["waiting requests"] = _app.Waiting,
    };

    protected override void PreStart() => Update();

    protected override void PostStop()
    {
        _app.Volume.Close();
        _app.Stopped.Review(plan: null);
        base.PostStop();
    }

    /// <summary>The copy of a volume that no version uses any more is still a cache, which must be able to shrink.
    /// </summary>
    bool HasEarlierCopy()
        => _scope.Ports.Databases is { HadVolumes: true, Volumes: { } files } && files.Value.HasCopy(_app.Serial);

    void Update()
    {
        var plan = _app.Current?.Plan ?? new();
        _app.Stopped.Review(plan);
        // A command before the first start has a generation of its own.
        Generation?[] all = [plan.Live, plan.Rollout?.Generation, plan.Primary()?.Generation];
        if (_volume is null && _scope.Ports.Databases?.Volumes is not null
            && (all.Any(one => one?.HasVolume == true) || HasEarlierCopy()))
        {
            _volume = new(_scope, _app, _apps.Node);
            Background.Run(_volume.RunAsync);
        }
        if (all.Any(one => one?.HasStack == true))
            Keep(StackActor.Name, () => StackActor.Props(_scope, _app));
        foreach (var instance in _app.Current?.Plan?.Instances.Where(one => one.Member == _scope.Self) ?? [])
        {
            if (_children.TryAdd(instance.Id, $"{instance.Name}-{instance.Id}"))
                Keep(_children[instance.Id], () => InstanceActor.Props(_scope, _apps, _app, instance));
        }
        _app.Changes.Notify();
    }
}
