using System.Buffers;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The actor of one shard replica, and the only writer of its journal. It pushes its own batches to the other
/// replicas and accepts theirs, one event per batch. Nothing is acknowledged or published before the journal commits. A
/// replica that lost its journal fetches a snapshot and the later batches from another one.</summary>
sealed class ShardActor : ShardJournal, IWithTimers, IInspectable, IStateHash
{
    /// <summary>So many purged atoms in one frame suggest that more are waiting.</summary>
    const int BulkPurgeMin = 512;

    const string Wake = "wake";

    /// <summary>After a start, log compaction waits for subscribers that need the batches since their marks.</summary>
    static readonly TimeSpan SubscribersWait = TimeSpan.FromSeconds(10);

    readonly ShardSettings _settings;
    readonly ShardPlacement _placement;
    readonly ShardName _name;
    readonly Lease _lease;
    readonly ReplicationClient _replication;
    readonly ShardReplica _replica;
    readonly AtomFeed _feed;
    readonly FeedBacklog _backlog = new();
    readonly ShardIndex _index;
    readonly BlobTrie _trie;
    readonly EntryCoordinator _entries;
    readonly LogCompactor _compactor;
    readonly SnapshotSender _snapshotSender;
    readonly AppendLinks _links = new();
    readonly PullPlan _plan = new();
    readonly ShardWaiters _askers;
    readonly WriteGroup _writes;

    /// <summary>Peers that no longer have the batches that this replica needs next.</summary>
    readonly HashSet<Bytes32> _compacted = [];
    BlobHolds _holds;
    Instant? _wake;
    Instant _pausedUntil, _purgesFrom;
    Instant? _compactsFrom;
    bool _isCommitting;
    bool _isLeaving;
    bool _isClosed;
    bool _awaitsSweeper;
    (SnapshotReceiver Gatherer, uint Next)? _base;
    IReadOnlyList<Bytes32> _members = [];
    ulong _view;

