using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>/user/storage: supervises the actors of holders and backups, and routes operators' requests. Without a
/// holder or a schedule, none of them has a timer or sends anything. They have no journals, so a failed one restarts.
/// </summary>
sealed class StorageSupervisor : ReceiveActor
{
    readonly StorageScope _scope;
    readonly NodeStewardPorts _ports;
    readonly MarketAccess _market;
    readonly VoucherPayer _payer;
    readonly Func<DealRound> _newDeals;
    readonly Queue<(StorageCommand Command, IActorRef Sender)> _changes = new();
    bool _isInUse;

    StorageSupervisor(NodePorts ports, IActorRef net, IActorRef consensus, IActorRef shards, IActorRef os)
    {
        var keys = SealedKeys.Follow(() => ports.Keys.Current, ports.Signatures, ports.RandomBytes.Invoke);
        _scope = new StorageScope(ports, net, consensus, shards, os, ports.HasServices ? os : null, keys,
            new HolderClient(new NetHolderLink(net).SendAsync, ports.Identity.PublicKey, keys,
                ports.Genesis.AccountEpoch, ports.RandomBytes.Invoke),
            Context.ActorOf(CatalogActor.Props(ports, shards), "catalog"));
        _ports = new NodeStewardPorts(Context.System, _scope);
        var (system, log) = (Context.System, Context.GetLogger());
        _market = new MarketAccess(system, _scope, _ports);
        _payer = new VoucherPayer(_ports, keys);
        _newDeals = () => new DealMaker(system, _scope, _ports, _market, _payer, log).RunAsync;
        ports.Apps?.Workers = new WorkerMarket(system, Self, _scope);
        Receive<StorageInUse>(_ => Activate());
        Receive<StorageCommand>(command =>
        {
            if (_isInUse) Run(command);
            else Background.Pipe(() => CatchUpAsync(command), Self, Sender, failure: RefusalOf);
        });
        Receive<CaughtUp>(ready => Run(ready.Command));
        Receive<StorageRefused>(refusal => Sender.Tell(refusal));
        Receive<ChangeEnded>(ended =>
        {
            Sender.Tell(ended.Answer);
            _changes.TryDequeue(out _);
            StartChange();
        });
        Receive<PayForWork>(work => Payments.Forward(work));
        Receive<StripeBlocksNow>(request => Steward.Forward(request));
        Receive<MakeRecoveryPoint>(static make => make.Force, make
            => Background.Pipe(() => Steward.Ask<object>(new LiftFence(), MakeRecoveryPoint.Timeout), Self, Sender,
                success: answer => answer is StorageRefused ? answer : new FenceLifted(make), failure: RefusalOf));
        Receive<FenceLifted>(lifted => Recovery.Forward(lifted.Command));
        Receive<RecoveryCommand>(command => Recovery.Forward(command));
        Receive<StewardRoundEnded>(round => Recovery.Forward(round));
        Receive<BackupRequest>(request => Backups.Forward(request));
        Receive<BackupPlanSeen>(seen => Backups.Forward(seen));
    }

    IActorRef Steward => field ??= Context.ActorOf(StewardActor.Props(_ports, _newDeals), "steward");

    IActorRef Recovery => field ??= Context.ActorOf(RecoveryActor.Props(_scope, Steward), "recovery");

    IActorRef Backups => field ??= Context.ActorOf(BackupActor.Props(_scope), "backups");

    IActorRef Payments => field ??= Context.ActorOf(PaymentActor.Props(_scope, _ports, Stewards, _payer), "payments");

    StewardDirectory Stewards => field ??= new StewardDirectory(_scope, Steward);

    StorageCommands Commands => field ??= new StorageCommands(_scope, _ports, Stewards);

    public static Props Props(NodePorts ports, IActorRef net, IActorRef consensus, IActorRef shards, IActorRef os)
        => NodeProps.Of(() => new StorageSupervisor(ports, net, consensus, shards, os));

    static StorageRefused RefusalOf(Exception failure)
        => new(StorageRefusal.Unavailable, failure.GetBaseException().Message);

    void Activate()
    {
        if (_isInUse)
            return;
        _isInUse = true;
        Context.ActorOf(StripeReadActor.Props(_scope), "reader");
        Context.ActorOf(StewardElectionActor.Props(_scope, Stewards, _ports.Tuning), "election");
        var payments = Payments;
        _scope.Holders.OnRead = read => payments.Tell(read, ActorRefs.NoSender);
    }

    /// <summary>A member that is starting or behind must not report that there are no holders.</summary>
    async Task<CaughtUp> CatchUpAsync(StorageCommand command)
    {
        await _scope.SyncAsync();
        // The catalog answers after it has handled the atoms, and so after any StorageInUse.
        await _scope.Catalog.Ask<ActorIdentity>(new Identify(null), Deadlines.Replica);
        return new CaughtUp(command);
    }

    void Run(StorageCommand command)
    {
        if (!_isInUse && AnswerWithoutHolders(command) is { } answer)
            Sender.Tell(answer);
        else if (command is GetStorageStatus or CheckStorage or GetJoinedMarket or AnnounceKeys)
            Background.Pipe(() => ExecuteAsync(command), Sender, failure: RefusalOf);
        else
        {
            _changes.Enqueue((command, Sender));
            if (_changes.Count == 1)
                StartChange();
        }
    }

    Task<object> ExecuteAsync(StorageCommand command) => command switch
    {
        JoinMarket join => _market.JoinAsync(join),
        GetJoinedMarket => _market.FindAsync(),
        AnnounceKeys => new KeyAnnouncement(_scope, _market).RunAsync(),
        _ => Commands.RunAsync(command),
    };

    static object? AnswerWithoutHolders(StorageCommand command) => command switch
    {
        GetStorageStatus or DropUnknownPieces => new StorageStatusView(),
        GetJoinedMarket => MarketAccess.NotJoined,
        AnnounceKeys => new KeysAnnounced([], IsMarketPending: false),
        CheckStorage => new StorageCheckView(new StorageStatusView(), [], IsTruncated: false),
        _ when LevelStatus.Of(Context.System).Chain < ChainLevel.Stripes => new StorageRefused(StorageRefusal.Conflict,
            $"holders need chain level {ChainLevel.Stripes}; run `quil upgrade finish`"),
        _ => null,
    };

    // One at a time, so that holders that are added together get different names.
    void StartChange()
    {
        if (_changes.TryPeek(out var next))
        {
            Background.Pipe(() => ExecuteAsync(next.Command), Self, next.Sender,
                success: answer => new ChangeEnded(answer), failure: e => new ChangeEnded(RefusalOf(e)));
        }
    }

    sealed record CaughtUp(StorageCommand Command);

    sealed record FenceLifted(MakeRecoveryPoint Command);

    sealed record ChangeEnded(object Answer);
}
