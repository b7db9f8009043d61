using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files.Spaces;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Spaces;

/// <summary>A request through this node has left garbage in a space.</summary>
sealed record SweepSoon(string Bucket, string Space);

/// <summary>/user/os/relay/sweeper: sweeps a space within a minute of a change through this node. An hourly round finds
/// what has expired or what a crash has left, and looks at every space once a week for the objects of late writers.
/// All nodes run it, staggered. It also reports how full the relays are.</summary>
sealed class RelaySweeper : ReceiveActor, IWithTimers, IInspectable
{
    /// <summary>Further spaces wait for the round.</summary>
    const int NotedMax = 4096;

    const int RoundsPerWeek = 7 * 24, AskersMax = 16;

    static readonly TimeSpan Soon = TimeSpan.FromMinutes(1), Every = TimeSpan.FromHours(1);
    static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(15);

    readonly ActorSystem _system = Context.System;
    readonly IActorRef _files;
    readonly List<SweepSoon> _noted = [];
    readonly Queue<(Func<Instant, Task> Work, IActorRef Asker)> _jobs = new();
    string? _lastFailure;
    long? _round;

    RelaySweeper(FilesSettings settings, IActorRef files)
    {
        _files = files;
        var first = Soon * (1 + settings.CurrentMembers().Count(member => member < settings.Author));
        Receive<Start>(_ =>
        {
            Timers.StartPeriodicTimer(nameof(Round), new Round(), first, Every);
            Self.Tell(new Report());
        });
        Receive<SweepSoon>(Note);
        Receive<SweepNoted>(_ =>
        {
            if (_jobs.Count > 1)
            {
                Timers.StartSingleTimer(nameof(SweepNoted), new SweepNoted(), Soon);
                return;
            }
            SweepSoon[] spaces = [.. _noted];
            _noted.Clear();
            Add(now => EachAsync(spaces, one => SweepOf(new(files, one.Bucket), one.Space, now).RunAsync()));
        });
        Receive<Round>(_ => Add(RoundAsync));
        Receive<SweepSpaces>(asked => Add(now => SweepAsync(new(files, asked.Bucket), now, static _ => true), Sender));
        Receive<JobEnded>(End);
        Receive<Report>(_ => Background.Pipe(
            ListRelaysAsync, Self, success: static relays => new Reported(relays), failure: _ => new Reported(null)));
        Receive<Reported>(reported =>
        {
            if (reported.Relays is { } relays)
                settings.ReportRelays(relays);
            Timers.StartSingleTimer(nameof(Report), new Report(), ReportEvery);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(FilesSettings settings, IActorRef files)
        => NodeProps.Of(() => new RelaySweeper(settings, files));

    /// <returns>Null unless the bucket is a relay.</returns>
    public static RelayView? ViewOf(BucketInfo bucket, QuotaUse use) => bucket.Rules.Relay is not { } relay ? null
        : new(bucket.Name, relay.IsEnabled, relay.IsOpen, RelayRoom.UseOf(use.UsedBytes, use.Files),
            use.QuotaBytes ?? 0, relay.SpaceBytes, relay.CreationsPerHour);

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["at work"] = _jobs.Count > 0,
        ["spaces to sweep"] = _noted.Count,
        ["last failure"] = _lastFailure,
    };

    protected override void PreStart() => Self.Tell(new Start());

    static SpaceSweep SweepOf(RelayBucket bucket, string space, Instant now) => new(new(bucket, space), now);

    /// <summary>A failure does not hold up the other items, unless nothing else works either.</summary>
    static async Task EachAsync<T>(IEnumerable<T> items, Func<T, Task> step)
    {
        const int FailuresInARowMax = 8;
        var (failure, inARow) = ((Exception?)null, 0);
        foreach (var item in items.TakeWhile(_ => inARow < FailuresInARowMax))
        {
            try
            {
                await step(item);
                inARow = 0;
            }
            catch (Exception fault) when (fault is Refusal or InvalidDataException)
            {
                (failure, inARow) = (fault, inARow + 1);
            }
        }
        if (failure is not null)
            throw new Refusal(RelayCodes.Unavailable, failure.Message);
    }

    /// <param name="isInTurn">Whether to look at a space although nothing is due.</param>
    static Task SweepAsync(RelayBucket bucket, Instant now, Func<string, bool> isInTurn)
    {
        return EachAsync([RelayKeys.Heads, RelayKeys.Welcomes], async prefix =>
        {
            var due = new List<string>();
            await bucket.ScanAsync(prefix, objects =>
            {
                due.AddRange(objects.Where(one => IsDue(one) || isInTurn(SpaceOf(one.Key))).Select(one => one.Key));
                return Task.FromResult(true);
            });
            await EachAsync(due, key => IsHead(key) ? SweepOf(bucket, SpaceOf(key), now).RunAsync()
                : SweepOf(bucket, SpaceOf(key), now).CheckWelcomeAsync(key));
        });

        // Invitations are few, and the box of a used one must not stay for a week because its deletion failed.
        bool IsDue(ObjectInfo one)
            => RelayFormat.DueMsOf(one.Metadata) <= (IsHead(one.Key) ? now.UnixMilliseconds : StoredWelcome.Never - 1);

        static bool IsHead(string key) => key.StartsWith(RelayKeys.Heads, StringComparison.Ordinal);

        static string SpaceOf(string key)
            => IsHead(key) ? key[RelayKeys.Heads.Length..] : RelayKeys.SpaceOfWelcome(key);
    }

    void Note(SweepSoon space)
    {
        if (_noted.Count == 0)
            Timers.StartSingleTimer(nameof(SweepNoted), new SweepNoted(), Soon);
        if (_noted.Count < NotedMax && !_noted.Contains(space))
            _noted.Add(space);
    }

    void Add(Func<Instant, Task> work, IActorRef? asker = null)
    {
        if (_jobs.Count >= AskersMax)
        {
            asker?.Tell(new RelayRefused(RelayCodes.Limited, "the spaces are being swept"));
            return;
        }
        _jobs.Enqueue((work, asker ?? ActorRefs.Nobody));
        if (_jobs.Count == 1)
            Begin();
    }

    void Begin()
    {
        if (Clock.Agreed(_system) is { } now)
            Background.Pipe(() => _jobs.Peek().Work(now), Self, static () => new JobEnded(null), Ended);
        else
            Self.Tell(new JobEnded(TimeGate.Refusal.Message));

        JobEnded Ended(Exception fault)
        {
            if (fault is not (Refusal or OperationCanceledException))
                _system.Log.Error(fault, "a sweep of private spaces failed");
            return new(fault.Message);
        }
    }

    void End(JobEnded ended)
    {
        _lastFailure = ended.Failure;
        if (_jobs.Dequeue().Asker is var asker && !asker.IsNobody())
            asker.Tell(ended.Failure is { } why ? new RelayRefused(RelayCodes.Unavailable, why) : RelayDone.Instance);
        if (_jobs.Count > 0)
            Begin();
    }

    async Task RoundAsync(Instant now)
    {
        _round = _round + 1 ?? now.Ticks / Every.Ticks;
        var turn = _round % RoundsPerWeek;
        await EachAsync(await ListRelaysAsync(), relay => SweepAsync(
            new(_files, relay.Bucket), now, space => Convert.ToInt32(space[..4], 16) % RoundsPerWeek == turn));
    }

    async Task<List<RelayView>> ListRelaysAsync()
    {
        var buckets = await _files.AskFilesAsync(new ListBuckets { IsEventual = true });
        if (!buckets.IsOk)
            throw RelayBucket.RefusalOf(buckets.Failure);
        var relays = new List<RelayView>();
        foreach (var bucket in buckets.Value.Items.Where(static one => one.Rules.Relay is not null))
            relays.Add(ViewOf(bucket, await new RelayBucket(_files, bucket.Name).UseAsync())!);
        return relays;
    }

    sealed record Start;

    sealed record SweepNoted;

    sealed record Round;

    sealed record Report;

    sealed record Reported(IReadOnlyList<RelayView>? Relays);

    sealed record JobEnded(string? Failure);
}
