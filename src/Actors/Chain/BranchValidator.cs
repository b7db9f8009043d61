using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Proving;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>sync/branch: fetches a branch that diverged before the oldest frame of the reel, and validates it as a
/// <see cref="DeepFork"/>. Progress is kept between requests, because both branches grow while they are
/// compared.</summary>
sealed class BranchValidator : ReceiveActor, IInspectable
{
    /// <summary>A batch has more proofs than the verifiers' queue takes, and a forged one ends it early.</summary>
    const int ChecksAtOnce = 32;

    static readonly TimeSpan RequestDeadline = TimeSpan.FromSeconds(5);

    readonly ChainSettings _settings;
    readonly ChainRules _rules;
    readonly VdfProfile _vdf;
    readonly MasterFrame _firstPulse;
    readonly IActorRef _master;
    readonly IActorRef _anchor;
    readonly Queue<Frame> _frames = new();
    readonly HashSet<VerifyVdf> _checks = new(ReferenceEqualityComparer.Instance);

    /// <summary>Those of the checks that the verifiers have not been given yet.</summary>
    readonly Queue<VerifyVdf> _unsent = new();
    ValidateBranch? _asked;
    DeepFork? _branch;

    /// <summary>How far validation has been rewound because the peer's frames did not continue the branch.</summary>
    RewindLevel _back;

    /// <summary>The peer's remaining frames are too new to validate.</summary>
    bool _isLast;

    public BranchValidator(ChainSettings settings, PulseWindow line, IActorRef master, IActorRef anchor)
    {
        (_settings, _master, _anchor, _firstPulse) = (settings, master, anchor, line.First);
        _rules = new ChainRules(settings.Genesis, settings.Rewards, settings.Signatures);
        _vdf = VdfLink.Profile(_rules.Profile);
        Receive<ValidateBranch>(Begin);
        Receive<AnchorRead>(anchored =>
        {
            _branch = new DeepFork(_rules, anchored.Start ?? new ChainStart(_rules.First(line), _firstPulse, []),
                _firstPulse, settings.ReelFrames, settings.SnapshotFrames);
            Fetch();
        });
        Receive<ResponseReceived>(response =>
        {
            if (_asked?.Peer == response.From && _frames.Count == 0 && _checks.Count == 0)
                Take(PeerProtocols.Sync.Read(response));
        });
        Receive<RequestFailed>(failed =>
        {
            if (_asked?.Peer == failed.To)
                Refuse(failed.Reason);
        });
        Receive<MastersReply>(OnPulses);
        Receive<NotKept>(gone => Refuse(
            $"this node has pruned the pulses before {gone.From}", BranchFault.FramesGone));
        Receive<VdfVerified>(OnVerified);
    }

    enum RewindLevel
    {
        None,
        ToStart,
        ToAnchor,
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["judging"] = _asked is null ? "nothing" : $"{_asked.Peer}",
        ["frame"] = $"{_branch?.Head.Number}",
    };

    void Begin(ValidateBranch judge)
    {
        Drop();
        (_asked, _back, _isLast) = (judge, RewindLevel.None, false);
        if (_branch is null)
            _anchor.Tell(ReadAnchor.Instance);
        else
            Fetch();
    }

    void Fetch()
    {
        if (_asked is not { } asked)
            return;
        Context.Parent.Tell(new BranchJudging(asked.Peer, _branch!.Head.Number));
        _settings.Net.Tell(PeerProtocols.Sync.Request(asked.Peer, new GetFrames(
            _settings.Genesis.Filter, _branch.Head.Number + 1, FrameLimits.SyncFramesMax,
            FrameLimits.SyncBytesMax), RequestDeadline));
    }

    void Take(SyncMessage? reply)
    {
        switch (reply)
        {
            case FramesReply { Frames: [] }:
                End();
                break;
            case FramesReply frames when _branch!.Continues(frames.Frames[0]):
                foreach (var frame in frames.Frames)
                    _frames.Enqueue(frame);
                Validate();
                break;
            case FramesReply:
                Rewind();
                break;
            case NotKept gone:
                Refuse($"the peer has pruned the frames before {gone.From}", BranchFault.FramesGone);
                break;
            default:
                Refuse("the reply does not match the request");
                break;
        }
    }

