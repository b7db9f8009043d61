using System.Collections.Immutable;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>What the instances and requests of one process app share on this node. Thread-safe.</summary>
[Secret]
sealed class LocalApp(string name, long serial, AppDirectory directory, ChangeSignal changes, Func<bool> isNodeStopping)
{
    ImmutableArray<LocalInstance> _instances = [];
    int _waiting, _failures;
    uint _turn;
    bool _isWaking;

    public string Name => name;

    public long Serial { get; } = serial;

    /// <summary>Null once the app is removed.</summary>
    public DeployedApp? Current => directory.Find(name) is { } app && app.Serial == Serial ? app : null;

    /// <summary>Is notified when the plan, an instance or the database slot changes.</summary>
    public ChangeSignal Changes { get; } = changes;

    public bool IsNodeStopping => isNodeStopping();

    public DatabaseSlot Database { get; } = new(changes);

    public VolumeSlot Volume { get; } = new(serial, changes);

    public StoppedFiles Stopped { get; } = new();

    /// <summary>Null unless this node runs the app's services.</summary>
    public RunningStack? Stack { get => field is { IsGone: false } stack ? stack : null; set; }

    public ImmutableArray<LocalInstance> Instances => _instances;

    /// <summary>The requests that wait for an instance.</summary>
    public int Waiting => _waiting;

    public int Failures => _failures;

    /// <summary>Whether its services run on when their instance ends.</summary>
    public bool KeepsStack(Bytes32 self) => !IsNodeStopping && StackOrder.HasSuccessor(Current?.Plan, self);

    public void CountFailure() => Interlocked.Increment(ref _failures);

    public void Add(LocalInstance instance) => ImmutableInterlocked.Update(ref _instances, all => all.Add(instance));

    public void Remove(LocalInstance instance)
    {
        ImmutableInterlocked.Update(ref _instances, all => all.Remove(instance));
        instance.Files.Discard();
    }

    /// <summary>The paths whose files are not reported as lost when a sandbox ends.</summary>
    public IReadOnlyList<string> UnreportedPaths()
        => Current?.Manifest.Process is { } process ? [.. process.Scratch ?? [], .. ImageStack.VolumesOf(process)] : [];

    /// <param name="services">Those of its own that a sandbox reaches through a tunnel; null for none.</param>
    public PrivateNames PrivateNames(AppStack? services = null) => new(name, Serial,
        host => services?.Find(host)?.Ports ?? LinkRules.Find(Current, host)?.Ports,
        services is not null || Current?.Links is [_, ..]);

    public uint NextTurn() => Interlocked.Increment(ref _turn);

    public int CountWaiting(int change) => Interlocked.Add(ref _waiting, change);

    /// <returns>False if another request is waking the app.</returns>
    public bool TryBeginWake() => !Interlocked.Exchange(ref _isWaking, true);

    public void EndWake() => Volatile.Write(ref _isWaking, false);
}