    ShardActor(ShardSettings settings, uint shard, Lease lease, IActorRef blobs)
        : base(ReplicaOf(settings, shard), settings)
    {
        _settings = settings;
        _lease = lease;
        _placement = settings.Placement();
        _name = new ShardName(settings.App, shard);
        _replica = Replica;
        _replica.State.IsHeard = false;
        _replica.State.IsIndexed = false;
        _index = new ShardIndex(_replica);
        _compactor = new LogCompactor(_replica);
        _snapshotSender = new SnapshotSender(_replica);
        _holds = Holds();
        _askers = new ShardWaiters(shard);
        _writes = new WriteGroup(settings, _replica);
        _feed = new AtomFeed(shard, _replica.State, _placement, settings.Rules, () => [.. _replica.Ends]);
        var client = new HgClient(settings.Net, settings.RequestDeadline);
        _replication = new ReplicationClient(settings, _replica, client, blobs, Self);
        _trie = new BlobTrie(settings.Indexes.Open(new IndexName(BlobTrie.Owner, shard)));
        _entries = new EntryCoordinator(settings, _replica, client, Self,
            Context.ActorOf(ContentHasher.Props(settings, shard, blobs), "hasher"),
            Context.ActorOf(StorageProver.Props(settings.Blobs, blobs), "prover"),
            Context.ActorOf(TrieBuilder.Props(_trie, settings, blobs), "trie"));
        OnMembers(settings.CurrentMembers);
        Recover<RecoveryCompleted>(_ => Recovered());
        Writing();
        Appending();
        CatchingUp();
        Entries();
        HandleResharding();
        Queries();
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => _name.JournalId;

    protected override int? Shard => _lease.Shard.Number;

    protected override long Epoch => _lease.Epoch;

    public static Props Props(ShardSettings settings, uint shard, Lease lease, IActorRef blobs)
        => NodeProps.Of(() => new ShardActor(Isolated(settings.For(shard)), shard, lease, blobs));

    public IReadOnlyDictionary<string, object?> Inspect() => ShardViews.StateOf(
        _replica, _entries.Proposer, _plan, _members, Own, _askers.Writers, _askers.Readers, _awaitsSweeper);

    public void WriteState(IBufferWriter<byte> to) => ShardViews.WriteLogs(_replica, new CanonicalWriter(to));

    static Instant Now => Clock.Steady(Context.System);

    Bytes32 Own => _settings.Signer.PublicKey;

    LogTips Tips => new([.. _replica.Ends]);

    bool LacksBase => _placement.Generation > 0 && !ReshardingRules.HasBase(_replica.Versions);

    // A replay for inspection must leave the files of the running shard alone.
    static ShardSettings Isolated(ShardSettings settings)
        => Context.System.Events().IsCopy ? settings with { Indexes = IndexStore.InMemory } : settings;

    static ShardReplica ReplicaOf(ShardSettings settings, uint shard)
    {
        var placement = settings.Placement();
        return new ShardReplica(new ShardName(settings.App, shard), settings.Rules,
            key => placement.ShardOf(key.Id.Data) != shard, settings.Indexes);
    }

    BlobHolds Holds() => new(_replica.State, _settings.Rules, isCommitted: _settings.Chain is not null);

    protected override void PostStop()
    {
        _replica.State.Index.Close();
        _trie.Close();
        _settings.Unswept.Forget(this);
        base.PostStop();
    }

    protected override void OnFlushed()
    {
        _index.Commit();
        _feed.PublishMap();
        _pausedUntil = default;
        Pump();
    }

    void Recovered()
    {
        RequireManifestEvent();
        ResumeTrimming();
        _links.OnJournalled(_replica.Versions[Own]);
        if (_index.Restore(_holds))
            _compactsFrom = Now + SubscribersWait;
        if (_trie.Ends is { } ends)
            _replica.ResumeTrie(ends);
        TellReleased();
        _replica.State.IsHeard = true;
        _feed.Flush(Context.Parent);
        Context.Parent.Tell(new ShardRecovered(_name.Number, Tips));
        Pump();
    }

    // Own batches.
    void Writing()
    {
        Command<WriteOps>(Write);
        Command<CommitWrites>(_ => Commit());
        Command<LeaveShard>(_ =>
        {
            _isLeaving = true;
            Pump();
        });
        Command<AppendAnswered>(OnAnswer);
        Command<BlobsPushed>(message =>
        {
            if (message.All) _links.OnReady(message.Peer);
            else _links.OnFailed(message.Peer, Now);
            Pump();
        });
    }

    void Write(WriteOps write)
    {
        if (_writes.Count + _askers.Writers >= AppendLinks.WaitersMax)
            Sender.Tell(new ShardFailed(ShardFault.Busy, $"the shard has {AppendLinks.WaitersMax} pending writes"));
        else
            _writes.Add(write, Sender, Now);
        Pump();
    }

    void Commit()
    {
        _isCommitting = false;
        if (_isClosed)
            _writes.Refuse(new ShardFailed(ShardFault.Busy, "the shard was split or merged"));
        _writes.RefuseExpired(Context.System.Scheduler.HighResMonotonicClock);
        if (_writes.TryTake(Clock.Now(Context.System)) is not { } next)
        {
            Pump();
            return;
        }
        Persist(next.Batch, journalled =>
        {
            Applied(journalled);
            if (PauseAfter(journalled) is { Ticks: > 0 } pause)
                _pausedUntil = Now + pause;
            foreach (var sender in next.Senders)
            {
                _links.Wait(
                    _askers.Add(sender, journalled.Sequence), journalled.Sequence, Now + _settings.WriteDeadline);
            }
            Pump();
        });
    }

    void Applied(Batch batch)
    {
        _replica.Apply(batch);
        Remember(batch);
        _holds.Apply(batch.Ops, _replica.Versions);
        TellReleased();
        _feed.Flush(Context.Parent);
        _backlog.OnTold(_feed.FactsTold, _feed.Projections, Now);
        Context.Parent.Tell(new ShardStatus(_name.Number, Tips));
        if (batch.Author == Own)
            _links.OnJournalled(batch.Sequence);
        _plan.OnOwn(_replica.Versions);
        _index.CommitIfDue();
    }

    // Reports the blobs that no atom or challenge needs any more.
    void TellReleased()
    {
        var released = new List<Bytes32>();
        while (_holds.TryTakeReleased(out var hash))
            released.Add(hash);
        if (released.Count > 0)
            Context.Parent.Tell(new BlobsReleased(released));
        if (_holds.TakeLeftovers())
            Context.Parent.Tell(SweepSoon.Instance);
    }

    void OnAnswer(AppendAnswered message)
    {
        switch (message.Reply)
        {
            case Appended appended:
                _links.OnAppended(message.Peer, Math.Min(appended.Sequence, message.Sent), Now);
                break;
            case MissingBlobs missing:
                _replication.Push(missing, message.Peer);
                break;
            default:
                if (message.Reply is HgRefused { Code: HgRefusal.DiskFull })
                    _settings.Outbox.OnFull(message.Peer);
                _links.OnFailed(message.Peer, Now);
                break;
        }
        Pump();
    }

    // Others' batches.
    void Appending()
    {
        Command<RemoteRequest>(message =>
        {
            switch (message.Request)
            {
                case AppendBatches append when _backlog.Refuses(append.Batches.Count, Now):
                case FencedAppend fenced when _backlog.Refuses(fenced.Append.Batches.Count, Now, fenced.IsCatchUp):
                    Answer(Sender, new HgRefused(HgRefusal.Unavailable, "this replica's indexes are catching up"));
                    break;
                case AppendBatches append:
                    Append(message.From, append, []);
                    break;
                case FencedAppend fenced:
                    Append(message.From, fenced.Append, fenced.Blobs);
                    break;
                case GetBatches get when get.From <= _replica.Past[get.Author]:
                    Answer(Sender, new HgRefused(HgRefusal.Past, "these batches have been compacted"));
                    break;
                case GetLogRange:
                    Answer(Sender, new LogRange(_replica.Compacted, _replica.Versions));
                    break;
                case GetSnapshotPage get:
                    Answer(Sender, _snapshotSender.Answer(message.From, get));
                    break;
                case GetBatches get:
                    var bytes = (int)Math.Min(get.BytesMax, ReplicationLimits.PageBytesMax);
                    var page = _replica.Batches(get.Author, get.From, bytes);
                    Answer(Sender, new BatchesReply([.. page.Take(ReplicationLimits.BatchesPerPageMax)
                        .Select(batch => batch.Bytes)]));
                    break;
                case ProposeEntry propose:
                    SignFor(message.From, propose);
                    break;
                default:
                    Answer(Sender, new HgRefused(HgRefusal.Malformed, ""));
                    break;
            }
        });
        Command<AppendReady>(message =>
        {
            if (message.Refusal is { } refusal)
                Answer(message.ReplyTo, refusal);
            else
                Take(message.Batches, standing => Answer(message.ReplyTo, standing == BatchStanding.Fork
                    ? new HgRefused(HgRefusal.Fork, "the batch conflicts with this replica's log")
                    : new Appended(_replica.Versions[message.Batches[0].Author])));
        });
    }

    void Append(Bytes32 from, AppendBatches append, IReadOnlyList<ReadOnlyMemory<byte>> blobs)
    {
        if (!BatchPage.TryRead(append.Batches, _name, _placement, _settings.Rules, out var batches, out var refusal))
        {
            Answer(Sender, new HgRefused(HgRefusal.BadBatch, refusal));
            return;
        }
        var next = BatchPage.SelectNext(_replica, batches, out var standing);
        if (AreOutlived(next, from))
            (next, standing) = ([], BatchStanding.NotAuthorised);
        if (next.Count == 0)
        {
            Answer(Sender, standing switch
            {
                BatchStanding.Fork => new HgRefused(HgRefusal.Fork, "the batch conflicts with this replica's log"),
                BatchStanding.NotAuthorised => new HgRefused(HgRefusal.NotAuthorised, "not a writer of the shard"),
                // A sender that has compacted the needed batches sends none, and learns this replica's position.
                _ => new Appended(_replica.Versions[batches.Count == 0 ? from : batches[0].Author]),
            });
            return;
        }
        _replication.Find(next, blobs, Sender);
    }

    // Tombstones are purged only after all ops that members carry have arrived. Ops that a non-member carries later
    // could resurrect removed atoms.
    bool AreOutlived(List<Batch> batches, Bytes32 from)
        => batches.Exists(static batch => batch.Carries) && !_members.Contains(from)
            && ReshardingRules.IsOutlived(_replica.Past);

    // Journals and applies the batches that still continue the log, then calls back.
    void Take(IReadOnlyList<Batch> batches, Action<BatchStanding> then)
    {
        var next = BatchPage.SelectNext(_replica, batches, out var standing);
        if (next.Count == 0 || _isClosed)
        {
            then(next.Count == 0 ? standing : BatchStanding.Gap);
            Pump();
            return;
        }
        PersistAll(next, batch =>
        {
            Applied(batch);
            if (batch != next[^1])
                return;
            then(standing);
            Pump();
        });
    }

    // Anti-entropy: pulling from replicas that are ahead.
    void CatchingUp()
    {
        Command<PeerVersions>(OnVersions);
        Command<PeerUp>(message =>
        {
            _plan.OnConnected(message.Peer);
            _links.OnConnected(message.Peer);
            Pump();
        });
        Command<CatchUp>(OnCatchUp);
        Command<VerifyLogs>(message => OnCatchUp(new CatchUp(0, message.Ends, message.Within)));
        Command<Pulled>(OnPulled);
        Command<PullReady>(message =>
        {
            if (!message.HasBlobs)
            {
                _plan.OnPullFailed(message.Pull.Peer, Now);
                Pump();
                return;
            }
            Take(message.Batches, standing =>
            {
                if (standing == BatchStanding.Known) _plan.OnPulled();
                else if (standing == BatchStanding.Fork) CopyBranch(message.Pull);
                else _plan.OnPullFailed(message.Pull.Peer, Now);
            });
        });
        Command<SnapshotCopied>(OnCopied);
        Command<BranchCopied>(OnBranchCopied);
        Command<SetMembers>(OnMembers);
        Command<WakeUp>(_ =>
        {
            _wake = null;
            Pump();
        });
    }

    void OnCatchUp(CatchUp message)
    {
        var replyTo = Sender;
        WaitFor(new LogTips(message.Ends).Versions, message.Within, reached
            => replyTo.Tell(new CaughtUp(
                message.Round, _name.Number, reached && !message.Ends.Any(_replica.Contradicts))));
    }

    void OnVersions(PeerVersions message)
    {
        // Another branch of a log holds none of this one's batches: it acknowledges nothing and allows no compaction.
        var forked = message.Tips.Ends.Where(_replica.Contradicts).ToList();
        var versions = (forked.Count == 0 ? message.Tips : new LogTips([.. message.Tips.Ends.Except(forked)])).Versions;
        _plan.OnVersions(message.Peer, versions);
        if (message.View == _view)
            _links.OnHolds(message.Peer, versions[Own]);
        // A longer branch is found by the next pull.
        foreach (var end in forked.Where(end => LogTips.Beats(end, Tips.Of(end.Author))))
        {
            if (_plan.TryOpen(message.Peer, Now))
                CopyBranch(new Pull(message.Peer, end.Author, end.Sequence));
        }
        Pump();
    }

    void CopyBranch(Pull pull)
    {
        ShardLog.Forked(Context, _name, pull.Author, pull.Peer);
        _replication.CopyBranch(pull, NewReceiver);
    }

    void OnBranchCopied(BranchCopied message)
    {
        var (pull, past, gathered) = message.Copy;
        if (past is null || gathered is null || _isClosed || ForkMerge.Plan(_replica, past, gathered.Atoms,
            message.Compacted, _settings.Signer, _settings.Rules, BatchPage.BlobsMax) is not { } merge)
        {
            _plan.OnPullFailed(pull.Peer, Now);
            Pump();
            return;
        }
        // The numbers that open writes wait for may belong to other batches from now on.
        _links.OnBegunAnew(0);
        AdoptSnapshot(merge.Snapshot, gathered, () =>
        {
            var kept = merge.Salvage.Sum(static one => one.Ops.Count);
            if (message.IsFork)
                ShardLog.Merged(Context, _name, pull.Author, pull.Peer, kept);
            else
                ShardLog.Copied(Context, _name, pull.Peer, kept);
            _plan.OnPulled();
        }, merge.Salvage);
    }

    void OnPulled(Pulled message)
    {
        // Batches from another peer are cheaper than a snapshot, and would reveal a fork: the others get a turn first.
        if (message.Reply is not HgRefused { Code: HgRefusal.Past })
            _compacted.Remove(message.Pull.Peer);
        else if (_replica.Versions.IsEmpty || !_compacted.Add(message.Pull.Peer))
        {
            // The first entry of a new shard may need this node's signature, and that needs the base.
            if (LacksBase || _compactor.Newest?.Cut[message.Pull.Author] >= message.Pull.From)
                _replication.CopySnapshot(
                    message.Pull, _compactor.Newest, NewReceiver(_compactor.Newest?.Cut ?? ReshardingRules.Base));
            else
                OnCopied(new SnapshotCopied(message.Pull, null, null));
            return;
        }
        var batches = new List<Batch>();
        if (message.Reply is not BatchesReply { Batches.Count: > 0 } reply
            || !BatchPage.TryRead(reply.Batches, _name, _placement, _settings.Rules, out batches, out _)
            || AreOutlived(batches, message.Pull.Peer))
        {
            _plan.OnPullFailed(message.Pull.Peer, Now);
            Pump();
            return;
        }
        _replication.Fetch(message.Pull, BatchPage.Head(batches));
    }

    // A snapshot is installed only if it matches the entry that the members signed.
    void OnCopied(SnapshotCopied message)
    {
        if (message.Past is null)
        {
            // After repairing a fork a peer has neither these batches nor the state of the newest entry.
            _replication.CopyBranch(message.Pull, NewReceiver, ifComparableTo: _replica.Versions);
            return;
        }
        if (message is not { Past: { } past, Gathered: { } gathered } || !past.Versions.Covers(_replica.Past))
        {
            ShardLog.SnapshotRejected(Context, _name, message.Pull.Peer);
            _plan.OnPullFailed(message.Pull.Peer, Now);
            Pump();
            return;
        }
        AdoptSnapshot(past, gathered, _plan.OnPulled);
    }

    void AdoptSnapshot(ShardSnapshot past, SnapshotReceiver gathered, Action then, IReadOnlyList<Batch>? salvage = null)
    {
        var before = _replica.State.Atoms;
        _replica.State.IsHeard = false;
        PersistReceivedSnapshot(past, gathered, salvage, () =>
        {
            _replica.State.IsHeard = true;
            _holds = Holds();
            _holds.OnRecovered(_replica.Versions);
            if (_compactor.Newest is { Entry.IsLast: false } newest)
                _holds.OnCommitted(newest.Cut);
            _feed.TellReplaced(before, Context.Parent);
            _feed.Flush(Context.Parent);
            Context.Parent.Tell(new ShardStatus(_name.Number, Tips));
            Context.Parent.Tell(new SnapshotAdopted());
            _links.OnBegunAnew(_replica.Versions[Own]);
            foreach (var member in salvage is null ? _members : [])
                _links.OnHolds(member, _plan.VersionsOf(member)[Own]);
            then();
            _plan.OnOwn(_replica.Versions);
            Pump();
        });
    }

    void WaitFor(VersionVector target, TimeSpan within, Action<bool> then)
    {
        if (_plan.IsFull)
        {
            then(false);
            return;
        }
        _plan.Wait(_askers.Add(then), target, _replica.Versions, Now + within);
        Pump();
    }

    void OnMembers(SetMembers known)
    {
        var members = _members = known.PublicKeys;
        IReadOnlyList<Bytes32> others = [.. members.Where(member => member != Own)];
        _replica.Writers = [.. members, .. known.Guests, .. known.Former];
        (_view, _links.IsMember) = (QuorumView.Of(members), members.Contains(Own));
        _links.SetPeers(others);
        _plan.Keep([.. others, .. known.Guests]);
        _entries.SetMembers(members);
    }

    // Executes the pending effects of the state machines and sets the timer to the next deadline.
    void Pump()
    {
        var now = Now;
        _links.OnDeadline(now);
        _plan.OnDeadline(now);
        while (_links.TryTakeSend(now, out var send))
            _replication.Append(send, _view, _links.FirstAwaited(send));
        while (_links.TryTakeOutcome(out var outcome))
            _askers.Answer(outcome);
        if (!_backlog.IsBehind && _plan.TryTakePull(now, _replica.Versions, out var pull))
            _replication.Ask(pull);
        while (_plan.TryTakeOutcome(out var outcome))
            _askers.Answer(outcome);
        if (!_isCommitting && _pausedUntil <= now
            && _writes.Deadline is { } due && (_askers.Writers == 0 || due <= now))
        {
            // Queued after the writes already in the mailbox, so that they join the group commit.
            _isCommitting = true;
            Self.Tell(CommitWrites.Instance);
        }
        if (_isLeaving && !_isCommitting && _writes.Count == 0 && _askers.Writers == 0 && _askers.Readers == 0)
            Context.Stop(Self);
        Arm(now);
    }

    void Arm(Instant now)
    {
        Instant? next = null;
        var write = _writes.Deadline is not null && _pausedUntil > now ? _pausedUntil : _writes.Deadline;
        foreach (var deadline in (Instant?[])[_links.Deadline, _plan.DeadlineAfter(now), write])
            next = deadline is { } other && (next is null || other < next) ? other : next;
        // Most deadlines are met, and a spurious wake-up costs less than resetting the timer at every step.
        if (next is not { } due || _wake <= due)
            return;
        _wake = due;
        var delay = due - now;
        Timers.StartSingleTimer(Wake, WakeUp.Instance, delay < MinimumDelay ? MinimumDelay : delay);
    }

    // Entries for the chain, and its challenges.
    void Entries()
    {
        Command<FrameReached>(message =>
        {
            _holds.OnHead(message.Frame);
            TellReleased();
            _entries.OnHead(message.Frame, message.IsClosing, LevelStatus.Of(Context.System).Chain);
            _snapshotSender.OnFrame();
            _index.Rewatch();
            CompactLog(message.Frame);
            _index.CommitIfDue();
        });
        Command<EntryCommitted>(message =>
        {
            // Keep the blobs at a last entry: on another chain branch the new shards may start from an earlier one.
            if (message.Entry is not { Entry.IsLast: true })
                _holds.OnCommitted(message.Cut);
            _compactor.OnCommitted(message.Entry, message.Frame);
            _entries.OnCommitted(message);
        });
        Command<ContentHashed>(message => _entries.OnHashed(message, Context));
        Command<BlobsUnheld>(_entries.OnUnheld);
        Command<EntryAnswered>(_entries.OnAnswered);
        Command<RequestAccepted>(_ => { });
        Command<RequestRefused>(_ => { }, static message => message.Reason == RequestRefused.NoShards);
        Command<RequestRefused>(message => ShardLog.UpdateRefused(Context, _name, message.Reason));
        Command<ProveStorage>(message => _entries.Prove(message, Sender));
    }

    // Log compaction: drops the batches that all members hold and purges old tombstones.
    void CompactLog(ulong head)
    {
        var began = Now;
        var isEarly = began < _compactsFrom || _entries.IsTrieBehind;
        _awaitsSweeper = _settings.Unswept.Pauses(
            this, _settings.Unswept.IsLarge || _holds.LeavingSinceRecovery >= SweeperBacklog.BlobsMin, began);
        var mayPurge = _entries.IsAgreed && began >= _purgesFrom && !_awaitsSweeper;
        var forgotten = isEarly ? [] : _compactor.OnHead(head, [.. _members.Select(member
            => (member, member == Own ? _replica.Versions : _plan.VersionsOf(member)))], mayPurge);
        foreach (var content in forgotten)
            _holds.Forget(content, head);
        _feed.Flush(Context.Parent);
        // Purging takes at most half of the time, so that no requests queue up behind the frames.
        if (forgotten.Count > 0)
            _purgesFrom = Now + (Now - began);
        if (forgotten.Count >= BulkPurgeMin || _entries.IsTrieBehind)
            Context.System.EventStream.Publish(new FramesWanted());
        CompactJournal(forgotten.Count);
    }

    // Another replica asks for a signature: catch up to its cut if need be, then compute and compare.
    void SignFor(Bytes32 from, ProposeEntry propose)
    {
        var replyTo = Sender;
        if (_entries.Refuse(propose) is { } refused)
        {
            Answer(replyTo, refused);
            return;
        }
        if (!_replica.Versions.Covers(propose.Cut))
            _plan.OnVersions(from, _plan.VersionsOf(from).Union(propose.Cut));
        WaitFor(propose.Cut, _settings.RequestDeadline / 2, reached =>
        {
            if (reached) _entries.Sign(from, propose, reply => Answer(replyTo, reply));
            else Answer(replyTo, new EntryBehind(_replica.Versions));
        });
    }

    // Resharding, both as a source and as a target.
    void HandleResharding()
    {
        Command<GetShardLogState>(_
            => Sender.Tell(new ShardLogState(_replica.Versions, _replica.Past, _writes.Count + _askers.Writers)));
        Command<CloseShards>(_ => _isClosed = true);
        Command<InstallBasePage>(OnBase);
        Command<BasePageMerged>(message =>
        {
            var (taken, gatherer, replyTo) = message;
            _base = taken.IsLast ? null : (gatherer, taken.Number + 1);
            if (taken.IsLast && _replica.Past.IsEmpty)
                AdoptSnapshot(taken.Page with { Ops = OpSequence.Of([]) }, gatherer, ()
                    => replyTo.Tell(new MigrationAck()));
            else
                replyTo.Tell(new MigrationAck());
        });
        Command<CarryOps>(message =>
        {
            if (_replica.Carry(message.Page.Ops, _settings.Signer) is not { } batch)
            {
                Sender.Tell(new MigrationAck());
                return;
            }
            Persist(batch, _ =>
            {
                Applied(batch);
                Sender.Tell(new MigrationAck());
                Pump();
            });
        });
    }

    void OnBase(InstallBasePage taken)
    {
        if (taken.Number > 0 && taken.Number != _base?.Next)
        {
            Sender.Tell(new ShardFailed(ShardFault.Busy, $"base page {taken.Number} is out of sequence"));
            return;
        }
        var (gatherer, replyTo) = (taken.Number == 0 ? NewReceiver(taken.Page.Versions) : _base!.Value.Gatherer,
            Sender);
        _base = null;
        Background.Pipe(() => gatherer.RunAsync(() =>
        {
            gatherer.Add(taken.Page);
            return new BasePageMerged(taken, gatherer, replyTo);
        }), Self);
    }

    void Queries()
    {
        Command<SubscribeAtoms>(message =>
        {
            Context.Watch(message.Subscriber);
            var mark = message.Marks?.GetValueOrDefault(_name.Number);
            _feed.Subscribe(message, mark is null ? null : _replica.Since(mark));
            Context.Parent.Tell(new InitialAtomsSent(_name.Number, message.Subscriber));
        });
        Command<Terminated>(message =>
        {
            _feed.Forget(message.ActorRef);
            _backlog.OnDrained(message.ActorRef);
        });
        Command<ActorIdentity>(answer =>
        {
            _backlog.OnDrained((IActorRef)answer.MessageId);
            Pump();
        });
        Command<WatchAgain>(message => _feed.WatchAgain(message.Shard, Context.Parent));
        Command<WatchAtom>(message => Context.Parent.Tell(_feed.Watch(message)));
        Command<AtomVisibility>(message => _feed.OnVisibility(message, Context.Parent));
        // Until the base arrives, any blob may belong to it.
        Command<FindStandings>(message => Sender.Tell(new BlobStandings(
            [.. message.Hashes.Select(hash => LacksBase ? BlobStanding.Held : _holds.StandingOf(hash))],
            _replica.Begun)));
        Command<FindHolders>(message => Sender.Tell(new AtomHolders(_name.Number,
            [.. message.Keys.Select(key => ShardViews.HoldersOf(_replica, _plan, _links, _members, Own, key))])));
        Command<GetShardInfo>(_ => Sender.Tell(
            ShardViews.InfoOf(_replica, _entries.Proposer, _plan, _members, Own, _lease.Epoch)));
        Command<GetAtomMap>(_ => Sender.Tell(_replica.State.Atoms));
        Command<DescribeAtoms>(message => Sender.Tell(ShardViews.AtomsOf(_replica, message)));
        Command<GetAtoms>(message => Sender.Tell(ShardViews.AtomsOf(_replica, message)));
    }

    static readonly TimeSpan MinimumDelay = TimeSpan.FromMilliseconds(1);

    static void Answer(IActorRef to, HgReply reply) => to.Tell(new SendResponse(reply.Encode()));

    sealed class CommitWrites
    {
        public static readonly CommitWrites Instance = new();
    }

    sealed class WakeUp
    {
        public static readonly WakeUp Instance = new();
    }
}
