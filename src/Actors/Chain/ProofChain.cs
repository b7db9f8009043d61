using System.Buffers;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Persistence;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>filter-&lt;id&gt;/chain: writes and reads the chain's journal (<see cref="FrameProposed"/>,
/// <see cref="FrameAppended"/>, <see cref="HeadChangeStored"/>). A head change is published only once its frame is
/// durable. A crash may lose the step to this node's own proposal, which is then sent again.
/// Recovery rebuilds the reel from a frame that no reorg can undo, replays the head changes, and hands the reel to the
/// <see cref="ReelActor"/>.</summary>
sealed class ProofChain : CompactingActor, IInspectable, ISnapshotting, IStateHash
{
    readonly ChainSettings _settings;
    readonly IActorRef _reelActor;
    readonly IActorRef _log;
    readonly IActorRef _queries;
    readonly FrameNode _first;
    readonly OwnFrames _own = new();
    readonly SnapshotPreparer _snapshots;
    BranchIndex _branch;
    SnapshotPoints _points = new(null);
    BranchKept? _kept;
    TimeReel? _recovering;
    ChainBegun? _begun;
    ulong _firstPulse;

    public ProofChain(
        ChainSettings settings, ChainRules rules, PulseWindow line, IActorRef reel, IActorRef log, IActorRef queries)
    {
        _settings = settings;
        _reelActor = reel;
        _log = log;
        _queries = queries;
        _first = rules.First(line);
        _snapshots = new SnapshotPreparer(settings);
        _branch = new BranchIndex(_first, 0, settings.ReelFrames);
        _recovering = new TimeReel(_first, settings.ReelFrames);
        Recover<SnapshotOffer>(offer =>
        {
            OnOffer(offer);
            Begin(_snapshots.Recover(offer.Snapshot, offer.Metadata.SequenceNr));
        });
        Recover<FrameProposed>(proposed => _own.Add(proposed.Frame, LastSequenceNr));
        Recover<FrameAppended>(appended => ReplayFrame(rules, appended.Pulses.IsEmpty ? line : appended.Pulses,
            appended.Frame, LastSequenceNr, appended.IsHead));
        Recover<ProposalAppended>(appended =>
        {
            if (_recovering.Find(appended.Parent) is { } parent)
                ReplayFrame(rules, appended.Pulses, OwnOn(parent), appended.Row, appended.IsHead);
        });
        Recover<HeadChangeStored>(changed => Follow(changed));
        var records = new StateAssembler();
        Recover<StatePage>(records.Add);
        Recover<ChainBegun>(begun => Apply(begun with { Start = records.Complete(begun.Start) }));
        Recover<RecoveryCompleted>(_ => HandOver());
        Command<StoreProposal>(Propose);
        Command<AppendFrame>(Append);
        Command<MoveHead>(move => PersistAllAsync(
            [HeadChangeStored.Of(move.Change)], stored => OnMoved(stored, move.Change)));
        Command<AwaitStored>(wait => DeferAsync(wait, Context.Parent.Tell));
        Command<FrameFinal>(final => DeferAsync(final, Context.Parent.Tell));
        Command<BranchKept>(OnKept);
        Command<BranchStored>(OnStored);
        Command<ReadSelectors>(Read);
        Command<ReadFrames>(Read);
        Command<AnswerFrames>(Answer);
        Command<BranchRead>(OnRead);
        Command<ReadRoot>(_ => Sender.Tell(new RootRead(_points.Newest?.Snapshot.Root)));
        Command<InstallChainStart>(InstallSnapshot);
        Command<BranchCleared>(_ => StoreInstalled(_begun!));
        Command<IncrementalSnapshot>(stored =>
        {
            _snapshots.OnStored(stored);
            Compact();
        });
        Command<Terminated>(_ => _snapshots.OnLogStopped());
    }

    public override string PersistenceId => IdOf(_settings);

