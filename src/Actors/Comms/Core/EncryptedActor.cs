using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Rollback;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Comms;

/// <summary>A persistent actor with encrypted state in a <see cref="EncryptedJournal"/>. State changes at once, but
/// side effects wait for <see cref="WhenStored"/>. Changes made during one write go atomically into the next. A failed
/// write stops the actor, and its parent restarts it.</summary>
abstract class EncryptedActor : EventSourcedActor, IWithTimers
{
    /// <summary>Roughly how many earlier states the disk and master key reveal; none after an idle period.</summary>
    public const int EventsPerSlot = 64;

    const string EpisodePart = "episode";

    public static readonly TimeSpan ForgetAfter = TimeSpan.FromSeconds(5);
    static readonly TimeSpan UnreadableKept = TimeSpan.FromDays(7);

    /// <summary>Busy actors all delete at the same moments: their events share the journal's pages.</summary>
    static readonly TimeSpan DeleteEvery = TimeSpan.FromSeconds(2);

    readonly Vault _vault;
    readonly List<(long, EncryptedEvent)> _recovered = [];
    EncryptedJournal _journal = null!;

    /// <summary>Callbacks that await the next write, the next snapshot, and the last snapshot's key slot.</summary>
    List<Action> _waiting = [], _forgetting = [], _awaitingSlot = [];
    bool _isWriteAsked, _isWriting, _isSlotBusy, _isForgetDue, _isForgetTimed, _isDeleting;

    /// <summary>The last event that is to be deleted, once the deletion under way has ended.</summary>
    long? _unreadableTo;

    /// <summary>The newest rollback after which the state was renewed.</summary>
    ulong _episode;

