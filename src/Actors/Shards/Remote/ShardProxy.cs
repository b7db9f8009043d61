using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>A remote shard lease, which another machine holds for this node.</summary>
/// <param name="Shard">The leased shard.</param>
/// <param name="Epoch">The lease's fencing epoch.</param>
/// <param name="Owner">The machine.</param>
/// <param name="Lost">Cancelled when the channel closes.</param>
sealed record FarLease(ShardId Shard, long Epoch, string Owner, CancellationToken Lost)
    : Lease(Shard, Epoch, Owner, Lost)
{
    /// <summary>The local end of the channel to that machine.</summary>
    public required IActorRef Line { get; init; }
}

/// <summary>The proxy for a shard that runs on another machine. It forwards messages to the shard and executes the
/// shard's requests to the node. It also mirrors the atoms, so that queries and subscribers read them
/// locally.</summary>
sealed class ShardProxy : ReceiveActor, IInspectable
{
    readonly AtomMirror _mirror = new();
    readonly List<SubscribeAtoms> _subscribers = [];
    readonly ShardSettings _settings;
    readonly IActorRef _blobs;
    readonly FarLease _lease;
    readonly ShardRpc _rpc;
    readonly MirrorFlusher? _flusher;
    readonly uint _shard;
    int _pagesTaken;
    bool _isWhole;

    ShardProxy(ShardSettings settings, FarLease lease, IActorRef blobs)
    {
        (_settings, _lease, _blobs, _shard) = (settings, lease, blobs, (uint)lease.Shard.Number);
        _rpc = new ShardRpc(lease.Line);
        var self = Self;
        // A damaged file closes the channel, and the shard then sends all atoms again.
        if (settings.Shelves is { } store)
            _flusher = new MirrorFlusher(store, settings, _shard, _mirror, () => self.Tell(new LineEnded()));
        Receive<MirrorFlushed>(OnFlushed);
        Receive<LineWord>(word =>
        {
            if (_rpc.Receive(word) is var (message, ticket))
                OnHeard(message, ticket);
        });
        Receive<ShardRpcReply>(_rpc.Answer);
        Receive<LineEnded>(_ => Context.Stop(Self));
        Receive<SubscribeAtoms>(message =>
        {
            _subscribers.RemoveAll(known => known.Subscriber.Equals(message.Subscriber));
            _subscribers.Add(message);
            if (_isWhole)
                TellAll(message);
        });
        Receive<GetAtomMap>(_ => Sender.Tell(_isWhole
            ? _mirror.Atoms
            : new ShardFailed(ShardFault.Busy, $"shard {_shard} is moving to {_lease.Owner}")));
        // The shard's write stalls protect only its own disk, not this machine's.
        Receive<WriteOps>(_ => _flusher?.Policy.IsOverrun == true, _ => Sender.Tell(
            new ShardFailed(ShardFault.Busy, $"the leading machine's disk cannot keep up with shard {_shard}")));
        Receive<WriteOps>(write => _rpc.Send(
            write with { Expires = write.Expires - Context.System.Scheduler.HighResMonotonicClock }, Sender));
        ReceiveAny(message =>
        {
            if (ShardRpcCodec.Has(message)) _rpc.Send(message, Sender);
            else Unhandled(message);
        });
    }

