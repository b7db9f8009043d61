using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Catching up with the branch of one peer: finds the fork by selectors (exponential, then finer), fetches
/// frames with the pulses they need, has them judged one by one, then fetches the newest pulses. Other peers help with
/// ranges of frames, and as witnesses of pulses; where little is missing, one that answers first takes its place.
/// </summary>
/// <param name="target">What the peer had when the run began.</param>
sealed class SyncRun(ChainSync sync, PeerId peer, SyncStatus target)
{
    /// <summary>Delay proofs that are checked before their turn.</summary>
    const int ExpectedMax = 8;

    static readonly TimeSpan StepTime = TimeSpan.FromSeconds(20);

    /// <summary>Who takes longer to answer holds up a node that has much to fetch, if others have it too.</summary>
    static readonly TimeSpan SlowTime = TimeSpan.FromSeconds(1);

    readonly Queue<JudgeFrame> _toJudge = new();
    readonly Queue<FrameHeader> _toExpect = new();

    /// <summary>Null once a helper has led onto another branch.</summary>
    RangesAhead? _ahead = new();

    /// <summary>Who gave the newest range, unless the run's own peer did.</summary>
    PeerId? _helper;

    /// <summary>Who gave the frame that is being judged.</summary>
    PeerId _source;
    Bytes32 _lastFetched;

    /// <summary>Frames at the end of the newest range that wait for the next one, which has their witnesses.</summary>
    int _deferred;
    SyncStep? _step;
    Instant _askedAt;
    bool _isSlow;
    int _expected;

    /// <summary>One of the two nodes has nothing before this frame.</summary>
    ulong _first;

    /// <summary>The newest frame that both branches share, when that is too old for the reel.</summary>
    ulong? _farFork;

    /// <summary>The pulse without which it does not go on.</summary>
    ulong _pulsesUpTo;

    /// <summary>Null unless the run's own peer owes an answer that others may give too.</summary>
    SecondPeers? _seconds;
    Instant _stepEnds;

    public Instant Deadline => _seconds?.Due is { } due && due < _stepEnds ? due : _stepEnds;

