using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.OpenChain;

/// <summary>One run of a validator's process: the production cores, wired as the chain's actors wire them.</summary>
sealed class Replica
{
    const int RecentSlots = 32, ReminderTicks = 8;

    static readonly TimeSpan Tick = TimeSpan.FromSeconds(2), ProofTime = TimeSpan.FromMilliseconds(50);

    readonly OpenNetwork _net;
    readonly OpenLedger _ledger;
    readonly ReplicaDisk _disk;
    readonly FrameValidator _judge;
    readonly Round _round;
    readonly SeedWork _seeds;
    readonly SimProcess? _process;
    Instant? _deadline;
    Bytes32? _proving;
    ulong _nextPulse;
    int _ticks;

    public Replica(OpenNetwork net, Party party, ReplicaDisk disk)
    {
        (_net, _ledger, _disk, Party, _process) = (net, net.Ledger, disk, party, party.Node.Process);
        _judge = new FrameValidator(_ledger.Rules, disk.Key.Address, Reel, net.Pulses) { Executed = net.Checks.Frames };
        _round = new Round(_ledger.Rules, disk.Key.Address, peersMin: 0);
        _seeds = new SeedWork(_ledger.Rules, disk.Key.Public, disk.Key.Seed);
        Finality = new Finality(_ledger.Genesis, _ledger.Signatures, disk.Key.Address, disk.Key.Seed);
    }

    public Party Party { get; }

    public Finality Finality { get; }

    public TimeReel Reel => _disk.Reel;

    /// <summary>The second copy of a dishonest validator, on the other side of a split.</summary>
    public bool IsTwin => !ReferenceEquals(_disk, Party.Disk);

    public bool IsAlive => Party.Node.Process == _process && Party.Replicas.Contains(this);

    Instant Now => _net.ClockOf(Party);

    public void Start() => Run(() =>
    {
        foreach (var stored in _disk.Votes)
            Finality.Apply(stored);
        Finality.Follow(0, BranchOfHead().Reverse(), Reel.Head, IsRecent(Reel.Head));
        foreach (var node in Reel.Frames)
            Finality.OnFrame(node);
        _round.OnReady(Reel.Head, _disk.Proposals.GetValueOrDefault(Reel.Head.Selector));
        _round.OnSync(new SyncState(true, 0, ""));
        _round.OnTurn(LeaderTurn.Of(Reel.Head, _disk.Key.Address, _ledger.Profile));
        _judge.OnJustified(Finality.Justified.Selector, Finality.Final.Selector);
        OnTick();
    });

    /// <summary>Feeds the cores one input, and carries out all that follows from it.</summary>
    public void Run(Action input)
    {
        _round.Now = Now;
        _round.OnPulse(_net.Pulses);
        input();
        Settle();
        if (_round.Deadline == _deadline || (_deadline = _round.Deadline) is not { } deadline)
            return;
        After(deadline - Now, () =>
        {
            if (_round.Deadline == deadline)
                _round.OnDeadline();
        });
    }

    public void OnRequest(Request request)
    {
        if (_ledger.Rules.IsPaidFor(request, Reel.Head))
            _round.Requests.Add(request);
    }

    void Settle()
    {
        while (true)
        {
            if (_judge.TryTake(out var decision))
                CarryOut(decision);
            else if (Finality.Next() is { } record)
                Store(record);
            else if (_round.TryTake(out var effect))
                CarryOut(effect);
            else
                return;
        }
    }

    void OnTick()
    {
        if (_ticks++ % ReminderTicks == 0)
            PublishVote();
        Sync();
        After(Tick, OnTick);
    }

    /// <summary>A random peer sends the frames of its branch that this node lacks.</summary>
    void Sync() => _net.SendToAny(this, peer =>
    {
        FrameNode[] missing = [.. peer.BranchOfHead().TakeWhile(node => Reel.Find(node.Selector) is null).Reverse()];
        if (missing.Length == 0)
            return;
        _net.Send(peer, this, _ =>
        {
            foreach (var node in missing.TakeWhile(node => Reel.Find(node.Header.ParentSelector) is not null))
                Judge(new ValidateFrame(node.Frame, null));
        });
    });

    IEnumerable<FrameNode> BranchOfHead()
    {
        for (var node = Reel.Head; node is not null; node = Reel.Find(node.Header.ParentSelector))
            yield return node;
    }

    void Judge(ValidateFrame frame)
    {
        if (frame.Frame.Header.MasterNumber >= _nextPulse)
        {
            _nextPulse = _net.Pulses.Next;
            _judge.OnPulse(_net.Pulses, Now);
        }
        _judge.On(frame, Now);
        Settle();
    }

