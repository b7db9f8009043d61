using System.Buffers;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Persistence;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>/user/consensus/master-clock: the randomness beacon, a chain of VDF outputs (pulses) without content. Any
/// member may prove the next one: rank k publishes 1 + min(k, 4) pulse intervals after the last. Journal: one
/// <see cref="MasterAppended"/> per pulse, and <see cref="MasterBegun"/>. Pulses that a frame may still need are in
/// memory; older ones are read from the journal for peers.</summary>
sealed class MasterClock : CompactingActor, IWithTimers, IInspectable, ISnapshotting, IStateHash, IHasPools
{
    public const string Topic = "qa/master";

    /// <summary>The size of the buffer for out-of-order pulses: the gossip lookahead plus one sync reply.</summary>
    const int ParkedMax = (int)ConsensusLimits.MasterAheadMax + FrameLimits.SyncFramesMax;

    /// <summary>A stranger's gossip may cost this many verifications at once, and per interval.</summary>
    const int ChecksPerPeer = 8;

    readonly ChainSettings _settings;
    readonly ConsensusProfile _profile;
    readonly VdfProfile _vdf;
    readonly IActorRef _prover;
    readonly VerificationPipeline _early;
    readonly PulseBuffer _parked = new(ParkedMax);
    readonly List<VerifyVdf> _open = [];
    readonly DerivationBudget _budget;
    PulseWindow _line;

    /// <summary>Names the provers.</summary>
    ChainState _state;
    PulseInValidation? _validating;
    PulseStretch? _stretch;
    (IActorRef From, ulong UpTo) _import = (ActorRefs.Nobody, 0);
    Bytes32? _proving;
    ulong _run, _keptFrom;
    bool _isPaused;

    public MasterClock(ChainSettings settings)
    {
        _settings = settings;
        _profile = settings.Genesis.Profile;
        _vdf = VdfLink.Profile(_profile);
        _state = settings.Genesis.FirstState();
        _budget = new(ChecksPerPeer, TimeSpan.FromMilliseconds(_profile.PulseMilliseconds) / ChecksPerPeer);
        _early = new VerificationPipeline(settings.Verifiers);
        _line = PulseWindow.Empty(_profile.MasterDifficulty);
        _prover = Context.ActorOf(settings.Prover, "vdf");
        Recover<SnapshotOffer>(offer =>
        {
            OnOffer(offer);
            var snapshot = (MasterSnapshot)offer.Snapshot;
            _line = PulseWindow.From(snapshot.First, snapshot.Oldest);
        });
        Recover<MasterAppended>(appended => _line = _line.With(appended.Frame));
        Recover<MasterBegun>(Apply);
        Recover<RecoveryCompleted>(_ => Begin());
        Command<ProvePulse>(_ => Prove());
        Command<VdfDone>(OnProved);
        Command<VdfFailed>(failed => OnNotProved(failed.RunId));
        Command<VdfCancelled>(cancelled => OnNotProved(cancelled.RunId));
        Command<VdfBusy>(busy => OnNotProved(busy.RunId));
        Command<VdfProgressed>(_ => { });
        Command<Candidate>(OnCandidate);
        Command<ImportMasters>(OnImport);
        Command<GetPulseWindow>(_ =>
        {
            // The chain starts anew, and knows nothing of a pause.
            if (_isPaused)
                OnPause(new PausePulses(false));
            if (!_line.IsEmpty)
                Sender.Tell(new MasterAdvanced(_line));
        });
        Command<ReadMasters>(Read);
        Command<ForgetMasters>(forget => Forget(forget.Before));
        Command<HistoryRetained>(kept => _keptFrom = kept.Pulse);
        Command<BeginMasters>(Begin);
        Command<MastersReply>(older => PrependOlder(older.Masters));
        Command<ProvePulses>(prove => OnProvers(prove.State));
        Command<PausePulses>(OnPause);
        Command<Published>(_ => { });
        Command<PublishFailed>(_ => { });
        Command<VdfVerified>(OnVerified);
    }

    public override string PersistenceId => $"master/{_settings.Genesis.ShortFilter}";

    public override long SnapshotSequenceNr => EventOf(_line.Oldest.Number);

    protected override bool IsStrict => true;

