using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>One sync attempt with a primary peer: find the common ancestor, fetch frames and their pulses, have the
/// frames validated in order, then fetch the newest pulses. Other peers supply prefetched ranges (helpers) and confirm
/// pulses (witnesses). Near the head requests are hedged, and the first peer to answer becomes the primary.</summary>
/// <param name="target">The peer's status when the run began.</param>
sealed class SyncRun(ChainSync sync, PeerId peer, SyncStatus target)
{
    /// <summary>How many VDF proofs are verified in advance.</summary>
    const int ExpectedMax = 8;

    static readonly TimeSpan StepTime = TimeSpan.FromSeconds(20);

    /// <summary>During a long sync, a peer that answers more slowly is replaced if another has the frames.</summary>
    static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(1);

    readonly Queue<ValidateFrame> _toValidate = new();
    readonly Queue<FrameHeader> _toPreverify = new();

    /// <summary>Null once a helper has supplied frames of another branch.</summary>
    RangePrefetcher? _prefetcher = new();

    /// <summary>The peer that supplied the newest range; null for the primary.</summary>
    PeerId? _helper;

    /// <summary>The peer that supplied the frame being validated.</summary>
    PeerId _source;
    Bytes32 _lastFetched;

    /// <summary>Frames at the end of the newest range that wait for the next one, which has their witnesses.</summary>
    int _deferred;
    SyncStep? _step;
    Instant _askedAt;
    bool _isSlow;
    int _expected;

    /// <summary>The oldest frame that both nodes keep.</summary>
    ulong _first;

    /// <summary>The newest frame that both branches share, when that is too old for the reel.</summary>
    ulong? _deepFork;

    /// <summary>The pulse that the next step needs.</summary>
    ulong _pulsesUpTo;

    /// <summary>Set while a request to the primary peer is outstanding and may be hedged.</summary>
    HedgedRequests? _hedged;
    Instant _stepEnds;

    /// <summary>The primary peer.</summary>
    public PeerId Peer => peer;

    public Instant Deadline => _hedged?.Due is { } due && due < _stepEnds ? due : _stepEnds;

    /// <summary>The current activity, for the operator.</summary>
    public string Text => _step switch
    {
        SyncStep.Pulses => $"fetching pulses, {sync.Pulses.Newest.Number} of {_pulsesUpTo}",
        SyncStep.Branch branch => $"validating another branch, {branch.Number} of {target.HeadNumber}",
        _ => $"fetching frames, {sync.Head.Number} of {target.HeadNumber}",
    };

    public void Begin()
    {
        if (target.HeadSelector == sync.Head.Selector)
            NeedPulses(target.MasterNumber);
        else
            Probe(sync.Find(peer)!.FramesFrom);
    }

    public void OnReply(PeerId from, SyncMessage? message)
    {
        if (message is NotKept left)
            sync.Find(from)?.OnNotKept(left);
        if (_step is SyncStep.Pulses asked && asked.Witness == from)
        {
            asked.Witnessed = (message as MastersReply)?.Masters ?? [];
            Import(asked);
        }
        if (from != peer)
            return;
        _isSlow |= !IsNear && sync.Now - _askedAt > SlowTime;
        _hedged = null;
        switch (message, _step)
        {
            case (MastersReply { Masters.Count: > 0 } masters, SyncStep.Pulses step):
                step.Given = masters.Masters;
                _stepEnds = sync.Now + SlowTime;
                Import(step);
                break;
            case (SelectorsReply reply, SyncStep.Fork step) when reply.Selectors.Count == step.Numbers.Count:
                step.Theirs = reply.Selectors;
                Compare(step);
                break;
            case (NotKept gone, SyncStep.Fork):
                Probe(gone.From);
                break;
            case (NotKept gone, SyncStep.Frames or SyncStep.Pulses):
                sync.Fail(peer, $"the peer has pruned its history before number {gone.From}");
                break;
            case (FramesReply { Frames: [var first, ..] }, SyncStep.Frames)
                when _helper is not null && first.Header.ParentSelector != _lastFetched:
                RestartWithoutHelpers();
                break;
            case (FramesReply { Frames.Count: > 0 } frames, SyncStep.Frames):
                EnqueueRange(null, frames.Frames);
                break;
            default:
                sync.Fail(peer, "the reply does not match the request");
                break;
        }
    }

