using Akka.Actor;
using Akka.Event;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Runs a shard actor under a lease: acquires the lease, starts the actor with its epoch, and stops the actor
/// when the lease is lost. The parent actor passes on each <see cref="LeaseNotice"/>, watches the child, and calls
/// <see cref="Ended"/> and <see cref="Start"/> to restart it.</summary>
/// <remarks>Messages are buffered until the first lease. Those sent between a stop and a restart are lost.</remarks>
sealed class ShardHost : IDisposable
{
    /// <summary>Messages kept before the first lease; more are dead letters.</summary>
    public const int WaitingMax = 4096;

    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    readonly IActorContext _context;
    readonly IActorRef _parent;
    readonly BackgroundWork _node;
    readonly IShardPlacement _placement;
    readonly ShardId _shard;
    readonly string _name;
    readonly Func<Lease, Props> _actor;
    readonly Queue<(object Message, IActorRef? Sender)> _waiting = new();
    readonly CancellationTokenSource _closed = new();
    Lease? _lease;
    // A lease that the parent has not seen yet. It must be released if the parent stops first.
    Lease? _granted;

    /// <param name="context">The parent's context.</param>
    /// <param name="placement">Grants the leases.</param>
    /// <param name="shard">The shard to run.</param>
    /// <param name="name">The child's actor name.</param>
    /// <param name="actor">Makes the actor; its writes must carry the lease's shard and epoch.</param>
    public ShardHost(
        IActorContext context, IShardPlacement placement, ShardId shard, string name, Func<Lease, Props> actor)
    {
        (_context, _placement, _shard, _name, _actor) = (context, placement, shard, name, actor);
        (_parent, _node) = (context.Self, Background.OfNode(context.System));
    }

    /// <summary>The running actor, or the last one; nobody before the first lease.</summary>
    public IActorRef Actor { get; private set; } = ActorRefs.Nobody;

    /// <summary>Asks for the lease. The parent will get a <see cref="LeaseTaken"/>.</summary>
    public void Start() => Background.Pipe(() => AcquireAsync(), _parent, success: lease => new LeaseTaken(lease),
        failure: error => new LeaseMissed(_shard, error));

    /// <returns>The actor, when it was started by this notice: watch it.</returns>
    public IActorRef? On(LeaseNotice notice)
    {
        switch (notice)
        {
            case LeaseTaken { Lease: var lease }:
                return Run(lease);
            case LeaseLost lost when ReferenceEquals(lost.Lease, _lease):
                _context.GetLogger().Warning("{0}: lost the lease of epoch {1}", _name, lost.Lease.Epoch);
                _context.Stop(Actor);
                return null;
            case LeaseMissed missed:
                _context.GetLogger().Warning("{0}: cannot acquire the lease: {1}", _name, missed.Error.Message);
                _context.System.Scheduler.ScheduleTellOnce(RetryAfter, _parent, new LeaseWanted(_shard), _parent);
                return null;
            case LeaseWanted:
                Start();
                return null;
            default:
                return null;
        }
    }

    /// <summary>The actor has stopped: its lease is given back.</summary>
    /// <returns>Whether it stopped by itself; false when it lost the lease.</returns>
    public bool Ended()
    {
        if (_lease is not { } lease)
            return true;
        _lease = null;
        if (lease.Lost.IsCancellationRequested)
            return false;
        _node.Run(() => _placement.Release(lease).AsTask());
        return true;
    }

    /// <summary>The parent has stopped: no lease is held or waited for any more.</summary>
    public void Dispose()
    {
        _closed.Cancel();
        ReleaseGranted();
        _closed.Dispose();
        Ended();
    }

    /// <summary>Sends a message to the actor, or buffers it until the first start.</summary>
    public void Tell(object message, IActorRef? sender)
    {
        if (!Actor.IsNobody())
            Actor.Tell(message, sender);
        else if (_waiting.Count < WaitingMax)
            _waiting.Enqueue((message, sender));
        else
            _context.System.DeadLetters.Tell(message, sender);
    }

    /// <summary>The same with the parent as sender.</summary>
    public void Tell(object message) => Tell(message, _parent);

    async Task<Lease> AcquireAsync()
    {
        var lease = await _placement.Acquire(_shard, _closed.Token);
        Interlocked.Exchange(ref _granted, lease);
        if (_closed.IsCancellationRequested)
            ReleaseGranted();
        return lease;
    }

    void ReleaseGranted()
    {
        if (Interlocked.Exchange(ref _granted, null) is { } lease)
            _node.Run(() => _placement.Release(lease).AsTask());
    }

    IActorRef Run(Lease lease)
    {
        _lease = lease;
        Interlocked.Exchange(ref _granted, null);
        Actor = _context.ActorOf(_actor(lease), _name);
        lease.Lost.Register(() => _parent.Tell(new LeaseLost(lease), ActorRefs.NoSender));
        lease.Moving.Register(() => _parent.Tell(new LeaseMoves(lease), ActorRefs.NoSender));
        while (_waiting.TryDequeue(out var kept))
            Actor.Tell(kept.Message, kept.Sender);
        return Actor;
    }
}

/// <summary>To the parent of a shard's actor: hand it to the <see cref="ShardHost"/>.</summary>
abstract record LeaseNotice(ShardId Shard);

/// <summary>The shard may run here.</summary>
sealed record LeaseTaken(Lease Lease) : LeaseNotice(Lease.Shard);

/// <summary>The lease is lost, so the shard must stop.</summary>
sealed record LeaseLost(Lease Lease) : LeaseNotice(Lease.Shard);

/// <summary>The shard should move to another machine. The parent stops it gracefully.</summary>
sealed record LeaseMoves(Lease Lease) : LeaseNotice(Lease.Shard);

/// <summary>The store of the leases failed.</summary>
sealed record LeaseMissed(ShardId Shard, Exception Error) : LeaseNotice(Shard);

/// <summary>Retries acquiring the lease.</summary>
sealed record LeaseWanted(ShardId Shard) : LeaseNotice(Shard);
