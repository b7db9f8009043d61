using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>/user/shards/blobs, the blob manager: stores, replicates and repairs encrypted blocks, with one task per
/// request. Unavailable blocks are listed and retried in the background, so that they block nothing else.</summary>
sealed class BlobManager : ReceiveActor, IWithTimers
{
    /// <summary>Requests under way at once; more are refused as Busy.</summary>
    public const int RequestsMax = 128;

    /// <summary>How long the node counts as degraded after its disk refused a blob.</summary>
    public static readonly TimeSpan DiskFullFor = TimeSpan.FromMinutes(1);

    /// <summary>More blocks than this are located without being read.</summary>
    const int VerifiedMax = 16;

    /// <summary>Ticks after which shards that restarted hear of unheld blocks again.</summary>
    const int RepeatTicks = 5;

    const int QueuedReadsMax = 512;

    /// <summary>A long copy reports back this often, so that whoever asked for it does not time out.</summary>
    static readonly TimeSpan FetchBudget = TimeSpan.FromSeconds(5);

    readonly ShardSettings _settings;
    readonly HgClient _client;
    readonly BlobTransfers _transfers;
    readonly LocalBlobs _local;
    readonly BlobFetcher _fetcher;
    readonly StripedBlobs _striped;
    readonly BlobAdmission _admission;
    readonly Queue<(ReadBlob Read, IActorRef Sender, TimeSpan Expires)> _reads = new();
    readonly BlobRepairs _repairs;
    readonly IActorRef _region = Context.Parent;
    readonly IActorRef _self = Context.Self;
    IReadOnlyList<Bytes32> _members = [], _guests = [], _sources = [];

    /// <summary>Those whose silence leaves it open whether a block is lost.</summary>
    volatile Bytes32[] _keepers = [];
    Bytes32[] _unheld = [], _noted = [], _notedUnheld = [];
    ScrubProgress _scrub;
    bool _hasInventory, _isRetrying;
    long _ticks;
    int _open, _openReads;