    public void OnHedgedReply(SecondAnswered answered)
    {
        var second = answered.Asked.Peer;
        if (_hedged?.IsUsableReply(answered) != true || sync.Find(second)?.Status is not { } status)
            return;
        sync.Find(peer)?.OnOvertaken(_askedAt);
        (peer, target) = (second, status);
        OnReply(second, answered.Reply);
    }

    public void OnFailed(PeerId to, string reason, bool isGone)
    {
        if (to == peer && (isGone || _step is SyncStep.Pulses or SyncStep.Fork or SyncStep.Frames))
            sync.Fail(peer, reason);
        else if (_step is SyncStep.Pulses pulses && pulses.Witness == to)
        {
            sync.Find(to)?.BackOff(sync.Now, isFault: false);
            LoseWitness(pulses);
        }
    }

    public void OnDeadline()
    {
        if (_hedged is not null && sync.Now < _stepEnds)
        {
            if (_hedged.Next(sync.OtherPeersAhead(peer), sync.Now) is { } ask)
                sync.Emit(ask);
        }
        else if (_step is SyncStep.Pulses { Given: not null, Witness: { } witness } pulses)
        {
            sync.Find(witness)?.MarkSlow(sync.Now);
            LoseWitness(pulses);
        }
        else
            sync.Fail(peer, "timed out waiting for a reply");
    }

    // Finding the common ancestor.
    void Probe(ulong first)
    {
        _first = Math.Max(first, sync.KeptFrom!.Value);
        var head = Math.Min(sync.Head.Number, target.HeadNumber);
        if (_first > head)
            sync.Fail(peer, $"frames before {_first} have been pruned, and the lower of the two heads is {head}");
        else
            AskFork(ForkProbe.Exponential(head, _first));
    }

    void AskFork(IReadOnlyList<ulong> numbers)
    {
        sync.Emit(new ReadSelectors(numbers));
        Ask(new SyncStep.Fork(numbers), new GetSelectors(target.Filter, numbers));
    }

    public void OnSelectors(BranchSelectors mine)
    {
        if (_step is SyncStep.Branch { Judged: not null } branch && mine.Numbers.SequenceEqual(branch.Numbers))
            ChooseBranch(branch, mine.Selectors);
        else if (_step is SyncStep.Fork fork && mine.Numbers.SequenceEqual(fork.Numbers))
        {
            fork.Mine = mine.Selectors;
            Compare(fork);
        }
    }

    public void OnLocalFramesPruned()
    {
        // The local history starts after both checkpoints, so it descends from them.
        if (_step is SyncStep.Branch { Judged: not null } branch)
            ChooseBranch(branch, [branch.Final.Selector, branch.Justified.Selector]);
        else
            sync.Fail(peer, "this node pruned the required frames during the sync");
    }

    void Compare(SyncStep.Fork fork)
    {
        if (fork.Mine is null || fork.Theirs is null)
            return;
        var (common, next) = ForkProbe.Narrow(fork.Numbers, fork.Mine, fork.Theirs);
        if (common is null && _first == 0)
            sync.Fail(peer, "no common frame: the peer has a different genesis");
        else if (next.Count > 0)
            AskFork(next);
        else if (common >= sync.Oldest)
            NextFrames(common.Value + 1);
        else
        {
            _deepFork = common ?? _first - 1;
            NeedPulses(target.MasterNumber);
        }
    }

    // Frames, range by range.
    void NextFrames(ulong from)
    {
        if (_prefetcher?.Take(from, _lastFetched, target.MasterNumber) is var (helper, frames))
            EnqueueRange(helper, frames);
        else if (_isSlow && sync.TryReplace(peer, from))
            return;
        else if (from > target.HeadNumber)
            NeedPulses(target.MasterNumber);
        else
        {
            var wanted = (_prefetcher?.First ?? target.HeadNumber + 1) - from;
            var count = (int)Math.Min((ulong)Math.Min(FrameLimits.SyncFramesMax, sync.ReelFrames / 4), wanted);
            var question = new GetFrames(target.Filter, from, count, FrameLimits.SyncBytesMax);
            Ask(new SyncStep.Frames(), question);
            foreach (var range in _prefetcher?.Plan(question, target.HeadNumber, sync.OtherUsablePeers(peer)) ?? [])
                sync.Emit(range);
        }
    }

    public void OnRange(RangeAnswered answered) => _prefetcher?.On(answered);