    void CarryOut(FrameDecision decision)
    {
        switch (decision)
        {
            case CheckProof(var hash, var header):
                _judge.OnProof(hash, VdfVerdict.OfToken(_ledger.IsProof(header.VdfInput(), header.VdfOutput)), Now);
                break;
            case CheckSeedStep(var hash, var step):
                _judge.OnProof(hash, VdfVerdict.OfToken(_ledger.IsProof(step.Input, step.Output)), Now);
                break;
            case LookAgain again:
                After(again.After, () => _judge.Resume(again.HeaderHash, Now));
                break;
            case ParentMissing:
                Sync();
                break;
            case AppendFrame(var node, var change):
                _net.Checks.OnFrame(node);
                Finality.OnFrame(node);
                if (change is not null)
                    Follow(change);
                break;
            case MoveHead move:
                Follow(move.Change);
                break;
            case EquivocationFound twins:
                Finality.On(twins.Evidence);
                break;
            case FrameValidated { Verdict: Verdict.Reject } judged:
                _net.Checks.OnRejected(Party, judged);
                break;
        }
    }

    void Follow(HeadChange change)
    {
        Finality.Follow(change.Fork, change.Applied, change.To, IsRecent(change.To));
        Finality.OnIncluded(change.Applied.Where(IsRecent).SelectMany(static node => node.Frame.Body.Votes));
        _round.OnHead(change);
        _round.OnTurn(LeaderTurn.Of(change.To, _disk.Key.Address, _ledger.Profile));
        _seeds.OnHead(change.To);
        if (_seeds.IsRepeatDue)
            PublishStep();
        if (_proving == _seeds.ToProve || (_proving = _seeds.ToProve) is not { } input || _net.Censors(Party))
            return;
        After(ProofTime, () =>
        {
            if (_seeds.OnValid(new SeedStep(input, _ledger.Prove(input))))
                PublishStep();
        });
    }

    void Store(object record)
    {
        Finality.Apply(record);
        _disk.Votes = Finality.Stored();
        if (record is Vote)
            PublishVote();
        else if (record is FinalityCertificate)
            _judge.OnJustified(Finality.Justified.Selector, Finality.Final.Selector);
        _net.Checks.OnStored(this, record);
    }

    void CarryOut(RoundEffect effect)
    {
        switch (effect)
        {
            case CutWork cut:
                Lead(cut.Challenge);
                break;
            case ProveFrame(var run, var header):
                After(ProofTime, () => _round.OnProved(run, _ledger.Prove(header.VdfInput())));
                break;
            case ProposeFrame((var header, var body)):
                var signed = new Frame(header.Signed(_disk.Key.Seed, _ledger.Signatures), body);
                _disk.Proposals.TryAdd(header.ParentSelector, signed);
                _round.OnStored(_disk.Proposals[header.ParentSelector]);
                break;
            case PublishFrame(var frame):
                _net.Broadcast(this, peer => peer.Judge(new ValidateFrame(frame, null) { IsUnsolicited = true }));
                Judge(new ValidateFrame(frame, null));
                break;
        }
    }

    void Lead(FrameNode parent)
    {
        var censors = _net.Censors(Party);
        _round.OnVotes(censors ? [] : Finality.Votes(), Party.IsDishonest ? [] : [.. Finality.Breaches.Values]);
        if (censors)
            _round.Requests.Forget(ulong.MaxValue);
        else if (_seeds.Ready is { } step)
            _round.OnSeedStep(step);
        _round.OnWork(new WorkCut(parent, []));
    }

    void PublishVote()
    {
        if (Finality.ToTell is { } vote)
            _net.Broadcast(this, peer => peer.Finality.On(vote));
    }

    void PublishStep()
    {
        var request = _seeds.Ready!;
        _net.Broadcast(this, peer =>
        {
            if (peer._seeds.Admit(request, out _) is { } step && _ledger.IsProof(step.Input, step.Output))
                peer._seeds.OnValid(step);
        });
    }

    bool IsRecent(FrameNode node)
        => (Now - node.Header.Timestamp).TotalMilliseconds <= RecentSlots * _ledger.Profile.SlotMilliseconds;

    /// <summary>The timers of a frozen process wait.</summary>
    void After(TimeSpan delay, Action input) => _net.World.At(_net.World.Now + delay, () =>
    {
        if (IsAlive && Party.Node.IsUp)
            Run(input);
        else if (IsAlive)
            After(Tick, input);
    });
}
