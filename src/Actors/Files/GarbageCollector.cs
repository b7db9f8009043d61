using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>/user/os/files/garbage: removes the atoms of unreferenced files; <see cref="FileGarbage"/> decides which
/// and when. The shards then release the unreferenced blobs. It runs one round at a time, each after the shards have
/// caught up with a majority.</summary>
sealed class GarbageCollector : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>Atoms removed in one round. Each is signed and checked on its own at every replica.</summary>
    const int AtomsMax = 512;

    /// <summary>Removals in one write. A round includes all atoms of its last file, which may be millions.</summary>
    const int RemovalsMax = 4096;

    /// <summary>The most queued requests for a round; more are refused.</summary>
    const int AskersMax = 16;

    static readonly TimeSpan LookMin = TimeSpan.FromSeconds(1);
    static readonly TimeSpan LookMax = TimeSpan.FromMinutes(1);
    static readonly TimeSpan CountAfter = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    readonly ProjectionFollower<FileGarbage> _atoms;
    readonly FilesSettings _settings;
    readonly ShardClient _shards;
    readonly IActorRef _files;
    readonly Queue<Asker> _askers = new();
    bool _isAtWork;
    Asker? _asker;

    GarbageCollector(FilesSettings settings)
    {
        _settings = settings;
        _atoms = new(settings.Placement, settings.Indexes,
            new("garbage", NewGarbage, static (garbage, fact) => garbage.Apply(fact, Now))
            {
                Parameter = settings.Author,
            });
        _shards = new ShardClient(settings.Shards, settings.Placement);
        _files = Context.Parent;
        Receive<AtomsChanged>(message =>
        {
            _atoms.Take(message);
            if (_atoms.Known.AreWhole)
                Garbage.Settle();
            if (settings.Quota.Bytes is not null && !Timers.IsTimerActive(nameof(Count)))
                Timers.StartSingleTimer(nameof(Count), new Count(), CountAfter);
        });
        Receive<Count>(_ => _files.Tell(new BytesHeld(Garbage.BytesHeld())));
        Receive<Look>(_ =>
        {
            if (!_isAtWork && Garbage.IsDue(Now))
                Begin();
        });
        Receive<CollectGarbage>(Add);
        Receive<GetStorageUse>(message =>
        {
            var blocks = Garbage.Totals();
            Background.Pipe(() => _shards.AskAsync(new GetDiskSpace()), Sender,
                success: space => space.Map(
                    disk => new StorageUse(blocks, disk.Blobs, disk.BlobBytes, disk.Free, disk.Total)).Message);
        });
        Receive<Looked>(message => Collect(message.Open));
        Receive<RoundEnded>(End);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Steady(Context.System);

    FileGarbage Garbage => _atoms.Now;

    public static Props Props(FilesSettings settings) => NodeProps.Of(() => new GarbageCollector(settings));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["suspects"] = Garbage.SuspectCount,
        ["index"] = _atoms.Origin,
        ["at work"] = _isAtWork,
        ["blocks"] = Garbage.Totals(),
    };

    protected override void PreStart()
    {
        _settings.Shards.Tell(_atoms.Subscription(Self));
        var look = _settings.GarbageGrace / 4;
        Timers.StartPeriodicTimer(
            nameof(Look), Look.Instance, look < LookMin ? LookMin : look > LookMax ? LookMax : look);
    }

    protected override void PostStop() => _atoms.Close();

    FileGarbage NewGarbage(KnownAtoms known, IndexDatabase index)
        => new(_settings.Author, _settings.Members, _settings.GarbageGrace, known.Find, index)
        { CurrentMembers = _settings.CurrentMembers };

    void Add(CollectGarbage message)
    {
        if (_askers.Count >= AskersMax)
        {
            Sender.Tell(new FilesFailed(FilesError.Busy, "garbage is being collected"));
            return;
        }
        _askers.Enqueue(new Asker(Sender, message.IsDryRun));
        if (!_isAtWork)
            Begin();
    }

    void Begin()
    {
        _isAtWork = true;
        _asker = _askers.Count > 0 ? _askers.Peek() : null;
        Background.Pipe(() => LookAsync(_shards, _files), Self, failure: _ => new Looked(null));
    }

    // List open uploads after the shards have caught up: one that finished earlier then has its File in them.
    static async Task<Looked> LookAsync(ShardClient shards, IActorRef files)
    {
        if (await shards.AskAsync(new SyncShards()) is { IsOk: false })
            return new Looked(null);
        return new Looked([.. (await files.Ask<OpenFiles>(GetOpenFiles.Instance, Patience)).Files]);
    }

    void Collect(HashSet<Bytes32>? open)
    {
        if (open is null || !_atoms.HasStarted)
        {
            End(new RoundEnded([], new FilesFailed(FilesError.NoQuorum, "no majority of the replicas answered")));
            return;
        }
        var isDryRun = _asker?.IsDryRun == true;
        var due = Garbage.Take(Now, open, isDryRun ? int.MaxValue : AtomsMax, atOnce: _asker is not null);
        var removals = FileCommit.Removals(due.Select(static garbage => garbage.Atom));
        if (due.Count == 0 || isDryRun)
            End(new RoundEnded(due, null));
        else
            Background.Pipe(() => FileCommit.WriteInGroupsAsync(_shards, removals, RemovalsMax), Self,
                success: failed => new RoundEnded(due, failed),
                failure: e => new RoundEnded(due, new FilesFailed(FilesError.Busy, e.Message)));
    }

    // Removing Files turns their blocks into garbage, so a request is answered only when a round finds nothing more.
    void End(RoundEnded round)
    {
        _isAtWork = false;
        var isFull = round.Failed is null && round.Atoms.Count >= AtomsMax;
        if (_asker is { } asker)
        {
            asker.Add(round.Atoms);
            isFull = !asker.IsDryRun && round.Failed is null && round.Atoms.Count > 0;
            if (!isFull)
            {
                _askers.Dequeue();
                asker.Sender.Tell((object?)round.Failed ?? asker.Answer(Garbage.Totals()));
            }
        }
        if (_askers.Count > 0 || isFull)
            Begin();
    }

    sealed class Asker(IActorRef sender, bool isDryRun)
    {
        int _atoms;
        int _blocks;
        long _bytes;

        public IActorRef Sender => sender;

        public bool IsDryRun => isDryRun;

        public void Add(IReadOnlyList<GarbageAtom> removed)
        {
            _atoms += removed.Count;
            _blocks += removed.Count(garbage => garbage.Bytes > 0);
            _bytes += removed.Sum(garbage => (long)garbage.Bytes);
        }

        public GarbageCollected Answer(BlockTotals left) => new(_atoms, _blocks, _bytes, left);
    }

    sealed record Count;

    sealed record Looked(HashSet<Bytes32>? Open);

    sealed record RoundEnded(IReadOnlyList<GarbageAtom> Atoms, FilesFailed? Failed);

    sealed class Look
    {
        public static readonly Look Instance = new();
    }
}
