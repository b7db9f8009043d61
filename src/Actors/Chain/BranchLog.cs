using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Persistence;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Chain;

/// <summary>Subscribes to the start of the retained history, now and after each pruning. Answers:
/// <see cref="BranchKept"/>.</summary>
/// <param name="First">Number of the first frame that is not in the log.</param>
/// <param name="Row">Its sequence number in the chain's journal.</param>
/// <param name="Pulse">The pulse that it names.</param>
sealed record FollowBranch(ulong First, long Row, ulong Pulse);

/// <summary>Clears the log before a snapshot is installed. Answer: <see cref="BranchCleared"/>.</summary>
sealed record ClearBranch
{
    public static ClearBranch Instance { get; } = new();
}

sealed record BranchCleared
{
    public static BranchCleared Instance { get; } = new();
}

/// <summary>The start of the retained history.</summary>
/// <param name="First">Number of the oldest retained frame; frame 0 is always known.</param>
/// <param name="Event">Number of the log's event that has it, or will have it.</param>
/// <param name="Row">Its sequence number in the chain's journal.</param>
/// <param name="Pulse">The pulse that it names.</param>
sealed record BranchKept(ulong First, long Event, long Row, ulong Pulse)
{
    /// <summary>Number of the log's event that has this frame.</summary>
    /// <param name="frames">Frames per event.</param>
    public long EventOf(ulong frame, int frames) => Event + (long)(frame - First) / frames;
}

/// <summary>To the log: store this part. Answer: <see cref="BranchStored"/>.</summary>
sealed record StoreBranch(BranchPart Part);

/// <summary>The part that begins with this frame is durable.</summary>
sealed record BranchStored(ulong First);

/// <summary>Asks the log to prune old frames, as far as the retention policy allows.</summary>
/// <param name="Head">Number of the head.</param>
/// <param name="Bytes">The size of the frames that are not in the log yet.</param>
/// <param name="Row">No recovery of the chain needs its events up to this one.</param>
sealed record TrimBranch(ulong Head, long Bytes, long Row);

/// <summary>filter-&lt;id&gt;/branch: the durable index of frames that no reorg can undo; it also applies the retention
/// policy. Each event indexes the next <see cref="ChainSettings.SnapshotFrames"/> frames, so a frame is found by its
/// number without a replay. An index part is deleted before its frames, so no entry dangles.</summary>
sealed class BranchLog : NumberedJournal, IWithTimers, IInspectable
{
    /// <summary>The pause between two pruned parts. Pruning a month of frames takes an hour and a half.</summary>
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    readonly ChainSettings _settings;
    (IActorRef Chain, FollowBranch Follow)? _follower;
    Ends? _ends;
    BranchKept? _kept;
    TrimBranch? _trim;
    PartRead? _next;
    long _bytesBefore, _bytes;

    public BranchLog(ChainSettings settings)
    {
        _settings = settings;
        Recover<BranchPart>(_ => { });
        Recover<RecoveryCompleted>(_ => ReadEnds());
        Command<Ends>(ends =>
        {
            _ends = ends;
            Begin();
        });
        Command<Status.Failure>(failed => throw new ChainStoppedException(
            $"{PersistenceId} cannot be read: {failed.Cause.Message}"));
        Command<FollowBranch>(follow =>
        {
            _follower = (Sender, follow);
            Begin();
        });
        Command<StoreBranch>(store => Store(store.Part));
        Command<TrimBranch>(trim =>
        {
            _trim = trim;
            CheckRetention();
        });
        Command<LookAgain>(_ => CheckRetention());
        Command<PruneCandidateRead>(looked => PruneIfAllowed(looked.Next));
        Command<DeleteMessagesSuccess>(_ => OnPruned());
        Command<ClearBranch>(_ => Clear());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => IdOf(_settings);

    public override Recovery Recovery => Recovery.None;

    JournalReads Reads => new(Context.System.Events(), _settings);

    public static string IdOf(ChainSettings settings) => $"branch/{settings.Genesis.ShortFilter}";

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["frames"] = $"{LastSequenceNr * _settings.SnapshotFrames}",
        ["kept from"] = $"{_kept?.First}",
    };

    void ReadEnds()
    {
        Background.Pipe(() => ReadAsync(Reads, LastSequenceNr), Self);

        static async Task<Ends> ReadAsync(JournalReads reads, long last)
            => new(await reads.PartAsync(1), await reads.PartAsync(last, withFrame: false));
    }

    void Begin()
    {
        if (_ends is not { } ends || _follower is not { } follower)
            return;
        // An empty log begins with the first part that comes.
        var follow = follower.Follow;
        _kept = ends.Oldest?.Kept ?? new BranchKept(follow.First, LastSequenceNr + 1, follow.Row, follow.Pulse);
        _bytesBefore = ends.Oldest?.Part.BytesBefore ?? 0;
        _bytes = ends.Newest is { Part: var newest } ? newest.BytesBefore + newest.Bytes : 0;
        follower.Chain.Tell(_kept);
    }

    /// <summary>Idempotent, since a part stored before a crash is sent again.</summary>
    void Store(BranchPart part)
    {
        var number = _kept!.EventOf(part.First, _settings.SnapshotFrames);
        if (number <= LastSequenceNr)
        {
            Sender.Tell(new BranchStored(part.First));
            return;
        }
        Invariant.Require(number == LastSequenceNr + 1, $"{PersistenceId} has all frames before {part.First}");
        Persist(part with { BytesBefore = _bytes }, stored =>
        {
            _bytes += stored.Bytes;
            Sender.Tell(new BranchStored(stored.First));
        });
    }

    /// <summary>Reads the second-oldest part, whose first frame decides whether the oldest may be pruned.</summary>
    void CheckRetention()
    {
        if (_settings.Keep.IsAll || _next is not null || _kept is not { } kept || kept.Event >= LastSequenceNr)
            return;
        Background.Pipe(() => Reads.PartAsync(kept.Event + 1), Self, success: next => new PruneCandidateRead(next),
            failure: _ => new PruneCandidateRead(null));
    }

    void PruneIfAllowed(PartRead? next)
    {
        if (next?.First is not { } frame || next.Kept.Row > _trim!.Row || next.Event != _kept!.Event + 1)
            return;
        var bytes = _bytes + _trim.Bytes - _bytesBefore;
        // While the time is unknown, the frame counts as new.
        if (!_settings.Keep.LetsGo(bytes, frame, _trim.Head, Clock.Agreed(Context.System) ?? frame.Timestamp))
            return;
        _next = next;
        DeleteMessages(_kept.Event);
    }

    void OnPruned()
    {
        (_kept, _bytesBefore, _next) = (_next!.Kept, _next.Part.BytesBefore, null);
        _follower!.Value.Chain.Tell(_kept);
        Timers.StartSingleTimer(nameof(LookAgain), LookAgain.Instance, Pause);
    }

    /// <summary>Deletes all events and ignores further commands. The next incarnation starts at the new
    /// snapshot.</summary>
    void Clear()
    {
        var sender = Sender;
        Become(() =>
        {
            Command<DeleteMessagesSuccess>(gone =>
            {
                if (gone.ToSequenceNr == LastSequenceNr)
                    sender.Tell(BranchCleared.Instance);
            });
            CommandAny(_ => { });
        });
        DeleteMessages(LastSequenceNr);
    }

    sealed record Ends(PartRead? Oldest, PartRead? Newest);

    sealed record PruneCandidateRead(PartRead? Next);

    sealed record LookAgain
    {
        public static LookAgain Instance { get; } = new();
    }
}