    public override long SnapshotSequenceNr => _points.Newest?.SequenceNr ?? LastSequenceNr;

    protected override bool IsStrict => true;

    public static string IdOf(ChainSettings settings) => $"chain/{settings.Genesis.ShortFilter}";

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["head"] = $"{_branch.Head}",
        ["selector"] = _branch.HeadSelector.ToShortString(),
        ["proposals"] = $"{_own.Count}",
    };

    public object TakeSnapshot()
    {
        var newest = _points.Newest ?? throw new NotSupportedException("the chain has no snapshot yet: "
            + $"a snapshot must be at least {_settings.ReelFrames} frames behind the head");
        return _snapshots.FormOf(newest.Snapshot)
            ?? throw new NotSupportedException("the chain's newest state is not stored yet; try again later");
    }

    public void WriteState(IBufferWriter<byte> to)
    {
        var writer = new CanonicalWriter(to);
        _branch.Write(writer);
        foreach (var frame in _own.All)
            writer.B32(frame.Header.Selector());
    }

    /// <summary>A failed <see cref="StateLog"/> only delays the next snapshot.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    /// <summary>Starts from a local snapshot. Later events either concern descendants of its frame or are
    /// obsolete.</summary>
    void Begin(SnapshotPoint point)
    {
        var snapshot = point.Snapshot;
        Invariant.Require(snapshot.Genesis == _first.Selector, "the snapshot of the chain has its genesis");
        _branch = new BranchIndex(snapshot.Root, snapshot.Row, _settings.ReelFrames);
        _recovering = new TimeReel(snapshot.Root, _settings.ReelFrames);
        _points = new SnapshotPoints(point);
        _firstPulse = snapshot.Root.Header.MasterNumber;
        foreach (var frame in snapshot.Proposals)
            _own.Add(frame, 0);
    }

    /// <summary>Replaces the state by an installed snapshot.</summary>
    void Apply(ChainBegun begun)
    {
        (_begun, var root) = (begun, begun.Start.Root);
        _branch = new BranchIndex(root, LastSequenceNr, _settings.ReelFrames);
        _recovering = new TimeReel(root, _settings.ReelFrames);
        _points = new SnapshotPoints(null);
        _own.Forget(root.Number);
        _firstPulse = root.Header.MasterNumber;
    }

    void InstallSnapshot(InstallChainStart begin)
    {
        if (begin.Fork is { } fork)
            ChainLog.SwitchingBranch(Context, _branch.Head - fork, fork, begin.Start.Root.Number);
        else
            ChainLog.InstallingSnapshot(Context, begin.Start.Root.Number, _branch.Head);
        _begun = new ChainBegun(begin.Start, begin.Fork ?? ulong.MaxValue);
        _log.Tell(ClearBranch.Instance);
    }

    void StoreInstalled(ChainBegun begun)
    {
        var events = StateLog.EventsOf(begun.Start, _settings, start => begun with { Start = start });
        PersistAll(events, stored =>
        {
            if (stored is ChainBegun)
                OnSnapshotInstalled(begun);
        });
    }

    /// <summary>Has all of the chain's actors restart from the journal, and ignores commands until then.</summary>
    void OnSnapshotInstalled(ChainBegun begun)
    {
        Apply(begun);
        Become(() => CommandAny(_ => { }));
        Context.Parent.Tell(new RestartChain([]));
    }

    /// <summary>Replays a frame. It was validated on arrival, so it only needs to be executed again.</summary>
    /// <param name="row">Number of the event that has it.</param>
    /// <param name="isHead">The head changed to it.</param>
    void ReplayFrame(ChainRules rules, IPulses pulses, Frame frame, long row, bool isHead)
    {
        var parent = _recovering!.Find(frame.Header.ParentSelector);
        // A branch that forked before the reel's oldest frame is of no use any more.
        if (parent is null)
            return;
        var reject = rules.TryRejoin(parent, frame, pulses, out var node);
        Invariant.Require(reject == FrameReject.None, $"journalled frame {frame.Header.Number} is valid: {reject}");
        _recovering.Add(node!);
        _branch.Append(node!.Selector, frame, row);
        if (isHead)
            Follow(HeadChangeStored.ToChild(node));
    }

    /// <summary>Replays a head change. The fork choice cannot be rerun, because it also depended on votes.</summary>
    void Follow(HeadChangeStored changed)
    {
        if (_recovering!.Find(changed.To) is { } head)
            _recovering.MoveTo(head);
        Change(changed, _recovering.Head);
    }

    Frame OwnOn(FrameNode parent)
    {
        var own = _own.On(parent.Selector, parent.Number);
        Invariant.Require(own is not null, $"this node's frame on parent {parent.Number} is in the journal");
        return own;
    }

    void HandOver()
    {
        var reel = _recovering!;
        _recovering = null;
        Invariant.Require(reel.Head.Selector == _branch.HeadSelector, "the recovered reel ends at the journalled head");
        _queries.Tell(new HeadStored(reel.Head));
        // A proposal may have been stored but not sent before a crash, so the same frame is sent again.
        _reelActor.Tell(new ReelRecovered(reel, _own.On(reel.Head.Selector, reel.Head.Number), _begun));
        _log.Tell(new FollowBranch(_branch.First, _branch.Find(_branch.First)!.Value.Row, _firstPulse));
    }

    /// <summary>The head changed, now or when this was journalled.</summary>
    /// <returns>Whether there is a newer point to recover from.</returns>
    bool Change(HeadChangeStored changed, FrameNode head)
    {
        Invariant.Require(head.Selector == changed.To, "the head is where the journal says");
        _branch.Change(changed);
        // A parent that the reel has pruned cannot be extended.
        _own.Forget(_branch.Oldest);
        _points.Undo(changed.Undone);
        if (head.Number % (ulong)_settings.SnapshotFrames == 0)
        {
            _points.Add(new SnapshotPoint(
                new ChainSnapshot(_first.Selector, head, _branch.Find(head.Number)!.Value.Row,
                    [.. _own.All.Where(frame => frame.Header.Number > head.Number)]),
                LastSequenceNr));
        }
        return _points.Pass(_branch.Oldest);
    }

    /// <summary>Earlier frames are no longer indexed, so their events and pulses may be pruned.</summary>
    void OnKept(BranchKept kept)
    {
        var isFirst = _kept is null;
        _kept = kept;
        Release(kept.Row - 1);
        Context.Parent.Tell(new HistoryRetained(kept.First, kept.Pulse));
        // Finish any work that a crash interrupted.
        if (isFirst)
            Compact();
    }

    /// <summary>Takes the next step of compaction: index all frames before the snapshot, save it, then prune.</summary>
    void Compact()
    {
        if (_kept is null || _points.Newest is not { } point)
            return;
        if (_branch.First < point.Snapshot.Root.Number)
            _log.Tell(new StoreBranch(_branch.Part(_settings.SnapshotFrames)));
        else if (NewestSnapshot < point.SequenceNr)
        {
            if (_snapshots.Prepare(point, Context) is { } snapshot)
                SaveSnapshot(snapshot);
        }
        else
        {
            Context.Parent.Tell(new ForgetMasters(point.Snapshot.Root.Header.MasterNumber));
            _log.Tell(new TrimBranch(_branch.Head, _branch.Bytes, OlderSnapshot));
        }
    }

    void OnStored(BranchStored stored)
    {
        // A part may have been sent twice.
        if (stored.First != _branch.First)
            return;
        _branch.Drop(_settings.SnapshotFrames);
        Compact();
    }

    protected override void OnSaved(SaveSnapshotSuccess saved)
    {
        base.OnSaved(saved);
        _snapshots.KeepFrom(OlderSnapshot);
        Compact();
    }

    void Propose(StoreProposal proposal)
    {
        var header = proposal.Frame.Header;
        if (_own.On(header.ParentSelector, header.Number - 1) is { } known)
        {
            Sender.Tell(new ProposalStored(known, PersistenceId, LastSequenceNr));
            return;
        }
        Persist(new FrameProposed(proposal.Frame), stored =>
        {
            _own.Add(stored.Frame, LastSequenceNr);
            Sender.Tell(new ProposalStored(stored.Frame, PersistenceId, LastSequenceNr));
        });
    }

    void Append(AppendFrame append)
    {
        var (node, change) = append;
        var (frame, ownRow) = (node.Frame, _own.RowOf(node.Frame));
        var isHead = change is { Undone.Count: 0, Applied.Count: 1 };
        object joined = ownRow == 0
            ? new FrameAppended(frame, node.Pulses, isHead)
            : new ProposalAppended(frame.Header.ParentSelector, ownRow, node.Pulses, isHead);
        object[] events = change is null || isHead ? [joined] : [joined, HeadChangeStored.Of(change)];
        // Frames that come meanwhile are written together.
        PersistAllAsync(events, stored =>
        {
            if (ReferenceEquals(stored, joined))
                _branch.Append(node.Selector, frame, ownRow == 0 ? LastSequenceNr : ownRow);
            if (change is not null && ReferenceEquals(stored, events[^1]))
                OnMoved(HeadChangeStored.Of(change), change);
        });
    }

    void OnMoved(HeadChangeStored stored, HeadChange change)
    {
        var hasPoint = Change(stored, change.To);
        Announce(change);
        Trim();
        if (hasPoint)
            Compact();
    }

    void Announce(HeadChange change)
    {
        if (change.Undone.Count > 0)
            ChainLog.Reorganised(Context, change.To.Number, change.Undone.Count, change.Applied.Count);
        // First, so that whoever hears of the change gets answers that include it.
        _queries.Tell(new HeadStored(change.To));
        Context.System.EventStream.Publish(ChainViews.HeadChanged(change));
        foreach (var executed in change.Applied.SelectMany(node => node.Executed))
            Context.System.EventStream.Publish(new RequestExecuted(
                executed.Hash, executed.Frame, executed.Result.ToString()));
        Context.Parent.Tell(new FollowHead(change, PersistenceId, LastSequenceNr));
    }

    /// <summary>Whether this frame has been pruned. Frame 0 is always known.</summary>
    bool IsPruned(ulong number) => number > 0 && number < (_kept?.First ?? 0);

    void Read(ReadSelectors read)
    {
        if (read.Numbers.Any(IsPruned))
        {
            Sender.Tell(new NotKept(IsOfPulses: false, _kept!.First));
            return;
        }
        var held = read.Numbers
            .Select(number => number == 0 ? new BranchEntry(_first.Selector, 0) : _branch.Find(number)).ToArray();
        if (held.Contains(null))
            Load(Sender, read, read.Numbers, held, withFrames: false);
        else
            Sender.Tell(new BranchSelectors(read.Numbers, [.. held.Select(entry => entry!.Value.Selector)]));
    }

    void Read(ReadFrames read)
    {
        if (read.From < _kept?.First)
        {
            Sender.Tell(new NotKept(IsOfPulses: false, _kept!.First));
            return;
        }
        if (read.From > _branch.Head)
        {
            Sender.Tell(new BranchFrames([]));
            return;
        }
        var last = Math.Min(_branch.Head, read.From + (ulong)read.Count - 1);
        var numbers = Enumerable.Range(0, (int)(last - read.From + 1)).Select(i => read.From + (ulong)i).ToArray();
        var held = numbers.Select(_branch.FrameOf).TakeWhile(frame => frame is not null).ToArray();
        if (held.Length > 0)
            Sender.Tell(new BranchFrames(Bounded(held!, read.BytesMax)));
        else
            Load(Sender, read, numbers, [.. numbers.Select(_branch.Find)], withFrames: true);
    }

    /// <summary>Answers a query for frames that are older than the reel.</summary>
    void Answer(AnswerFrames query)
    {
        var last = query.Number!.Value;
        if (last == 0)
        {
            var first = ChainViews.OldFrame(_first.Frame, query.Final);
            query.ReplyTo.Tell(query.IsList ? new ChainFrames([first]) : first);
        }
        else if (IsPruned(last))
            query.ReplyTo.Tell(query.IsList ? new ChainFrames([], _kept!.First)
                : new ChainFrameMissing(last, _kept!.First));
        else
        {
            var count = (int)Math.Min((ulong)query.Limit, last + 1 - Math.Max(_kept?.First ?? 0, 1));
            var numbers = Enumerable.Range(0, count).Select(i => last - (ulong)(count - 1 - i)).ToArray();
            Load(query.ReplyTo, query, numbers, [.. numbers.Select(_branch.Find)], withFrames: true);
        }
    }

    void Load(
        IActorRef replyTo, object query, IReadOnlyList<ulong> numbers, IReadOnlyList<BranchEntry?> held,
        bool withFrames)
    {
        if (_kept is { } kept)
            Background.Run(() => new JournalReads(Context.System.Events(), _settings).ReadAsync(
                kept, numbers, held, withFrames, query, replyTo, Self));
    }

    static void OnRead(BranchRead read) => read.ReplyTo.Tell(read.Query switch
    {
        ReadSelectors query => new BranchSelectors(query.Numbers, [.. read.Entries.Select(entry => entry.Selector)]),
        ReadFrames query => new BranchFrames(Bounded(read.Frames, query.BytesMax)),
        AnswerFrames { IsList: true } query => new ChainFrames(
            [.. read.Frames.Select(frame => ChainViews.OldFrame(frame, query.Final)).Reverse()]),
        AnswerFrames query => read.Frames.Count == 0 ? new ChainFrameMissing(query.Number)
            : ChainViews.OldFrame(read.Frames[0], query.Final) with
            {
                Body = query.WithBody ? read.Frames[0].Body : null,
            },
        _ => throw new System.Diagnostics.UnreachableException(),
    });

    /// <summary>As many as fit, at least one.</summary>
    static Frame[] Bounded(IReadOnlyList<Frame> frames, int bytesMax)
    {
        var (count, bytes) = (0, 0);
        foreach (var frame in frames)
        {
            bytes += frame.SizeBytes;
            if (count > 0 && bytes > bytesMax)
                break;
            count++;
        }
        return [.. frames.Take(count)];
    }
}

/// <summary>Converts frame nodes to the messages that other components receive.</summary>
static class ChainViews
{
    public static HeadChanged HeadChanged(HeadChange change) => new(
        change.To.Header, change.To.Selector, [.. change.Undone.Select(node => node.Selector)],
        [.. change.Applied.Select(Applied)]);

    public static AppliedFrame Applied(FrameNode node) => new(
        node.Header, node.Frame.Body, node.Selector, node.MasterOutputY, node.IsChallenge, node.State.ExecutedUpTo,
        [.. node.Committed.Select(Committed)]);

    public static ShardEntryCommitted Committed(ShardCommit commit)
        => new(commit.Entry, commit.Cut, commit.BaseFrame, commit.Frame);

    public static IReadOnlyList<ShardEntryCommitted> Entries(FrameNode node)
        => [.. node.State.Shards.Values.Select(Committed)];

    /// <param name="final">Frames up to this number are final.</param>
    public static ChainFrame OldFrame(Frame frame, ulong final) => new(
        frame.Header, frame.Header.Selector(), frame.Body.Requests.Count, frame.Body.Work.Count,
        frame.SizeBytes, null, null)
    { IsFinal = frame.Header.Number <= final };
}