    /// <summary>Restarts without helpers, after one supplied valid frames of another branch.</summary>
    void RestartWithoutHelpers()
    {
        (_prefetcher, _helper) = (null, null);
        _toValidate.Clear();
        _toPreverify.Clear();
        _expected = 0;
        Probe(_first);
    }

    /// <summary>Queues a range for validation. The VDF proofs of old frames are only sampled.</summary>
    void EnqueueRange(PeerId? helper, IReadOnlyList<Frame> frames)
    {
        _helper = helper;
        var drawn = SpotChecks.Draw(sync.Draw(frames.Count));
        for (var i = 0; i < frames.Count; i++)
        {
            var isSpared = !drawn[i]
                && SpotChecks.IsSettled(
                    frames[i].Header, target.HeadNumber, sync.Now + sync.CalendarOffset, sync.Profile, sync.ReelFrames);
            _toValidate.Enqueue(new ValidateFrame(frames[i], helper ?? peer, isSpared));
            if (!isSpared)
                _toPreverify.Enqueue(frames[i].Header);
        }
        _lastFetched = frames[^1].Header.Selector();
        _deferred = frames[^1].Header.Number < target.HeadNumber && frames.Any(frame => frame.Body.Work.Count > 0)
            ? frames.Count / 2 : 0;
        NeedPulses(frames.Max(frame => frame.Header.MasterNumber));
    }

    void ValidateNext()
    {
        var next = _toValidate.Dequeue();
        var (frame, source, isSpared) = next;
        _source = source!.Value;
        for (; _expected < ExpectedMax && _toPreverify.TryDequeue(out var header); _expected++)
            sync.Emit(new ExpectFrame(header));
        _expected -= isSpared ? 0 : 1;
        Await(new SyncStep.ValidatingFrame(frame.Header));
        sync.Emit(isSpared || frame.Body.Work.Count == 0 ? next : next with
        {
            Successors = [.. _toValidate.Take(WorkWitnesses.SuccessorsMax).Select(later => later.Frame.Header)],
        });
    }

    public void OnJudged(FrameValidated judged)
    {
        if (_step is not SyncStep.ValidatingFrame { Header: var header } || header.HeaderHash() != judged.HeaderHash)
            return;
        if (judged.Joined)
        {
            sync.MarkKnown(header.Selector());
            if (_toValidate.Count > _deferred)
                ValidateNext();
            else
                Store(header.Number);
        }
        else if (judged.Waits)
            HandOffWaitingFrames(header.Number, judged.Reason);
        else
            sync.Fail(_source, $"frame {header.Number} was not accepted: "
                + (judged.Reject == FrameReject.None ? judged.Reason : judged.Reject.ToString()),
                isFault: judged.Reject != FrameReject.None);
    }

    /// <summary>Waits for the ledger and the scores. They can recover only from a frame in the reel, so they must not
    /// be far behind at a crash.</summary>
    void Store(ulong number)
    {
        Await(new SyncStep.Storing(number));
        sync.Emit(new StoreFrames(number));
    }

    public void OnStored(ulong number)
    {
        if (_step is SyncStep.Storing storing && storing.Number == number && --storing.Journals == 0)
            NextFrames(number + 1 + (ulong)_toValidate.Count);
    }

    /// <summary>Ends the run without a penalty. The validator retries the waiting frame and its descendants.</summary>
    void HandOffWaitingFrames(ulong number, string reason)
    {
        foreach (var later in _toValidate)
            sync.Emit(later);
        sync.Emit(new SyncWaits(number, reason));
        sync.Pause();
    }

    // Pulses, as far as the next step needs them.
    void NeedPulses(ulong upTo)
    {
        _pulsesUpTo = upTo;
        if (upTo >= sync.Pulses.Next)
            AskPulses();
        else if (_toValidate.Count > 0)
            ValidateNext();
        else if (_deepFork is null)
            sync.Finish(peer);
        else
        {
            Await(new SyncStep.Branch());
            sync.Emit(new ValidateBranch(peer, target.HeadNumber));
        }
    }