    public ITimerScheduler Timers { get; set; } = null!;

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["pulse"] = _line.IsEmpty ? "none" : $"{_line.Newest.Number}",
        ["held"] = _line.IsEmpty ? "0" : $"{_line.Next - _line.Oldest.Number}",
        ["parked"] = $"{_parked.Count}",
        ["proving"] = _proving is null ? "no" : "yes",
    };

    public void Measure(PoolGauge gauge) => gauge("parked pulses", _parked.Count, ParkedMax);

    public object TakeSnapshot() => _line.IsEmpty ? throw new NotSupportedException("there is no pulse yet")
        : new MasterSnapshot(_line.First, _line.Oldest);

    /// <summary>The newest pulse depends on all earlier ones, so it represents the whole state.</summary>
    public void WriteState(IBufferWriter<byte> to)
    {
        if (!_line.IsEmpty)
            _line.Newest.Write(new CanonicalWriter(to));
    }

    /// <summary>The sequence number of a pulse's event. Pulses are contiguous since the clock last skipped
    /// ahead.</summary>
    long EventOf(ulong pulse) => LastSequenceNr - (long)(_line.Newest.Number - pulse);

    void Apply(MasterBegun begun) => _line = PulseWindow.From(_line.First, begun.Pulse);

    void Begin()
    {
        if (_line.IsEmpty)
        {
            Context.Parent.Tell(new FirstPulseBegun());
            Prove();
            return;
        }
        _settings.Topics.Tell(new JoinTopic(Topic, Self));
        Announce();
    }

    void Announce()
    {
        Context.Parent.Tell(new MasterAdvanced(_line));
        AwaitTurn();
    }

    void AwaitTurn()
    {
        var order = LeaderSchedule.Order(_state, _line.Newest.Selector(), _line.Next);
        if (_isPaused || LeaderSchedule.PositionIn(order, _settings.Identity.Address) is not { } rank)
            return;
        var pulses = 1 + Math.Min(rank, 4);
        Timers.StartSingleTimer(nameof(ProvePulse), ProvePulse.Instance,
            TimeSpan.FromMilliseconds(_profile.PulseMilliseconds * pulses - _profile.PulseLeadMilliseconds));
    }

    /// <summary>After a restart of all members or validators, no founder may be left to prove a pulse.</summary>
    void OnProvers(ChainState state)
    {
        _state = state;
        if (!_line.IsEmpty && _proving is null && !Timers.IsTimerActive(nameof(ProvePulse)))
            AwaitTurn();
    }

    void OnPause(PausePulses pause)
    {
        _isPaused = pause.IsPaused;
        if (_isPaused)
            Timers.Cancel(nameof(ProvePulse));
        else
            OnProvers(_state);
    }

    void Prove()
    {
        var input = _line.NextInput(_settings.Genesis.Seed);
        if (_proving == input)
            return;
        _proving = input;
        _prover.Tell(new StartVdf(++_run, input.ToArray(), _profile.MasterDifficulty, _vdf));
    }

    void OnProved(VdfDone done)
    {
        if (_proving is null || done.RunId != _run)
            return;
        var isNext = _proving == _line.NextInput(_settings.Genesis.Seed);
        _proving = null;
        if (!isNext)
            return;
        Append([new MasterFrame(_line.Next, _line.IsEmpty ? Bytes32.Zero : _line.Newest.Selector(),
            _profile.MasterDifficulty, done.Proof)], isOwn: true);
    }

    /// <summary>A run that gave no proof is tried again at the next turn.</summary>
    void OnNotProved(ulong run)
    {
        if (_proving is null || run != _run)
            return;
        var isNext = _proving == _line.NextInput(_settings.Genesis.Seed);
        _proving = null;
        if (isNext)
            Timers.StartSingleTimer(nameof(ProvePulse), ProvePulse.Instance,
                TimeSpan.FromMilliseconds(_profile.PulseMilliseconds));
    }

    /// <summary>Persists a batch of pulses in one write.</summary>
    void Append(IReadOnlyList<MasterFrame> frames, bool isOwn) => PersistAll(
        frames.Select(frame => new MasterAppended(frame)), appended =>
        {
            var isFirst = _line.IsEmpty;
            _line = _line.With(appended.Frame);
            if (ReferenceEquals(appended.Frame, frames[^1]))
                OnAppended(appended.Frame, isFirst, isOwn);
        });

    void OnAppended(MasterFrame frame, bool isFirst, bool isOwn)
    {
        if (_proving is not null && !isOwn)
        {
            _proving = null;
            _prover.Tell(new CancelVdf(_run));
        }
        if (isFirst)
            _settings.Topics.Tell(new JoinTopic(Topic, Self));
        else if (isOwn)
            _settings.Topics.Tell(new Publish(Topic, Canonical.ToArray(frame)));
        Announce();
        ValidateBuffered();
        if (_keptFrom <= frame.Number)
            Release(EventOf(_keptFrom) - 1);
        Trim();
    }

    /// <summary>The chain installed a snapshot, whose pulse may be ahead of the held pulses or before them.</summary>
    void Begin(BeginMasters begin)
    {
        if (_line.IsEmpty || _line.Holds(begin.Pulse.Number))
            return;
        if (begin.Pulse.Number < _line.Oldest.Number)
        {
            Background.Run(() => JournalReads.ReadPulsesAsync(Context.System.Events(), PersistenceId,
                EventOf(begin.Pulse.Number), (int)(_line.Oldest.Number - begin.Pulse.Number), Self));
            return;
        }
        Persist(new MasterBegun(begin.Pulse), begun =>
        {
            Apply(begun);
            _stretch = null;
            _open.Clear();
            OnAppended(begun.Pulse, isFirst: false, isOwn: false);
        });
    }

    void PrependOlder(IReadOnlyList<MasterFrame> older)
    {
        if (older.Count == 0 || older[^1].Number + 1 != _line.Oldest.Number)
            return;
        _line = _line.After(older);
        Context.Parent.Tell(new MasterAdvanced(_line));
    }

    void Forget(ulong before)
    {
        if (!_line.Holds(before))
            return;
        _line = _line.Behind(before);
        if (NewestSnapshot < SnapshotSequenceNr)
            SaveSnapshot(TakeSnapshot());
    }

    void Read(ReadMasters read)
    {
        if (read.From < _keptFrom)
        {
            Sender.Tell(new NotKept(IsOfPulses: true, _keptFrom));
            return;
        }
        var count = read.From >= _line.Next ? 0 : (int)Math.Min((ulong)read.Count, _line.Next - read.From);
        if (count == 0 || _line.Holds(read.From))
        {
            Sender.Tell(new MastersReply(
                [.. Enumerable.Range(0, count).Select(i => _line[read.From + (ulong)i])]));
            return;
        }
        Background.Run(() => JournalReads.ReadPulsesAsync(
            Context.System.Events(), PersistenceId, EventOf(read.From), count, Sender));
    }

    void OnCandidate(Candidate candidate)
    {
        if (!Canonical.TryRead<MasterFrame>(candidate.Data.Span, out var frame))
        {
            Answer(candidate.Ticket, Sender, Verdict.Reject);
            return;
        }
        if (frame.Number >= _line.Next && !IsTrusted(candidate.From)
            && !_budget.TryTake(candidate.From, Clock.Steady(Context.System)))
        {
            Answer(candidate.Ticket, Sender, Verdict.Ignore);
            return;
        }
        if (frame.Number == _line.Next && _validating is null)
        {
            Validate(new PulseInValidation(frame, candidate.Ticket, Sender));
            return;
        }
        Answer(candidate.Ticket, Sender, Verdict.Ignore);
        if (frame.Number > _line.Next)
            Context.Parent.Tell(new MasterGap(frame.Number));
        if (frame.Number >= _line.Next && frame.Number < _line.Next + ConsensusLimits.MasterAheadMax)
            _parked.Add(frame, isImported: false);
    }

    bool IsTrusted(PeerId peer) => !_state.Validators.IsScheduled && peer.Ed25519Key() is { } key
        && _state.Ring.Find(Bytes32.Zero, ChainHashes.AddressOf(key)) is not null;

    void OnImport(ImportMasters import)
    {
        _import = (Sender, import.Frames[^1].Number);
        if (import.Drawn is { } drawn && !_line.IsEmpty && SpotChecks.ApplyAfter(_state))
        {
            Take(import.Frames, drawn);
            return;
        }
        foreach (var frame in import.Frames.Where(frame => frame.Number >= _line.Next))
            _parked.Add(frame, isImported: true);
        ValidateBuffered();
    }

    /// <summary>Imports old pulses that two peers agree on, once the sampled ones are verified.</summary>
    void Take(IReadOnlyList<MasterFrame> frames, IReadOnlyList<bool> drawn)
    {
        _open.Clear();
        _stretch = PulseStretch.Of(_line, frames, drawn, _profile.VdfOutputBytes);
        if (_stretch is null)
        {
            Refuse(isForged: true);
            return;
        }
        _open.AddRange(_stretch.Drawn.Select(check => CheckOf(check.Input, check.Pulse)));
        foreach (var check in _open)
            _settings.Verifiers.Tell(check);
        Join(_stretch);
    }

    void Join(PulseStretch stretch)
    {
        if (_open.Count > 0)
            return;
        _stretch = null;
        var frames = stretch.Pulses.Where(frame => frame.Number >= _line.Next).ToArray();
        if (frames.Length == 0)
            return;
        if (_line.Fits(frames[0], _profile.VdfOutputBytes))
            Append(frames, isOwn: false);
        else
            Refuse(isForged: true);
    }

    /// <summary>Discards the rest of an import after one of its pulses was refused.</summary>
    void Refuse(bool isForged)
    {
        _stretch = null;
        _open.Clear();
        _parked.ForgetImported();
        _import.From.Tell(new MastersRefused(_line.Next, isForged));
    }

    void ValidateBuffered()
    {
        _parked.ForgetBefore(_line.Next);
        if (_validating is null && _parked.Take(_line.Next) is var (frame, isImported))
            Validate(new PulseInValidation(frame, null, null, isImported));
    }

    void Validate(PulseInValidation judged)
    {
        if (!_line.Fits(judged.Frame, _profile.VdfOutputBytes))
        {
            Answer(judged.Ticket, judged.Topic, Verdict.Reject);
            RefuseImported(judged);
            ValidateBuffered();
            return;
        }
        _validating = judged with
        {
            Request = _early.Take(CheckOf(_line.NextInput(_settings.Genesis.Seed), judged.Frame), Self),
        };
        // A stranger's invented pulse would cost the derivation of a new discriminant.
        if (judged.IsImported || !_state.Validators.IsScheduled)
            PreverifyBuffered(judged.Frame);
    }

    VerifyVdf CheckOf(Bytes32 input, MasterFrame frame)
        => new(input.ToArray(), _profile.MasterDifficulty, frame.VdfOutput, _vdf);

    /// <summary>Verifies buffered pulses in advance. An input needs only the previous output, verified or
    /// not.</summary>
    void PreverifyBuffered(MasterFrame before)
    {
        while (_early.HasRoom && _parked.Peek(before.Number + 1) is { } next
            && next.VdfOutput.Length == _profile.VdfOutputBytes)
        {
            _early.Begin(CheckOf(MasterFrame.InputAfter(next.Number, _profile.MasterDifficulty, before.Y), next));
            before = next;
        }
    }

    void OnVerified(VdfVerified verified)
    {
        if (_open.FindIndex(check => ReferenceEquals(check, verified.Request)) is var drawn and >= 0)
        {
            _open.RemoveAt(drawn);
            if (verified.Verdict.IsValid)
                Join(_stretch!);
            else
                Refuse(verified.Verdict.IsInvalid);
            return;
        }
        if (_validating is not { } judged || !ReferenceEquals(judged.Request, verified.Request))
        {
            _early.OnVerified(verified);
            return;
        }
        _validating = null;
        Answer(judged.Ticket, judged.Topic, verified.Verdict.IsValid ? Verdict.Accept
            : verified.Verdict.IsInvalid ? Verdict.Reject : Verdict.LocalFault);
        if (verified.Verdict.IsValid && judged.Frame.Number == _line.Next)
        {
            Append([judged.Frame], isOwn: false);
            return;
        }
        if (verified.Verdict.IsInvalid)
            RefuseImported(judged);
        ValidateBuffered();
    }

    void RefuseImported(PulseInValidation judged)
    {
        if (judged.IsImported && judged.Frame.Number == _line.Next && judged.Frame.Number <= _import.UpTo)
            Refuse(isForged: true);
    }

    static void Answer(long? ticket, IActorRef? topic, Verdict verdict)
    {
        if (ticket is { } number)
            topic!.Tell(new Validated(number, verdict));
    }

    sealed record PulseInValidation(MasterFrame Frame, long? Ticket, IActorRef? Topic, bool IsImported = false)
    {
        public VerifyVdf? Request { get; init; }
    }

    sealed record ProvePulse
    {
        public static ProvePulse Instance { get; } = new();
    }
}
