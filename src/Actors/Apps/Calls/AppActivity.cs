using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>What the calls of this node share: slots, logs, counters and the runner's health. Thread-safe.</summary>
sealed class AppActivity(ActorSystem system, AppPorts ports)
{
    const int TextCharsMax = 8_192, LabelCharsMax = 200;

    static readonly CallOutcome[] Outcomes = Enum.GetValues<CallOutcome>();

    readonly Lock _lock = new();
    readonly NetworkTime _time = NetworkTime.Of(system);
    readonly AppLogs _logs = new((long)(NodeChance.Of(system).Random.Next() >> 2));
    readonly Dictionary<long, Counters> _counters = [];
    readonly RunnerHealth _runner = new();
    readonly AppDirectory _directory = ports.Directory;
    readonly SlotGate[] _gates =
        [.. Enum.GetValues<SlotPool>().Select(pool => new SlotGate(system, LimitsOf(pool, ports)))];

    /// <inheritdoc cref="RunnerHealth.Problem"/>
    public string? RunnerProblem
    {
        get
        {
            lock (_lock)
                return _runner.Problem(_time.Monotonic);
        }
    }

    public SlotGate Slots(SlotPool pool) => _gates[(int)pool];

    public void Log(DeployedApp app, string text, string callId)
    {
        lock (_lock)
        {
            _ = CountersOf(app);
            _logs.Add(app, _time.Now.UnixMilliseconds, callId, Cut(text, TextCharsMax), null);
        }
    }

    public void Record(InvokeApp request, AppCallResult call)
    {
        var (result, time, now) = (call.Result, _time.Now.UnixMilliseconds, _time.Monotonic);
        var summary = new CallSummary(Cut(request.Label, LabelCharsMax), result.Outcome, result.Detail, call.Duration,
            result.FuelUsed, result.MemoryBytes);
        lock (_lock)
        {
            _logs.Add(request.App, time, call.CallId, result.Log, summary);
            var counters = CountersOf(request.App);
            counters.Calls[(int)result.Outcome]++;
            counters.Fuel += result.FuelUsed;
            counters.Time += call.Duration;
            _runner.OnResult(result, now - call.Duration, now);
        }
    }

    /// <summary>Drops the logs and counters of removed apps.</summary>
    /// <param name="newestSerial">Later apps stay: they can be invoked before the directory has them.</param>
    public void Prune(long newestSerial)
    {
        lock (_lock)
        {
            foreach (var (serial, counters) in _counters)
            {
                if (serial > newestSerial || _directory.Find(counters.App)?.Serial == serial)
                    continue;
                _counters.Remove(serial);
                _logs.Remove(serial);
            }
        }
    }

    public AppLogSlice ReadLog(AppLogRequest request)
    {
        var serial = _directory.Find(request.Query.App)?.Serial ?? -1;
        AppLogSlice all;
        lock (_lock)
            all = _logs.After(serial, request.Position);
        return all.Select(request.Query, _time.Now.UnixMilliseconds);
    }

    /// <param name="name">Empty for all apps.</param>
    public IReadOnlyList<AppUsage> Usage(string name = "") => name.Length == 0 ? [.. _directory.All().Select(UsageOf)]
        : _directory.Find(name) is { } app ? [UsageOf(app)] : [];

    static SlotLimits LimitsOf(SlotPool pool, AppPorts ports) => pool switch
    {
        SlotPool.Actors => ports.Slots with
        {
            Calls = (ports.Slots.Calls + 1) / 2,
            CallsPerApp = (ports.Slots.CallsPerApp + 1) / 2,
            MemoryBytes = ports.Slots.MemoryBytes / 2,
        },
        SlotPool.Jobs => ports.Slots with
        {
            Calls = ports.JobSlots,
            CallsPerApp = ports.JobSlots,
            MemoryBytes = ports.Slots.MemoryBytes / 2,
        },
        _ => ports.Slots,
    };

    static string Cut(string text, int charsMax) => text.Length > charsMax ? text[..charsMax] + "..." : text;

    Counters CountersOf(DeployedApp app)
        => _counters.GetValueOrDefault(app.Serial) ?? (_counters[app.Serial] = new Counters(app.Name));

    AppUsage UsageOf(DeployedApp app)
    {
        var running = _gates.Sum(gate => gate.RunningOf(app.Name));
        lock (_lock)
        {
            var counters = _counters.GetValueOrDefault(app.Serial) ?? new Counters(app.Name);
            var outcomes = Outcomes.Where(outcome => counters.Calls[(int)outcome] > 0)
                .ToDictionary(static outcome => $"{outcome}", outcome => counters.Calls[(int)outcome]);
            return new AppUsage(app.Name, app.Serial, app.Version, app.Revision, running, outcomes, counters.Fuel,
                counters.Time.TotalSeconds);
        }
    }

    sealed class Counters(string app)
    {
        public string App => app;

        public long[] Calls { get; } = new long[Outcomes.Length];

        public long Fuel { get; set; }

        public TimeSpan Time { get; set; }
    }
}