    public BlobManager(ShardSettings settings)
    {
        _settings = settings;
        _repairs = new BlobRepairs(Context.GetLogger(), settings.DiskFaults);
        _client = new HgClient(settings.Net, settings.RequestDeadline);
        _transfers = new BlobTransfers(_client, Context.System, Self);
        _local = new LocalBlobs(settings, _region, Self);
        _fetcher = new BlobFetcher(_client, _local, Context.System.Scheduler, Context.System.EventStream);
        _striped = new StripedBlobs(settings, Context.System);
        _admission = new BlobAdmission(settings, Context.System);
        OnMembers(settings.CurrentMembers);
        Receive<SetMembers>(OnMembers);
        Receive<StoreBlob>(store => Start(() => CanStage(store) ? StageAsync(store) : StoreAsync(store, _members)));
        Receive<ReadBlob>(OnRead);
        Receive<SetStripeReader>(message =>
        {
            _settings.StripeReader = message.Reader;
            _region.Tell(SweepSoon.Instance);
        });
        Receive<ProbeStriped>(probe => Background.Pipe(() => _striped.AskAsync(probe), Sender));
        Receive<StripedBlobsFreed>(_ => _admission.OnFreed());
        Receive<GetDiskSpace>(_ => Start(async () => await _settings.Blobs.SpaceAsync()));
        Receive<FindMissing>(message
            => Start(async () => new BlobsMissing(await _local.FindMissingAsync(NotListed(message.Hashes)))));
        Receive<FetchBlobs>(message => Start(() => FetchAllAsync(message, _sources)));
        Receive<PushBlobs>(message => Start(() => PushAllAsync(message)));
        Receive<LocateBlobs>(message => Start(() => LocateAsync(message.Hashes, _members)));
        Receive<RemoteRequest>(message => Start(() => AnswerAsync(message), Unavailable));
        Repairing();
        Receive<Finished>(_ => _open--);
        Receive<ReadFinished>(_ =>
        {
            _openReads--;
            StartReads();
        });
        Receive<TransferEnded>(ended =>
        {
            if (ended.IsStored)
                _settings.Outbox.OnRoom(ended.Member);
            _transfers.OnEnded(ended);
        });
        Receive<DiskRefused>(refused =>
        {
            Context.System.EventStream.Publish(new SubjectDegraded("blobs", refused.Reason));
            Timers.StartSingleTimer(nameof(DiskRefused), DiskFullExpired.Instance, DiskFullFor);
        });
        Receive<DiskFullExpired>(_ => Context.System.EventStream.Publish(new SubjectRestored("blobs")));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(ShardSettings settings) => NodeProps.Of(() => new BlobManager(settings));

    static object Busy => new ShardFailed(ShardFault.Busy, $"{RequestsMax} blob requests are already in progress");

    static object Unavailable
        => new SendResponse(new HgRefused(HgRefusal.Unavailable, "busy").Encode());

    static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    MissingBlocks Missing => _repairs.Missing;

    protected override void PreStart()
    {
        Context.ActorOf(BlobInventory.Props(_settings, _region, _local), "inventory");
        if (_settings.Scrub.IsEnabled)
            Context.ActorOf(BlobScrubber.Props(_settings, _region), "scrub");
    }

    void OnMembers(SetMembers known)
    {
        (_members, _sources) = (known.PublicKeys, Others([.. known.PublicKeys, .. known.Guests, .. known.Former]));
        _guests = Others(known.Guests);
        SetSources();
    }

    // The chain keeps a replaced key as an evicted member, but it will never answer again.
    void SetSources()
    {
        Bytes32[] guests = [.. _guests.Except(_settings.ReplacedKeys())];
        Missing.SetSources(Others(_members), guests);
        _keepers = [.. Others([.. _members, .. guests])];
    }

    void Repairing()
    {
        Receive<CheckBlobs>(message => Start(() => CheckAsync(message.Hashes, _sources)));
        Receive<RepairReport>(report =>
        {
            Take(report);
            if (!Sender.Equals(Self))
                Sender.Tell(_repairs.ResultOf(report));
        });
        Receive<BlobsSuspected>(message =>
        {
            foreach (var hash in NotListed(message.Hashes))
                Missing.Add(hash, isReferenced: true, Now);
            PlanTick();
        });
        Receive<UnheldRead>(read =>
        {
            foreach (var hash in _notedUnheld = read.Hashes)
                Missing.AddUnheld(hash);
            TellUnheld();
            PlanTick();
        });
        Receive<Tick>(_ => OnTick());
        Receive<Retried>(done =>
        {
            var before = Missing.Count;
            _isRetrying = false;
            Take(done.Report);
            if (Missing.Count < before)
                Retry();
        });
        Receive<InventoryTaken>(_ => _hasInventory = true);
        Receive<ScrubProgress>(progress => _scrub = progress);
        Receive<GetBlockHealth>(_ => Sender.Tell(new BlockHealth(Missing.Count - Missing.Lost, Missing.Lost,
            _repairs.Repaired, _scrub, _settings.Unswept.Age(Clock.Steady(Context.System)))));
        Receive<CountMissingBlocks>(message =>
        {
            Context.Child("inventory").Tell(new CompleteInventory());
            var lost = message.Among is { } nodes ? Missing.DeniedBy(Others(nodes)) : Missing.Lost;
            if (_hasInventory) Sender.Tell(new MissingBlockCount(Missing.Count - lost, lost));
            else Sender.Tell(new ShardFailed(ShardFault.Busy, "the stored blocks are still being counted"));
        });
    }

    void Take(RepairReport report)
    {
        SetSources();
        var (lost, unheld) = (Missing.Lost, Missing.Unheld.Count);
        _repairs.Take(report, Now);
        if (Missing.Lost > lost || Missing.Unheld.Count > unheld)
            Context.System.EventStream.Publish(new BlocksLost());
        if (report.Searches.FirstOrDefault(static one => one.Fault is not null)?.Fault is { } fault)
            TellOfDisk(fault);
        if (!Missing.Unheld.SequenceEqual(_unheld))
            TellUnheld();
        PlanTick();
    }

    void PlanTick()
    {
        if (Missing.Count > 0 && !Timers.IsTimerActive(nameof(Tick)))
            Timers.StartPeriodicTimer(nameof(Tick), new Tick(), MissingBlocks.Pauses.First);
    }

    void OnTick()
    {
        if (++_ticks % RepeatTicks == 0 && _unheld.Length > 0)
            TellUnheld();
        Bytes32[] listed = [.. Missing.Hashes.Take(BlobInventory.NotedMax)];
        if (listed.Length == 0 || !listed.SequenceEqual(_noted))
            Background.Run(() => HashNotes.KeepAsync(_settings.Blobs, BlobInventory.MissingNote, _noted = listed));
        if (!_unheld.SequenceEqual(_notedUnheld))
            Background.Run(()
                => HashNotes.KeepAsync(_settings.Blobs, BlobInventory.UnheldNote, _notedUnheld = _unheld));
        if (listed.Length == 0)
            Timers.Cancel(nameof(Tick));
        Retry();
    }

    void TellUnheld() => _region.Tell(new BlobsUnheld(_unheld = [.. Missing.Unheld]));

    void Retry()
    {
        if (_isRetrying || Missing.TakeDue(Now, BatchPage.FetchedBlobsMax) is not [_, ..] due)
            return;
        _isRetrying = true;
        Background.Pipe(() => CheckAsync(due, _sources), Self, success: report => new Retried(report),
            failure: _ => new Retried(new RepairReport([])));
    }

    // Both read the list of missing blocks, so a task calls them before it first waits.
    Bytes32[] NotListed(IEnumerable<Bytes32> hashes) => [.. hashes.Distinct().Where(hash => !Missing.Contains(hash))];

    HashSet<Bytes32> Listed(IEnumerable<Bytes32> hashes) => [.. hashes.Where(Missing.Contains)];

    // Reads that may wait for holders have a limit of their own, so that they cannot hold up writes.
    void OnRead(ReadBlob read)
    {
        if (!_striped.IsInUse) Start(() => ReadAsync(read, _sources));
        else if (_reads.Count < QueuedReadsMax) _reads.Enqueue((read, Sender, Now + Deadlines.Sync));
        else Sender.Tell(Busy);
        StartReads();
    }

    void StartReads()
    {
        while (_openReads < RequestsMax && _reads.TryDequeue(out var next))
        {
            if (next.Expires <= Now)
            {
                next.Sender.Tell(Busy);
                continue;
            }
            _openReads++;
            Background.Pipe(() => Run(() => ReadAsync(next.Read, _sources), next.Sender), Self,
                success: () => new ReadFinished(), failure: _ => new ReadFinished());
        }
    }

    void Start<T>(Func<Task<T>> work, object? whenBusy = null)
        where T : notnull
    {
        if (_open >= RequestsMax)
        {
            Sender.Tell(whenBusy ?? Busy, Self);
            return;
        }
        _open++;
        Background.Pipe(() => Run(work, Sender), Self, success: () => new Finished());
    }

    async Task Run<T>(Func<Task<T>> work, IActorRef sender)
        where T : notnull
    {
        try
        {
            var result = await work();
            if (result is RepairReport) _self.Tell(result, sender);
            else sender.Tell(result, _self);
        }
        catch (BlobStoreException e)
        {
            TellOfDisk(e);
            sender.Tell(e.Fault == BlobFault.DiskFull ? _admission.OnFull(e.Message)
                : new ShardFailed(ShardFault.Integrity, e.Message) { IsInDoubt = e.Fault == BlobFault.Io }, _self);
        }
    }

    bool CanStage(StoreBlob message) => message is { MayStage: true, Data.Length: <= SmallBlob.BytesMax }
        && _settings.Blobs.CanStage && _settings.Outbox.MaySendTo(_members);

    async Task<IStoreReply> StageAsync(StoreBlob message)
    {
        var blob = new SmallBlob(message.Hash, message.Data);
        await _settings.Blobs.StageAsync([blob]);
        _settings.Fresh.Add(blob.Hash, blob.Data);
        _settings.Outbox.Add(blob);
        return new BlobKept(blob.Hash);
    }

    async Task<IStoreReply> StoreAsync(StoreBlob message, IReadOnlyList<Bytes32> members)
    {
        var request = new PutBlob(message.Hash, message.Data) { ChunkRoot = message.Tree?.Root };
        if (MustWait(request))
            return ShardFailed.AwaitsRoom;
        var demand = new BlobDemand();
        var others = Others(members);
        // The local copy counts only if this node is an active member.
        var needed = Majority(members.Count) - (members.Count - others.Count);
        var copies = new Quorum(Math.Min(needed, others.Count), [.. others.Select(member
            => _transfers.Begin(member, request, _settings.WriteDeadline, demand, message.Lent))]);
        var isKept = false;
        try
        {
            await _settings.Blobs.PutOwnAsync(message.Hash, message.Data);
            _settings.Fresh.Add(message.Hash, message.Data, message.Tree);
            isKept = await copies.Reached;
        }
        finally
        {
            // A replica that still lacks the blob receives it with the batch that references it.
            demand.Meet();
        }
        if (!isKept)
        {
            return demand.LacksRoom ? _admission.OnReplicasFull()
                : new ShardFailed(ShardFault.NoQuorum, "no majority of the replicas stored the block");
        }
        _admission.OnReplicated();
        return new BlobKept(message.Hash);
    }

    // Only large new blocks have a chunk root. Those that a batch already names must never wait.
    bool MustWait(PutBlob put) => put.ChunkRoot is not null && _admission.Holds((long)_open * put.Data.Length);

    async Task<object> ReadAsync(ReadBlob message, IReadOnlyList<Bytes32> sources)
    {
        var hash = message.Hash;
        var (data, damage) = await _local.ReadAsync(hash, message.Into, message.SkipsHash);
        if (damage == BlobDamage.None)
            return new BlobBytes(hash, data);
        if (_striped.IsInUse && await _striped.AskAsync(new ReadStriped(message, false)) is not NotStriped and var read)
        {
            return read is ShardFailed { Fault: ShardFault.Integrity }
                ? await FindUnsweptAsync(hash, damage, sources) ?? read : read;
        }
        var search = new BlobSearch(hash, damage) { WantsData = true };
        await _fetcher.FetchAsync([search], sources, _settings.RequestDeadline, FetchBudget);
        var report = await ReportAsync([search]);
        var isFound = search.Outcome is SearchOutcome.Stored or SearchOutcome.NotStored;
        var mayBeStriped = _striped.IsInUse || search.Outcome == SearchOutcome.Striped
            || report.Standings.Any(static one => one.Standing.IsStriped());
        if (!isFound && mayBeStriped
            && await _striped.AskAsync(new ReadStriped(message, true)) is not NotStriped and var last)
            return last;
        _self.Tell(report, _self);
        var doubt = search.Outcome != SearchOutcome.NotFound ? null
            : damage == BlobDamage.Unreadable ? ", and this node's disk fails to read it"
            : _keepers.Except(search.Answered).Any() ? ", and a member that may have it does not answer"
            : _keepers.Except(search.Denied).Any() ? ", and a member that may have it cannot read it now" : null;
        return isFound ? new BlobBytes(hash, search.Data) : new ShardFailed(ShardFault.Integrity,
            $"no reachable replica has block {hash.ToShortString()}{doubt}; see `quil fs check`")
        { IsInDoubt = doubt is not null };
    }

    // A member keeps a striped block for a while. A search would end at the first one that has deleted it.
    async Task<BlobBytes?> FindUnsweptAsync(Bytes32 hash, BlobDamage damage, IReadOnlyList<Bytes32> sources)
    {
        foreach (var source in sources)
        {
            var search = new BlobSearch(hash, damage) { WantsData = true };
            await _fetcher.FetchAsync([search], [source], _settings.RequestDeadline, FetchBudget);
            if (search.Outcome is SearchOutcome.Stored or SearchOutcome.NotStored)
                return new(hash, search.Data);
        }
        return null;
    }

    async Task<RepairReport> CheckAsync(IReadOnlyList<Bytes32> hashes, IReadOnlyList<Bytes32> sources)
    {
        var (intact, searches) = (new List<Bytes32>(), new List<BlobSearch>());
        foreach (var hash in hashes.Distinct())
        {
            var (_, damage) = await _local.ReadAsync(hash);
            if (damage == BlobDamage.None) intact.Add(hash);
            else searches.Add(new BlobSearch(hash, damage));
        }
        var standings = (await ReportAsync(searches)).Standings;
        var striped = standings.Where(static one => one.Standing.IsStriped()).ToList();
        // While the shards do not answer, a block that no member has may be striped rather than lost.
        HashSet<Bytes32> skipped = standings.Count == 0 && _striped.IsInUse
            ? [.. searches.Select(static one => one.Hash)]
            : [.. striped.Select(static one => one.Hash)];
        searches.RemoveAll(search => skipped.Contains(search.Hash));
        await _fetcher.FetchAsync(searches, sources, _settings.WriteDeadline, Deadlines.Sync);
        var report = await ReportAsync(searches);
        return report with { Intact = intact, Striped = [.. skipped], Standings = [.. striped, .. report.Standings] };
    }

    // A block that was deleted or striped meanwhile is neither damaged nor lost.
    async Task<RepairReport> ReportAsync(List<BlobSearch> searches)
    {
        Bytes32[] hashes = [.. searches.Select(static one => one.Hash)];
        return new RepairReport(searches) { Standings = [.. hashes.Zip(await _local.StandingsAsync(hashes) ?? [])] };
    }

    async Task<BlobsFetched> FetchAllAsync(FetchBlobs message, IReadOnlyList<Bytes32> sources)
    {
        var searches = (await _local.FindMissingAsync(NotListed(message.Hashes)))
            .ConvertAll(static hash => new BlobSearch(hash, BlobDamage.None));
        await _fetcher.FetchAsync(searches, [message.Peer, .. sources.Where(source => source != message.Peer)],
            _settings.SyncDeadline, FetchBudget);
        if (searches.Find(static one => one.Fault is not null)?.Fault is { } fault)
            throw fault;
        // A block is passed over only if the peer has the batch without it. If the peer is silent, the copy fails.
        var notFound = searches.Where(static one => one.Outcome == SearchOutcome.NotFound)
            .ToLookup(one => one.Answered.Contains(message.Peer));
        if (notFound.Contains(true))
            _self.Tell(new RepairReport([.. notFound[true]]), _self);
        var hasMore = searches.Exists(static one => one.Outcome == SearchOutcome.Open);
        return new BlobsFetched(!hasMore && !notFound.Contains(false), hasMore);
    }

    async Task<BlobsPushed> PushAllAsync(PushBlobs message)
    {
        var lacked = new List<Bytes32>();
        foreach (var (hash, arrived) in message.Hashes
            .Select(hash => (hash, _transfers.HasArrived(message.Peer, hash))).ToList())
        {
            if (!await arrived)
                lacked.Add(hash);
        }
        if (lacked.Count == 0)
            return new BlobsPushed(message.Peer, true);
        HgRequest request = lacked is [var only] && await _local.ReadAsync(only) is (var data, BlobDamage.None)
            ? new PutBlob(only, data)
            : new OfferBlobs([.. lacked.Take(BlobsRequest.HashesMax)]);
        return new BlobsPushed(
            message.Peer, await _client.AskAsync(message.Peer, request, _settings.WriteDeadline) is BlobStored);
    }

    async Task<object> LocateAsync(IReadOnlyList<Bytes32> hashes, IReadOnlyList<Bytes32> members)
    {
        var (listed, detail) = (Listed(hashes), hashes.Count > VerifiedMax ? BlobDetail.Presence : BlobDetail.Verified);
        var held = await Task.WhenAll(members.Select(async member =>
        {
            var (found, address) = (new List<(Bytes32 Hash, Bytes32 Holder)>(), ChainHashes.AddressOf(member));
            foreach (var page in hashes.Chunk(BlobsRequest.HashesMax))
            {
                var get = new GetBlobs(page, detail);
                if ((member == _settings.Signer.PublicKey
                    ? await _local.AnswerAsync(get, listed)
                    : await _client.AskAsync(member, get)) is not BlobsReply reply)
                    break;
                found.AddRange(page.Zip(reply.Copies).Where(static one => one.Second.State == CopyState.Intact)
                    .Select(one => (one.First, address)));
            }
            return found;
        }));
        var striped = _striped.IsInUse ? await _striped.AskAsync(new LocateStriped(hashes)) : null;
        return striped is ShardFailed ? striped : new BlobsLocated(
            held.SelectMany(static one => one).ToLookup(static one => one.Hash, static one => one.Holder),
            striped as StripesLocated);
    }

    async Task<SendResponse> AnswerAsync(RemoteRequest message)
    {
        var request = message.Request;
        HgReply reply;
        try
        {
            reply = request switch
            {
                GetBlob get => await _settings.Blobs.GetAsync(get.Hash) is { } data
                    ? new BlobReply(data)
                    : new HgRefused(await _local.StandingsAsync([get.Hash]) is [BlobStanding.Gone]
                        ? HgRefusal.Removed
                        : HgRefusal.NoSuchBlob, ""),
                GetBlobs get => await _local.AnswerAsync(get, Listed(get.Hashes)),
                OfferBlobs offer => await FetchAllAsync(new FetchBlobs(offer.Hashes, message.From), _sources)
                    is { All: true } or { HasMore: true }
                    ? new BlobStored()
                    : new HgRefused(HgRefusal.Unavailable, "blobs"),
                PutBlob put when MustWait(put) => new HgRefused(HgRefusal.DiskFull, ""),
                PutBlob put => await PutAsync(put, message.Lent),
                _ => new HgRefused(HgRefusal.Malformed, ""),
            };
        }
        catch (BlobStoreException e)
        {
            TellOfDisk(e);
            reply = new HgRefused(e.Fault switch
            {
                BlobFault.DiskFull => HgRefusal.DiskFull,
                BlobFault.Integrity => request is PutBlob ? HgRefusal.BadBlob : HgRefusal.NoSuchBlob,
                _ => HgRefusal.Unavailable,
            }, "");
        }
        return new SendResponse(reply.Encode());
    }

    async Task<HgReply> PutAsync(PutBlob put, LentBytes? lent)
    {
        await _local.KeepAsync(put);
        lent?.MarkEncrypted();
        lent?.GiveBack();
        return new BlobStored();
    }

    void TellOfDisk(BlobStoreException e)
    {
        if (e.Fault == BlobFault.DiskFull)
            _self.Tell(new DiskRefused(e.Message), _self);
    }

    IReadOnlyList<Bytes32> Others(IReadOnlyList<Bytes32> members)
        => [.. members.Where(member => member != _settings.Signer.PublicKey)];

    static int Majority(int replicas) => replicas / 2 + 1;

    sealed record Tick;

    sealed record Retried(RepairReport Report);

    sealed record DiskRefused(string Reason);

    sealed class DiskFullExpired
    {
        public static readonly DiskFullExpired Instance = new();
    }

    sealed record Finished;

    sealed record ReadFinished;
}