    /// <summary>Requests pulses, and old ones also from a random witness. If both agree, sampling is enough.</summary>
    void AskPulses()
    {
        var witnesses = sync.OtherUsablePeers(peer).Select(pair => ((PeerId?)pair.Key, UpTo: SpotChecks.SettledUpTo(
                target.MasterNumber, pair.Value.Status!.MasterNumber, sync.ReelFrames)))
            .Where(other => other.UpTo >= sync.Pulses.Next).ToArray();
        var (witness, upTo) = witnesses is [] ? (null, _pulsesUpTo) : witnesses[sync.Draw(1)[0] % witnesses.Length];
        var question = new GetMasters(sync.Pulses.Next,
            (int)Math.Min(FrameLimits.SyncFramesMax, Math.Min(upTo, _pulsesUpTo) - sync.Pulses.Newest.Number));
        Ask(new SyncStep.Pulses(witness), question);
        if (witness is { } second)
            sync.Emit(new AskPeer(second, question));
    }

    /// <summary>Without a witness all these pulses are verified. The next batch picks another witness.</summary>
    void LoseWitness(SyncStep.Pulses asked)
    {
        asked.Witness = null;
        Import(asked);
    }

    /// <summary>Imports the pulses once the primary peer and the witness, if any, have answered.</summary>
    void Import(SyncStep.Pulses asked)
    {
        if (asked.Given is not { } pulses || (asked.Witness is not null && asked.Witnessed is null))
            return;
        var isSettled = asked.Witnessed is { } others && SpotChecks.AreAlike(pulses, others);
        Await(new SyncStep.Importing(pulses[^1].Number));
        sync.Emit(new ImportMasters(pulses, isSettled ? SpotChecks.Draw(sync.Draw(pulses.Count)) : null));
        // Gossip may have been quicker.
        OnPulse();
    }

    public void OnPulse()
    {
        if (_step is SyncStep.Importing importing && sync.Pulses.Newest.Number >= importing.UpTo)
            NeedPulses(_pulsesUpTo);
    }

    public void OnRefused(MastersRefused refused)
    {
        if (_step is SyncStep.Importing)
            sync.Fail(peer, $"pulse {refused.Number} was not accepted", refused.IsForged);
    }

    // Fork choice for a deep fork.
    public void OnJudging(BranchJudging judging)
    {
        if (_step is not SyncStep.Branch branch || judging.Peer != peer)
            return;
        branch.Number = judging.Number;
        Await(branch);
        sync.Emit(sync.State);
    }

    public void OnJudged(BranchValidated judged, Checkpoint final, Checkpoint justified)
    {
        if (_step is not SyncStep.Branch branch || judged.Peer != peer)
            return;
        (branch.Judged, branch.Final, branch.Justified) = (judged, final, justified);
        sync.Emit(new ReadSelectors(branch.Numbers));
    }

    public void OnRefused(BranchRefused refused)
    {
        if (_step is not SyncStep.Branch || refused.Peer != peer)
            return;
        if (refused.Fault == BranchFault.LeavesFinal)
            sync.Find(peer)?.OnLosingFork();
        sync.Find(peer)?.IsOnUnverifiableFork = refused.Fault == BranchFault.FramesGone;
        sync.Fail(peer, refused.Reason, refused.Fault == BranchFault.Forged);
    }

    /// <param name="mine">This node's selectors at the numbers of the final and the justified checkpoint.</param>
    void ChooseBranch(SyncStep.Branch branch, IReadOnlyList<Bytes32> mine)
    {
        var (judged, fork) = (branch.Judged!, _deepFork!.Value);
        if (judged.Start is { } start && judged.IsBetterThan(
            fork, sync.Head, branch.Final, mine[0] == branch.Final.Selector, branch.Justified,
            mine[1] == branch.Justified.Selector))
            sync.Emit(new TakeBranch(start, fork));
        else
            sync.Find(peer)?.OnLosingFork();
        sync.MarkKnown(judged.Head.Selector);
        sync.Pause();
    }

    bool IsNear => target.HeadNumber <= sync.Head.Number + HedgedRequests.BehindMax
        && target.MasterNumber <= sync.Pulses.Newest.Number + HedgedRequests.BehindMax;

    void Await(SyncStep step) => (_step, _stepEnds, _hedged) = (step, sync.Now + StepTime, null);

    void Ask(SyncStep step, SyncMessage question)
    {
        Await(step);
        _askedAt = sync.Now;
        if (IsNear && step is not SyncStep.Pulses { Witness: not null })
            _hedged = new HedgedRequests(question, sync.Now);
        sync.Emit(new AskPeer(peer, question));
    }
}