    /// <summary>What goes on, for people.</summary>
    public string Text => _step switch
    {
        SyncStep.Pulses => $"fetching pulses, {sync.Line.Newest.Number} of {_pulsesUpTo}",
        SyncStep.Branch branch => $"judging another branch, {branch.Number} of {target.HeadNumber}",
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
        _seconds = null;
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
                sync.Fail(peer, $"it has them from {gone.From} on");
                break;
            case (FramesReply { Frames: [var first, ..] }, SyncStep.Frames)
                when _helper is not null && first.Header.ParentSelector != _lastFetched:
                GoOnAlone();
                break;
            case (FramesReply { Frames.Count: > 0 } frames, SyncStep.Frames):
                Take(null, frames.Frames);
                break;
            default:
                sync.Fail(peer, "a reply that does not fit");
                break;
        }
    }

    public void OnSecond(SecondAnswered answered)
    {
        var second = answered.Asked.Peer;
        if (_seconds?.Fits(answered) != true || sync.Find(second)?.Status is not { } status)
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
            sync.Find(to)?.Park(sync.Now, isFault: false);
            LoseWitness(pulses);
        }
    }

    public void OnDeadline()
    {
        if (_seconds is not null && sync.Now < _stepEnds)
        {
            if (_seconds.Next(sync.AheadBeside(peer), sync.Now) is { } ask)
                sync.Do(ask);
        }
        else if (_step is SyncStep.Pulses { Given: not null, Witness: { } witness } pulses)
        {
            sync.Find(witness)?.Rest(sync.Now);
            LoseWitness(pulses);
        }
        else
            sync.Fail(peer, "no answer in time");
    }

    // Where the branches parted.
    void Probe(ulong first)
    {
        _first = Math.Max(first, sync.KeptFrom!.Value);
        var head = Math.Min(sync.Head.Number, target.HeadNumber);
        if (_first > head)
            sync.Fail(peer, $"it has frames from {_first} on, and this node's head is {head}");
        else
            AskFork(ForkProbe.Exponential(head, _first));
    }

    void AskFork(IReadOnlyList<ulong> numbers)
    {
        sync.Do(new ReadSelectors(numbers));
        Ask(new SyncStep.Fork(numbers), new GetSelectors(target.Filter, numbers));
    }

    public void OnSelectors(BranchSelectors mine)
    {
        if (_step is SyncStep.Branch { Judged: not null } branch && mine.Numbers.SequenceEqual(branch.Numbers))
            Choose(branch, mine.Selectors);
        else if (_step is SyncStep.Fork fork && mine.Numbers.SequenceEqual(fork.Numbers))
        {
            fork.Mine = mine.Selectors;
            Compare(fork);
        }
    }

    public void OnOwnGone()
    {
        // It began behind them, when both had been decided.
        if (_step is SyncStep.Branch { Judged: not null } branch)
            Choose(branch, [branch.Final.Selector, branch.Justified.Selector]);
        else
            sync.Fail(peer, "frames of this node went meanwhile");
    }

    void Compare(SyncStep.Fork fork)
    {
        if (fork.Mine is null || fork.Theirs is null)
            return;
        var (common, next) = ForkProbe.Narrow(fork.Numbers, fork.Mine, fork.Theirs);
        if (common is null && _first == 0)
            sync.Fail(peer, "no common frame: another genesis");
        else if (next.Count > 0)
            AskFork(next);
        else if (common >= sync.Oldest)
            NextFrames(common.Value + 1);
        else
        {
            _farFork = common ?? _first - 1;
            NeedPulses(target.MasterNumber);
        }
    }

    // Frames, range by range.
    void NextFrames(ulong from)
    {
        if (_ahead?.Take(from, _lastFetched, target.MasterNumber) is var (helper, frames))
            Take(helper, frames);
        else if (_isSlow && sync.TryReplace(peer, from))
            return;
        else if (from > target.HeadNumber)
            NeedPulses(target.MasterNumber);
        else
        {
            var wanted = (_ahead?.First ?? target.HeadNumber + 1) - from;
            var count = (int)Math.Min((ulong)Math.Min(FrameLimits.SyncFramesMax, sync.ReelFrames / 4), wanted);
            var question = new GetFrames(target.Filter, from, count, FrameLimits.SyncBytesMax);
            Ask(new SyncStep.Frames(), question);
            foreach (var range in _ahead?.Plan(question, target.HeadNumber, sync.UsableBeside(peer)) ?? [])
                sync.Do(range);
        }
    }

    public void OnRange(RangeAnswered answered) => _ahead?.On(answered);

    /// <summary>A helper's frames were valid, but of another branch.</summary>
    void GoOnAlone()
    {
        (_ahead, _helper) = (null, null);
        _toJudge.Clear();
        _toExpect.Clear();
        _expected = 0;
        Probe(_first);
    }

    /// <summary>Of frames of long ago only some have their delay proofs checked.</summary>
    void Take(PeerId? helper, IReadOnlyList<Frame> frames)
    {
        _helper = helper;
        var drawn = SpotChecks.Draw(sync.Draw(frames.Count));
        for (var i = 0; i < frames.Count; i++)
        {
            var isSpared = !drawn[i]
                && SpotChecks.IsSettled(
                    frames[i].Header, target.HeadNumber, sync.Now + sync.CalendarOffset, sync.Profile, sync.ReelFrames);
            _toJudge.Enqueue(new JudgeFrame(frames[i], helper ?? peer, isSpared));
            if (!isSpared)
                _toExpect.Enqueue(frames[i].Header);
        }
        _lastFetched = frames[^1].Header.Selector();
        _deferred = frames[^1].Header.Number < target.HeadNumber && frames.Any(frame => frame.Body.Work.Count > 0)
            ? frames.Count / 2 : 0;
        NeedPulses(frames.Max(frame => frame.Header.MasterNumber));
    }

    void JudgeNext()
    {
        var next = _toJudge.Dequeue();
        var (frame, source, isSpared) = next;
        _source = source!.Value;
        for (; _expected < ExpectedMax && _toExpect.TryDequeue(out var header); _expected++)
            sync.Do(new ExpectFrame(header));
        _expected -= isSpared ? 0 : 1;
        Await(new SyncStep.Judging(frame.Header));
        sync.Do(isSpared || frame.Body.Work.Count == 0 ? next : next with
        {
            Successors = [.. _toJudge.Take(WorkWitnesses.SuccessorsMax).Select(later => later.Frame.Header)],
        });
    }

    public void OnJudged(FrameJudged judged)
    {
        if (_step is not SyncStep.Judging { Header: var header } || header.HeaderHash() != judged.HeaderHash)
            return;
        if (judged.Joined)
        {
            sync.Know(header.Selector());
            if (_toJudge.Count > _deferred)
                JudgeNext();
            else
                Store(header.Number);
        }
        else if (judged.Waits)
            Leave(header.Number, judged.Reason);
        else
            sync.Fail(_source, $"frame {header.Number} did not join: "
                + (judged.Reject == FrameReject.None ? judged.Reason : judged.Reject.ToString()),
                isFault: judged.Reject != FrameReject.None);
    }

    /// <summary>Ledger and scores recover only from a frame that the reel holds: a crash must not find them far behind
    /// it.</summary>
    void Store(ulong number)
    {
        Await(new SyncStep.Storing(number));
        sync.Do(new StoreFrames(number));
    }

    public void OnStored(ulong number)
    {
        if (_step is SyncStep.Storing storing && storing.Number == number && --storing.Journals == 0)
            NextFrames(number + 1 + (ulong)_toJudge.Count);
    }

    /// <summary>The frame joins by itself and takes those behind it along; nobody is to blame.</summary>
    void Leave(ulong number, string reason)
    {
        foreach (var later in _toJudge)
            sync.Do(later);
        sync.Do(new SyncWaits(number, reason));
        sync.Pause();
    }

    // Pulses, as far as the next step needs them.
    void NeedPulses(ulong upTo)
    {
        _pulsesUpTo = upTo;
        if (upTo >= sync.Line.Next)
            AskPulses();
        else if (_toJudge.Count > 0)
            JudgeNext();
        else if (_farFork is null)
            sync.Finish(peer);
        else
        {
            Await(new SyncStep.Branch());
            sync.Do(new JudgeBranch(peer, target.HeadNumber));
        }
    }

    /// <summary>Also of another peer that has them for long, by chance: what both give alike needs no full check.
    /// </summary>
    void AskPulses()
    {
        var witnesses = sync.UsableBeside(peer).Select(pair => ((PeerId?)pair.Key, UpTo: SpotChecks.SettledUpTo(
                target.MasterNumber, pair.Value.Status!.MasterNumber, sync.ReelFrames)))
            .Where(other => other.UpTo >= sync.Line.Next).ToArray();
        var (witness, upTo) = witnesses is [] ? (null, _pulsesUpTo) : witnesses[sync.Draw(1)[0] % witnesses.Length];
        var question = new GetMasters(sync.Line.Next,
            (int)Math.Min(FrameLimits.SyncFramesMax, Math.Min(upTo, _pulsesUpTo) - sync.Line.Newest.Number));
        Ask(new SyncStep.Pulses(witness), question);
        if (witness is { } second)
            sync.Do(new AskPeer(second, question));
    }

    /// <summary>Then all of these pulses are checked; the next ones have another witness.</summary>
    void LoseWitness(SyncStep.Pulses asked)
    {
        asked.Witness = null;
        Import(asked);
    }

    /// <summary>Both have answered, or there is no witness.</summary>
    void Import(SyncStep.Pulses asked)
    {
        if (asked.Given is not { } pulses || (asked.Witness is not null && asked.Witnessed is null))
            return;
        var isSettled = asked.Witnessed is { } others && SpotChecks.AreAlike(pulses, others);
        Await(new SyncStep.Importing(pulses[^1].Number));
        sync.Do(new ImportMasters(pulses, isSettled ? SpotChecks.Draw(sync.Draw(pulses.Count)) : null));
        // Gossip may have been quicker.
        OnPulse();
    }

    public void OnPulse()
    {
        if (_step is SyncStep.Importing importing && sync.Line.Newest.Number >= importing.UpTo)
            NeedPulses(_pulsesUpTo);
    }

    public void OnRefused(MastersRefused refused)
    {
        if (_step is SyncStep.Importing)
            sync.Fail(peer, $"pulse {refused.Number} did not join", refused.IsForged);
    }

    // Which branch is the better one, when they parted long ago.
    public void OnJudging(BranchJudging judging)
    {
        if (_step is not SyncStep.Branch branch || judging.Peer != peer)
            return;
        branch.Number = judging.Number;
        Await(branch);
        sync.Do(sync.State);
    }

    public void OnJudged(BranchJudged judged, Checkpoint final, Checkpoint justified)
    {
        if (_step is not SyncStep.Branch branch || judged.Peer != peer)
            return;
        (branch.Judged, branch.Final, branch.Justified) = (judged, final, justified);
        sync.Do(new ReadSelectors(branch.Numbers));
    }

    public void OnRefused(BranchRefused refused)
    {
        if (_step is not SyncStep.Branch || refused.Peer != peer)
            return;
        if (refused.Fault == BranchFault.LeavesFinal)
            sync.Find(peer)?.OnLesser();
        sync.Find(peer)?.IsApart = refused.Fault == BranchFault.FramesGone;
        sync.Fail(peer, refused.Reason, refused.Fault == BranchFault.Forged);
    }

    /// <param name="mine">Selectors of this node's branch where the votes have decided.</param>
    void Choose(SyncStep.Branch branch, IReadOnlyList<Bytes32> mine)
    {
        var (judged, fork) = (branch.Judged!, _farFork!.Value);
        if (judged.Start is { } start && judged.IsBetterThan(
            fork, sync.Head, branch.Final, mine[0] == branch.Final.Selector, branch.Justified,
            mine[1] == branch.Justified.Selector))
            sync.Do(new TakeBranch(start, fork));
        else
            sync.Find(peer)?.OnLesser();
        sync.Know(judged.Head.Selector);
        sync.Pause();
    }

    bool IsNear => target.HeadNumber <= sync.Head.Number + SecondPeers.BehindMax
        && target.MasterNumber <= sync.Line.Newest.Number + SecondPeers.BehindMax;

    void Await(SyncStep step) => (_step, _stepEnds, _seconds) = (step, sync.Now + StepTime, null);

    void Ask(SyncStep step, SyncMessage question)
    {
        Await(step);
        _askedAt = sync.Now;
        if (IsNear && step is not SyncStep.Pulses { Witness: not null })
            _seconds = new SecondPeers(question, sync.Now);
        sync.Do(new AskPeer(peer, question));
    }
}