    public static Props Props(ShardSettings settings, FarLease lease, IActorRef blobs)
        => NodeProps.Of(() => new ShardProxy(settings, lease, blobs));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["runs on"] = _lease.Owner,
        ["atoms"] = _mirror.Atoms.Count,
        ["questions"] = _rpc.Open,
    };

    protected override void PreStart()
    {
        _lease.Line.Tell(new LineOwner(Self));
        // The other machine does not follow the chain, whose level decides what the shard may write.
        _rpc.Send(new LevelRaised(LevelStatus.Of(Context.System).Subscribe(Self)), Self);
    }

    protected override void PostStop()
    {
        _rpc.End();
        _flusher?.Close();
    }

    // A protocol error closes the channel, which stops this actor.
    protected override void PreRestart(Exception reason, object message)
    {
        _lease.Line.Tell(new CloseLine());
        base.PreRestart(reason, message);
    }

    void OnHeard(object message, ulong ticket)
    {
        switch (message)
        {
            case AtomsSeen seen:
                OnSeen(seen);
                break;
            case RemoteShardStopped:
                Context.Stop(Self);
                break;
            case SendRequest:
                ShardRpc.Ask(_settings.Net, message, ticket, Self);
                break;
            case SubmitRequest when _settings.Chain is { } chain:
                ShardRpc.Ask(chain, message, ticket, Self);
                break;
            case FindMissing or FetchBlobs or PushBlobs:
                ShardRpc.Ask(_blobs, message, ticket, Self);
                break;
            case RepairBlob mend:
                // Reading the blob repairs it on the machines' disks.
                Background.Pipe(() => _blobs.Ask<object>(new ReadBlob(mend.Hash), Deadlines.Write), Self,
                    success: answer => new ShardRpcReply(ticket, new BlobsFetched(answer is BlobBytes)),
                    failure: _ => new ShardRpcReply(ticket, null));
                break;
            default:
                Context.Parent.Tell(message);
                break;
        }
    }

    void OnSeen(AtomsSeen seen)
    {
        var before = _mirror.Atoms;
        var changed = _mirror.Take(seen.Gone, seen.Atoms.Ops);
        _flusher?.OnChanged(seen.Atoms.Ops.Length + (long)seen.Gone.Count * AtomKey.Length, Self);
        if (_isWhole)
        {
            // A purged atom that was alive is reported one last time, as not alive.
            foreach (var to in _subscribers)
            {
                Tell(to.Subscriber, seen.Gone.Select(key => Fact(before.Find(key), to) is { Alive: true } fact
                        ? fact with { Alive = false, Register = null }
                        : null)
                    .Concat(changed.Select(key => Fact(_mirror.Atoms.Find(key), to))));
            }
        }
        else if (seen.IsWhole)
        {
            _isWhole = true;
            foreach (var subscriber in _subscribers)
                TellAll(subscriber);
        }
        else
        {
            _pagesTaken++;
            AskForMore();
        }
    }

    void OnFlushed(MirrorFlushed done)
    {
        _flusher!.OnFlushed(done, Self);
        if (done.Fault is { } fault)
            ShardLog.FlushFailed(Context, new ShardName(_settings.App, _shard), fault);
        AskForMore();
        // Subscribers must drop the old map to release its memory and files.
        foreach (var subscriber in _isWhole ? _subscribers : [])
            Tell(subscriber.Subscriber, []);
    }

    void AskForMore()
    {
        for (; _pagesTaken > 0 && _flusher?.Policy.IsFull != true; _pagesTaken--)
            _rpc.Send(new MoreAtoms(), Self);
    }

    void TellAll(SubscribeAtoms to)
    {
        AtomFeed.TellAll(to, _shard, _mirror.Atoms, _settings.Rules);
        Context.Parent.Tell(new InitialAtomsSent(_shard, to.Subscriber));
    }

    void Tell(IActorRef subscriber, IEnumerable<AtomFact?> facts)
    {
        var pages = facts.OfType<AtomFact>().Chunk(AtomFeed.FactsMax).ToList();
        foreach (var page in pages.SkipLast(1))
            subscriber.Tell(new AtomsChanged(_shard, page, null));
        subscriber.Tell(new AtomsChanged(_shard, pages.LastOrDefault() ?? [], _mirror.Atoms));
    }

    AtomFact? Fact(AtomHistory? atom, SubscribeAtoms to)
        => to.WithStatements || atom is not { IsStatement: true } ? AtomFact.Of(_shard, atom, _settings.Rules) : null;
}
