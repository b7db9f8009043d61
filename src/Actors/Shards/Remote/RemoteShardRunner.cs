using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>Runs a shard actor on this machine for the leading machine. Its messages to the region, the network, the
/// chain and the blob manager go to its <see cref="ShardProxy"/> there. It reads blobs directly from the machines'
/// disks.</summary>
sealed class RemoteShardRunner : ReceiveActor, IWithTimers, IWithUnboundedStash, IDisposable
{
    /// <summary>The flow control window, in pages, of the initial atom transfer.</summary>
    const int PagesAhead = 4;

    /// <summary>How long to wait for replies that the shard sent before it stopped. A failed shard sends
    /// none.</summary>
    static readonly TimeSpan LastAnswers = TimeSpan.FromSeconds(1);

    readonly HashSet<ulong> _writes = [];
    readonly SortedSet<AtomKey> _changed = [];
    readonly ShardSettings _settings;
    readonly ShardHost _host;
    readonly ShardRpc _rpc;
    readonly IActorRef _channel;
    readonly ShardPlacement _placement;
    IEnumerator<AtomHistory[]>? _pages;
    bool _hasBegun;
    bool _serves;

    RemoteShardRunner(ShardSettings settings, uint shard, IActorRef line)
    {
        _settings = settings with { Net = Self, Chain = Self };
        (_channel, _rpc) = (line, new ShardRpc(line));
        var self = Self;
        _host = new ShardHost(Context, settings.Leases, new ShardId((int)shard), "shard",
            lease => ShardActor.Props(_settings, shard, lease, self));
        _placement = settings.For(shard).Placement();
        Receive<LeaseNotice>(OnLease);
        Receive<ActorEnded>(_ =>
        {
            // Release the lease now, but keep the channel open until the leader has been notified.
            _host.Ended();
            if (_writes.Count == 0) Self.Tell(new RemoteShardStopped());
            else Timers.StartSingleTimer(nameof(RemoteShardStopped), new RemoteShardStopped(), LastAnswers);
        });
        Receive<LineWord>(word =>
        {
            if (_rpc.Receive(word) is not var (message, ticket))
                return;
            if (message is WriteOps write && ticket != 0)
            {
                _writes.Add(ticket);
                message = write with { Expires = write.Expires + Context.System.Scheduler.HighResMonotonicClock };
            }
            if (message is FrameReached)
                OnServing();
            if (message is MoreAtoms) TellPage();
            else if (message is LevelRaised raised) LevelStatus.Of(Context.System).Raise(raised.Level);
            else if (ShardRpcCodec.IsRequest(message)) ShardRpc.Ask(_host.Actor, message, ticket, Self);
            else _host.Tell(message);
        });
        Receive<LineEnded>(_ => Context.Stop(Self));
        Receive<ReadBlob>(message => Background.Pipe(() => ReadAsync(Self, message), Sender));
        // Later messages from the shard must not overtake its atoms.
        Receive<object>(_ => _pages is not null, _ => Stash.Stash());
        Receive<ShardRpcReply>(answer =>
        {
            _rpc.Answer(answer);
            if (!_writes.Remove(answer.Ticket) || _writes.Count > 0
                || !Timers.IsTimerActive(nameof(RemoteShardStopped)))
                return;
            Timers.Cancel(nameof(RemoteShardStopped));
            Self.Tell(new RemoteShardStopped());
        });
        Receive<AtomsChanged>(OnAtoms);
        Receive<InitialAtomsSent>(_ => _rpc.Send(new AtomsSeen([], PageOf([]), IsWhole: true), Self));
        ReceiveAny(message => _rpc.Send(message, Sender));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public IStash Stash { get; set; } = null!;

    public static Props Props(ShardSettings settings, uint shard, IActorRef line)
        => NodeProps.Of(() => new RemoteShardRunner(settings, shard, line));

    /// <summary>Gives the lease back, after the shard's actor has ended.</summary>
    public void Dispose() => _host.Dispose();

    protected override void PreStart()
    {
        _host.Start();
        _channel.Tell(new LineOwner(Self));
        // A channel that closed during startup notifies no owner, and the lease would never be released.
        Context.WatchWith(_channel, new LineEnded());
    }

    protected override void PostStop() => _channel.Tell(new CloseLine());

    protected override SupervisorStrategy SupervisorStrategy()
        => new OneForOneStrategy(static _ => Directive.Stop);

    void OnLease(LeaseNotice notice)
    {
        if (_host.On(notice) is not { } started)
            return;
        Context.WatchWith(started, new ActorEnded());
        started.Tell(new SubscribeAtoms(Self, WithStatements: true));
        _channel.Tell(new ShardTaken(((LeaseTaken)notice).Lease.Epoch));
    }

    // The leader deletes the LSM files of retired shards only on its own machine.
    void OnServing()
    {
        if (!_serves)
        {
            _settings.Shelves?.RemoveBefore(_placement.First);
            _settings.Indexes.Remove(ShardIndex.Owner, shard => shard < _placement.First);
        }
        _serves = true;
    }

    void TellPage()
    {
        if (_pages is null)
            return;
        if (_pages.MoveNext())
        {
            _rpc.Send(new AtomsSeen([], PageOf(_pages.Current.SelectMany(static atom => atom.Ops)), false), Self);
            return;
        }
        _pages = null;
        Stash.UnstashAll();
    }

    void OnAtoms(AtomsChanged message)
    {
        if (!_hasBegun)
        {
            // The first update has all atoms, possibly millions, so it is sent with backpressure.
            _pages = message.Atoms?.All().Chunk(AtomFeed.FactsMax).GetEnumerator();
            _hasBegun = _pages is not null;
            for (var i = 0; i < PagesAhead; i++)
                TellPage();
            return;
        }
        _changed.UnionWith(message.Facts.Select(static fact => fact.Content.Key));
        _changed.UnionWith(message.Gone);
        if (message.Atoms is not { } atoms)
            return;
        foreach (var keys in _changed.Chunk(AtomFeed.FactsMax))
        {
            var known = keys.Select(atoms.Find).ToArray();
            _rpc.Send(new AtomsSeen([.. keys.Where((_, i) => known[i] is null)],
                PageOf(known.OfType<AtomHistory>().SelectMany(static atom => atom.Ops)), IsWhole: false), Self);
        }
        _changed.Clear();
    }

    static ShardSnapshot PageOf(IEnumerable<Op> ops) => new([], 0, default, OpSequence.Of(ops));

    /// <summary>Has the leader repair a missing or damaged blob from another member, then reads it.</summary>
    async Task<object> ReadAsync(IActorRef self, ReadBlob message)
    {
        try
        {
            await self.Ask<object>(new RepairBlob(message.Hash), Deadlines.Write);
            return await _settings.Blobs.GetAsync(message.Hash) is { } data
                ? new BlobBytes(message.Hash, data)
                : new ShardFailed(ShardFault.Integrity, "no machine has the block");
        }
        catch (Exception e) when (e is BlobStoreException or AskTimeoutException)
        {
            return new ShardFailed(ShardFault.Integrity, e.Message) { IsInDoubt = true };
        }
    }

    sealed record ActorEnded;
}