    /// <summary>The peer's branch differs from the validated one. Rewinds to its snapshot, then to the
    /// anchor.</summary>
    void Rewind()
    {
        if (_back == RewindLevel.ToAnchor)
        {
            Refuse($"the peer's branch lacks frame {_branch!.From}, which is final", BranchFault.LeavesFinal);
            return;
        }
        _back++;
        _branch = _back == RewindLevel.ToStart ? _branch!.Back() : null;
        if (_branch is not null)
            Fetch();
        else
        {
            _back = RewindLevel.ToAnchor;
            _anchor.Tell(ReadAnchor.Instance);
        }
    }

    void Validate()
    {
        var now = Clock.Now(Context.System);
        while (_frames.TryPeek(out var frame))
        {
            if (!_branch!.Continues(frame))
            {
                Refuse("the peer's frames do not form a chain", BranchFault.Forged);
                return;
            }
            if (frame.Header.MasterNumber >= _branch.NextPulse)
            {
                _master.Tell(new ReadMasters(_branch.NextPulse, FrameLimits.SyncFramesMax));
                return;
            }
            var reject = _branch.Take(frame, now);
            if (_isLast = reject is null)
                break;
            if (reject != FrameReject.None)
            {
                Refuse($"frame {frame.Header.Number}: {reject}", BranchFault.Forged);
                return;
            }
            _frames.Dequeue();
            if (SeedStep.In(frame.Body) is { } step)
                Plan(VdfLink.CheckOf(step, _rules.Profile));
            if (SpotChecks.ApplyAfter(_branch.Head.State) && !IsSampled(frame.Header, now))
                continue;
            Plan(new(frame.Header.VdfInput().ToArray(), frame.Header.Difficulty, frame.Header.VdfOutput, _vdf));
            foreach (var ticket in frame.Body.Requests.Where(Ticket.IsKindOf))
                Plan(VdfLink.CheckOf(ticket, _rules.Profile));
        }
        Check();
    }

    void Plan(VerifyVdf check)
    {
        _checks.Add(check);
        _unsent.Enqueue(check);
    }

    void Check()
    {
        _frames.Clear();
        while (_checks.Count - _unsent.Count < ChecksAtOnce && _unsent.TryDequeue(out var check))
            _settings.Verifiers.Tell(check);
        if (_checks.Count == 0)
            FetchOrFinish();
    }

    void FetchOrFinish()
    {
        if (_isLast) End();
        else Fetch();
    }

    bool IsSampled(FrameHeader header, Instant now) => SpotChecks.Draw(_settings.RandomBytes(1))[0]
        || !SpotChecks.IsSettled(header, _asked!.Head, now, _rules.Profile, _settings.ReelFrames);

    void OnPulses(MastersReply pulses)
    {
        if (_asked is null || _frames.Count == 0)
            return;
        var next = _branch!.NextPulse;
        _branch.Add(pulses.Masters);
        if (_isLast = _branch.NextPulse == next)
            Check();
        else
            Validate();
    }

    void OnVerified(VdfVerified verified)
    {
        if (!_checks.Remove(verified.Request))
            return;
        if (!verified.Verdict.IsValid)
        {
            _branch = null;
            Refuse($"a VDF proof was not accepted: {verified.Verdict}",
                verified.Verdict.IsInvalid ? BranchFault.Forged : BranchFault.None);
        }
        else
            Check();
    }

    void End()
    {
        Context.Parent.Tell(new BranchValidated(
            _asked!.Peer, _branch!.Head, _branch.Start, _branch.From, _branch.Checkpoints));
        _asked = null;
    }

    void Refuse(string reason, BranchFault fault = BranchFault.None)
    {
        if (_asked is not { } asked)
            return;
        Drop();
        _asked = null;
        Context.Parent.Tell(new BranchRefused(asked.Peer, reason, fault));
    }

    /// <summary>Abandons the current batch. If VDF checks are still outstanding, the whole branch is
    /// discarded.</summary>
    void Drop()
    {
        if (_checks.Count > 0)
            _branch = null;
        _frames.Clear();
        _checks.Clear();
        _unsent.Clear();
    }
}