    protected EncryptedActor(Vault vault)
    {
        _vault = vault;
        Recover<EncryptedEvent>(stored => _recovered.Add((LastSequenceNr, stored)));
        Recover<RecoveryCompleted>(completed =>
        {
            Background.Pipe(() => vault.Slots.Read(PersistenceId), Self, success: slot => new SlotRead(slot),
                failure: cause => new SlotFailed(cause));
            Context.BecomeStacked(Opening);
        });
        Command<WriteDue>(_ => Write());
        Command<ForgetDue>(_ =>
        {
            (_isForgetTimed, _isForgetDue) = (false, HasOlderStates);
            AskWrite();
        });
        Command<StateVerdict>(Follow);
        Command<SlotWritten>(_ => OnSlotWritten());
        Command<SlotFailed>(OnSlotFailed);
        Command<DeleteDue>(_ => Delete());
        Command<DeleteMessagesSuccess>(_ => OnDeleted());
        Command<DeleteMessagesFailure>(failure =>
        {
            Unhandled(failure);
            OnDeleted();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>What the events and the key slot are bound to.</summary>
    private protected virtual string StreamName => PersistenceId;

    /// <summary>The persistence id of an actor whose <see cref="StreamName"/> is private.</summary>
    private protected string HiddenId => field ??= _vault.StreamOf(StreamName);

    protected Entropy Entropy => _vault.Entropy;

    /// <summary>For a core that records its own changes; the next <see cref="WhenStored"/> writes them.</summary>
    private protected IParts Notes => _journal;

    protected static Instant Now => Clock.Now(Context.System);

    protected override bool BeginsAnywhere => true;

    bool HasOlderStates => _journal.Next > _journal.First + 1;

    public static void RegisterCodecs(ActorSystem system)
        => system.Events().Register(new CanonicalCodec<EncryptedEvent>(EncryptedEvent.Manifest));

    /// <summary>Called once, before the first command.</summary>
    /// <param name="parts">What was stored, in the order of the names.</param>
    /// <param name="isLost">The stored state is unreadable, so the actor starts empty.</param>
    protected abstract void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost);

    /// <summary>Called before each write: a part that changes with each message is best put here, once.</summary>
    protected virtual void Collect()
    {
    }

    /// <summary>Called once for each rollback that the node detects, also if this actor was not running then. Its
    /// changes are stored together with the fact that it was called.</summary>
    private protected virtual void OnRolledBack()
    {
    }

    /// <summary>Called after <see cref="Restore"/> and for each later verdict, after <see cref="OnRolledBack"/>.
    /// </summary>
    private protected virtual void OnVerdict(StateVerdict verdict)
    {
    }

    /// <summary>A command that may change the state: a write follows it.</summary>
    protected void Input<T>(Action<T> take) => Command<T>(message =>
    {
        take(message);
        AskWrite();
    });

    /// <summary>Copies the value. An unchanged value writes no event.</summary>
    protected void Put(string name, ReadOnlySpan<byte> value)
    {
        _journal.Put(name, value);
        AskWrite();
    }

    protected void Erase(string name)
    {
        _journal.Erase(name);
        AskWrite();
    }

    /// <summary>Runs the action once all changes so far are durable. Actions run in order, while a later message is
    /// handled, so Sender is not available.</summary>
    protected void WhenStored(Action action)
    {
        _waiting.Add(action);
        AskWrite();
    }

    /// <summary>Runs the action once no earlier state can be recovered from the disk.</summary>
    protected void WhenForgotten(Action action)
    {
        _forgetting.Add(action);
        AskWrite();
    }

    /// <summary>For a journal that outlives identities: erases what another identity stored.</summary>
    /// <returns>The parts that are left.</returns>
    protected IReadOnlyDictionary<string, byte[]> OwnedBy(Bytes32 owner, IReadOnlyDictionary<string, byte[]> parts)
    {
        const string Part = "owner";
        if (parts.TryGetValue(Part, out var stored) && new Bytes32(stored) == owner)
            return parts;
        parts.Keys.ToList().ForEach(Erase);
        Put(Part, owner.ToArray());
        return new Dictionary<string, byte[]>();
    }

    /// <summary>Stops the actor, because the state in memory is now permanently ahead of the journal.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistRejected(cause, @event, sequenceNr);
        Context.Stop(Self);
    }

    void Opening(object message)
    {
        switch (message)
        {
            case SlotRead read:
                Open(read.Slot);
                break;
            case SlotWritten written:
                Begin(written.IsLost);
                break;
            case SlotFailed failed:
                OnSlotFailed(failed);
                break;
            default:
                Stash.Stash();
                break;
        }
    }

    void Open(byte[]? slot)
    {
        var opened = EncryptedJournal.Open(StreamName, _vault.MasterKey, Entropy, slot, _recovered, LastSequenceNr);
        _recovered.Clear();
        if (opened is not null)
        {
            _journal = opened;
            Begin(isLost: false);
            return;
        }
        var isLost = slot is not null || LastSequenceNr > 0;
        if (isLost)
            Log.Warning("StateCorrupt: {0} does not match its key slot and starts with an empty state", PersistenceId);
        _journal = EncryptedJournal.Begin(
            StreamName, _vault.MasterKey, Entropy, LastSequenceNr + 1, isLost ? Now + UnreadableKept : default);
        WriteSlot(_journal.Slot(), isLost);
    }

    void Begin(bool isLost)
    {
        Context.UnbecomeStacked();
        Stash.UnstashAll();
        var parts = _journal.Parts();
        if (parts.Remove(EpisodePart, out var episode))
            _episode = Fields.Split(episode, static (ref reader) => reader.U64());
        Restore(parts, isLost);
        Follow(RollbackStatus.Of(Context.System).Subscribe(Self));
        TimeForgetting();
    }

    void Follow(StateVerdict verdict)
    {
        if (verdict.Episode != 0 && verdict.Episode != _episode)
        {
            _episode = verdict.Episode;
            Put(EpisodePart, Fields.Join(writer => writer.U64(_episode)));
            OnRolledBack();
        }
        OnVerdict(verdict);
    }

    /// <summary>Schedules a call of <see cref="Collect"/> and a write of the changes.</summary>
    protected void AskWrite()
    {
        if (!_isWriteAsked && !_isWriting)
            Self.Tell(WriteDue.Instance);
        _isWriteAsked = true;
    }

    void Write()
    {
        Collect();
        _isWriteAsked = false;
        (var waiting, _waiting) = (_waiting, []);
        var isWhole = !_isSlotBusy
            && (_isForgetDue || _forgetting.Count > 0 || _journal.Next - _journal.First >= EventsPerSlot);
        if (isWhole)
            (_awaitingSlot, _forgetting) = (_forgetting, []);
        if (!isWhole && !_journal.HasChanges)
        {
            waiting.ForEach(static action => action());
            return;
        }
        (EncryptedEvent next, byte[]? slot) = isWhole ? _journal.TakeAll() : (_journal.TakeChanges(), null);
        (_isWriting, _isSlotBusy, _isForgetDue) = (true, _isSlotBusy || isWhole, false);
        PersistAsync(next, _ =>
        {
            if (slot is not null)
                WriteSlot(slot, isLost: false);
            waiting.ForEach(static action => action());
            _isWriting = false;
            if (_isWriteAsked)
                Self.Tell(WriteDue.Instance);
            TimeForgetting();
        });
    }

    void TimeForgetting()
    {
        if (_isForgetTimed || !HasOlderStates)
            return;
        _isForgetTimed = true;
        Timers.StartSingleTimer(ForgetDue.Instance, ForgetDue.Instance, ForgetAfter);
    }

    void WriteSlot(byte[] slot, bool isLost) => Background.Pipe(() => _vault.Slots.Write(PersistenceId, slot), Self,
        success: () => new SlotWritten(isLost), failure: cause => new SlotFailed(cause));

    void OnSlotWritten()
    {
        _isSlotBusy = false;
        _awaitingSlot.ForEach(static action => action());
        _awaitingSlot.Clear();
        if (_forgetting.Count > 0)
            AskWrite();
        TimeForgetting();
        // The new key slot has made older events unreadable. Deleting them only frees space.
        if ((Clock.Agreed(Context.System) ?? default) < _journal.KeepsUntil)
            return;
        _unreadableTo = _journal.First - 1;
        if (!HasOlderStates)
            Delete();
        else if (!Timers.IsTimerActive(DeleteDue.Instance))
        {
            Timers.StartSingleTimer(
                DeleteDue.Instance, DeleteDue.Instance, DeleteEvery - new TimeSpan(Now.Ticks % DeleteEvery.Ticks));
        }
    }

    void Delete()
    {
        if (_isDeleting || _unreadableTo is not { } last)
            return;
        (_isDeleting, _unreadableTo) = (true, null);
        DeleteMessages(last);
    }

    void OnDeleted()
    {
        _isDeleting = false;
        if (!Timers.IsTimerActive(DeleteDue.Instance))
            Delete();
    }

    void OnSlotFailed(SlotFailed failed)
    {
        Log.Error("the key slot of {0} cannot be used: {1}", PersistenceId, failed.Cause.GetBaseException().Message);
        Context.Stop(Self);
    }

    sealed record SlotRead(byte[]? Slot) : IDeadLetterSuppression;

    sealed record SlotWritten(bool IsLost) : IDeadLetterSuppression;

    sealed record SlotFailed(Exception Cause) : IDeadLetterSuppression;

    sealed record WriteDue : IDeadLetterSuppression
    {
        public static WriteDue Instance { get; } = new();
    }

    sealed record DeleteDue
    {
        public static DeleteDue Instance { get; } = new();
    }

    sealed record ForgetDue
    {
        public static ForgetDue Instance { get; } = new();
    }
}
