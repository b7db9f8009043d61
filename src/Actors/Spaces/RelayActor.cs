using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Actors.Spaces;

/// <summary>/user/os/relay: serves the private spaces of all buckets, and persists nothing. A waiting read is woken
/// when replication brings a new head to this node. It starts with the first relay.</summary>
sealed class RelayActor : ReceiveActor, IWithTimers, IInspectable
{
    public const string Name = "relay";

    /// <summary>Four devices for each member of the largest space.</summary>
    public const int WaitersPerSpaceMax = 4 * SpaceLimits.MembersMax;

    /// <summary>A request that was queued for longer is refused, since its client may have gone.</summary>
    static readonly TimeSpan QueueWaitMax = TimeSpan.FromSeconds(20);

    static readonly RelayRefused Busy = new(RelayCodes.Limited, "too many requests are waiting");

    readonly ActorSystem _system = Context.System;
    readonly IActorRef _self = Context.Self;
    readonly FilesSettings _settings;
    readonly IActorRef _files, _sweeper;
    readonly RelayQueue _queue = new();
    readonly RecentHeads _recent = new();
    readonly Dictionary<RelayLane, List<Waiter>> _waiters = [];

    RelayActor(FilesSettings settings, IActorRef files)
    {
        (_settings, _files) = (settings, files);
        _sweeper = Context.ActorOf(RelaySweeper.Props(settings, files), "sweeper");
        Receive<SweepSpaces>(_sweeper.Forward);
        Receive<ReadSpace>(static read => read.Wait > TimeSpan.Zero, Wait);
        Receive<StopWaiting>(stop =>
        {
            if (_waiters.GetValueOrDefault(LaneOf(stop.Read))?.Find(one => ReferenceEquals(one.Read, stop.Read))
                is { } gone)
                Expire(gone);
            Sender.Tell(RelayDone.Instance);
        });
        Receive<RelayRequest>(request =>
        {
            var sender = Sender;
            Run(request, answer => sender.Tell(answer));
        });
        Receive<Ended>(ended =>
        {
            _queue.Leave(ended.Lane);
            ended.Then(ended.Answer);
        });
        Receive<RelayObjectChanged>(Wake);
        Receive<Waiter>(Expire);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="files">The files manager.</param>
    public static Props Props(FilesSettings settings, IActorRef files)
        => NodeProps.Of(() => new RelayActor(settings, files));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["requests running"] = _queue.Running,
        ["requests queued"] = _queue.Waiting,
        ["waiting reads"] = _waiters.Values.Sum(static waiters => waiters.Count),
    };

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(RelayObjectChanged));

    static RelayLane LaneOf(RelayRequest request) => request switch
    {
        ReadSpace read => new(read.Bucket, RelayKeys.DigestOf(read.Id), IsChange: false),
        ReadPart read => new(read.Bucket, RelayKeys.DigestOf(read.Id), IsChange: false),
        StoreUpload upload => new(upload.Bucket, RelayKeys.DigestOf(upload.Id), upload.Content is not null),
        AppendEntry append => new(append.Bucket, RelayKeys.DigestOf(append.Id), IsChange: true),
        DeleteWelcome delete => new(delete.Bucket, RelayKeys.DigestOf(delete.Id), IsChange: true),
        DeleteSpace delete => new(delete.Bucket, RelayKeys.DigestOf(delete.Id), IsChange: true),
        ClaimWelcome claim => new(claim.Bucket, RelayKeys.DigestOf(claim.Name), IsChange: true),
        // A flood of changes must not keep the administrator from removing the space.
        _ => new(request.Bucket, "", request is RemoveSpace),
    };

    /// <param name="then">Runs in this actor.</param>
    void Run(RelayRequest request, Action<object> then)
    {
        var (lane, due) = (LaneOf(request), Clock.Steady(_system) + QueueWaitMax);
        if (!_queue.Enter(lane, Start))
            then(Busy);

        void Start() => Background.Pipe(
            async () => Clock.Steady(_system) > due ? Busy : await AnswerAsync(request), _self,
            success: answer => new Ended(lane, answer, then), failure: fault => new Ended(lane, Failed(fault), then));
    }

    async Task<object> AnswerAsync(RelayRequest request)
    {
        var bucket = new RelayBucket(_files, request.Bucket);
        try
        {
            var requests = new SpaceRequests(_system, bucket, await bucket.SettingsAsync(),
                _settings.Room?.IsShort == true, _recent,
                space => _sweeper.Tell(new SweepSoon(bucket.Name, space), _self));
            return await requests.RunAsync(request);
        }
        catch (Refusal refusal)
        {
            if (refusal.Reason == RelayBucket.Damaged)
                _system.Log.Warning("in the bucket {0}, {1}", bucket.Name, refusal.Message);
            return new RelayRefused(refusal.Code, refusal.Message);
        }
    }

    RelayRefused Failed(Exception fault)
    {
        if (fault is not OperationCanceledException)
            _system.Log.Error(fault, "a request to the relay failed");
        return new(RelayCodes.Unavailable, "the relay has failed");
    }

    /// <summary>The waiter is listed before its first read, so that it misses no change.</summary>
    void Wait(ReadSpace read)
    {
        var waiter = new Waiter(read, LaneOf(read), Sender);
        if (!_waiters.TryGetValue(waiter.Lane, out var waiters))
            _waiters.Add(waiter.Lane, waiters = []);
        if (waiters.Count >= WaitersPerSpaceMax)
        {
            Sender.Tell(Busy);
            return;
        }
        waiters.Add(waiter);
        Timers.StartSingleTimer(waiter, waiter, read.Wait);
        Read([waiter]);
    }

    void Wake(RelayObjectChanged changed)
    {
        if (!changed.Key.StartsWith(RelayKeys.Heads, StringComparison.Ordinal) || !_waiters.TryGetValue(
            new(changed.Bucket, changed.Key[RelayKeys.Heads.Length..], IsChange: false), out var waiters))
            return;
        waiters.ForEach(static waiter => waiter.IsStale = true);
        foreach (var same in waiters.Where(static one => one.Page is not null).ToLookup(static one => one.Read.From))
            Read([.. same]);
    }

    /// <summary>One read serves all who wait at a position.</summary>
    void Read(List<Waiter> waiters)
    {
        waiters.ForEach(static waiter => (waiter.Page, waiter.IsStale) = (null, false));
        Run(waiters[0].Read, answer =>
        {
            foreach (var waiter in waiters)
            {
                if (answer is RelayPage page && page.End == waiter.Read.From && !waiter.IsExpired)
                    waiter.Page = page;
                else
                    Answer(waiter, answer);
            }
            if (waiters.FindAll(static waiter => waiter is { Page: not null, IsStale: true }) is [_, ..] stale)
                Read(stale);
        });
    }

    void Expire(Waiter waiter)
    {
        waiter.IsExpired = true;
        if (waiter.Page is { } page)
            Answer(waiter, page);
    }

    void Answer(Waiter waiter, object answer)
    {
        Timers.Cancel(waiter);
        waiter.Page = null;
        waiter.Sender.Tell(answer);
        if (_waiters[waiter.Lane].Remove(waiter) && _waiters[waiter.Lane].Count == 0)
            _waiters.Remove(waiter.Lane);
    }

    sealed record Ended(RelayLane Lane, object Answer, Action<object> Then);

    /// <summary>A waiting read. It is also the message of its timer.</summary>
    sealed class Waiter(ReadSpace read, RelayLane lane, IActorRef sender)
    {
        public ReadSpace Read => read;

        public RelayLane Lane => lane;

        public IActorRef Sender => sender;

        /// <summary>The answer if nothing is appended; null while the head is being read.</summary>
        public RelayPage? Page { get; set; }

        /// <summary>The head has changed since that read began.</summary>
        public bool IsStale { get; set; }

        public bool IsExpired { get; set; }
    }
}
