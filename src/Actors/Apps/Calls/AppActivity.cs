using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Apps;

/// <summary>What the calls of this node share: slots, logs, counters and the runner's health. Thread-safe.</summary>
sealed class AppActivity(ActorSystem system, AppPorts ports)
{
    const int TextCharsMax = 8_192, LabelCharsMax = 200;

    /// <summary>A process's line, which belongs to no call, with room for its source and its mark.</summary>
    const int OutputCharsMax = OutputLines.LogLineBytesMax + 512;

    readonly Lock _lock = new();
    readonly NetworkTime _time = NetworkTime.Of(system);
    readonly Dictionary<long, Counters> _counters = [];
    readonly RunnerHealth _runner = new();
    readonly AppDirectory _directory = ports.Directory;
    readonly TcpConnections _tcp = ports.Tcp;
    readonly SlotGate[] _gates =
        [.. Enum.GetValues<SlotPool>().Select(pool => new SlotGate(system, LimitsOf(pool, ports)))];

    /// <summary>Its numbers are below those of stored logs, so its cursors skip none of their lines.</summary>
    public AppLogs Logs { get; } = new((long)(NodeRandomness.Of(system).Random.Next() >> 8));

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
            var kept = Cut(text, callId == "" ? OutputCharsMax : TextCharsMax);
            Logs.Add(app, _time.Now.UnixMilliseconds, callId, kept, null);
        }
    }

    /// <summary>Adds a line that a host has sent.</summary>
    public void LogHosted(DeployedApp app, string host, int version, string text)
    {
        lock (_lock)
        {
            _ = CountersOf(app);
            Logs.Add(app.Serial, _time.Now.UnixMilliseconds, Cut(text, OutputCharsMax), host, version);
        }
    }

    /// <summary>Adds what the app's processes use on a host to the next sample.</summary>
    /// <param name="processor">In microseconds.</param>
    public void RecordHosted(DeployedApp app, string host, long processor, long memoryBytes)
    {
        lock (_lock)
        {
            var counters = CountersOf(app);
            var before = counters.Hosts.GetValueOrDefault(host);
            var sum = HostAnswers.Bytes(before.Processor + processor);
            counters.Hosts[host] = (sum, Math.Max(before.Memory, memoryBytes));
            counters.ProcessorSeconds += (sum - before.Processor) / 1e6;
        }
    }

    /// <summary>Adds what the app's processes use on this node to the next sample.</summary>
    public void RecordUsage(long serial, string app, TimeSpan processor, long memoryBytes)
    {
        lock (_lock)
            CountersOf(serial, app).Use(processor, memoryBytes);
    }

    public void Record(InvokeApp request, AppCallResult call, int? status)
    {
        var (result, time, now) = (call.Result, _time.Now.UnixMilliseconds, _time.Monotonic);
        var summary = new CallSummary(Cut(request.Label, LabelCharsMax), result.Outcome, result.Detail, call.Duration,
            result.FuelUsed, result.MemoryBytes, status);
        lock (_lock)
        {
            Logs.Add(request.App, time, call.CallId, result.Log, summary);
            var counters = CountersOf(request.App);
            counters.Add(summary.OutcomeName, status, call.Duration);
            counters.Fuel += result.FuelUsed;
            if (request.App.Manifest.Process is not null)
                return;
            counters.Use(call.Duration, result.MemoryBytes);
            _runner.OnResult(result, now - call.Duration, now);
        }
    }

    public void Record(DirectResponse response)
    {
        lock (_lock)
            CountersOf(response.App).Add(response.IsFailure ? response.Error : null, response.Status);
        if (response.IsFailure)
        {
            Log(response.App, $"{Cut(response.Label, LabelCharsMax)}: {response.Error}, status {response.Status}"
                + (response.Cause is { } cause ? $": {cause}" : ""), "");
        }
    }

    /// <summary>Counts a response of a process app as a call. Its line is in the <see cref="RequestLog"/>.</summary>
    public void RecordProxied(DeployedApp app, int status, TimeSpan duration)
    {
        var outcome = new CallSummary("", CallOutcome.Ok, "", duration, 0, 0, status).OutcomeName;
        lock (_lock)
            CountersOf(app).Add(outcome, status, duration);
    }

    /// <summary>What the apps have served and used since the last call, by serial.</summary>
    public Dictionary<long, AppSample> TakeSamples()
    {
        var samples = new Dictionary<long, AppSample>();
        lock (_lock)
        {
            foreach (var (serial, counters) in _counters)
            {
                if (counters.NextSample() is { } sample)
                    samples[serial] = sample;
                counters.Sample = default;
                counters.Hosts.Clear();
            }
        }
        return samples;
    }

    /// <summary>What <see cref="TakeSamples"/> would return for an app now.</summary>
    public AppSample? PeekSample(long serial)
    {
        lock (_lock)
            return _counters.GetValueOrDefault(serial)?.NextSample();
    }

    /// <summary>Since this node started.</summary>
    public List<(string App, double Seconds)> ProcessorTimes()
    {
        lock (_lock)
            return [.. OfExistingApps().Select(static one => (one.App, one.ProcessorSeconds))];
    }

    public List<(string App, int Status, long Count)> Responses()
    {
        lock (_lock)
        {
            return [.. OfExistingApps().SelectMany(
                static one => one.Statuses.Select(status => (one.App, status.Key, status.Value)))];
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
                Logs.Remove(serial);
            }
        }
    }

    public AppLogSlice ReadLog(AppLogRequest request)
    {
        var serial = _directory.Find(request.Query.App)?.Serial ?? -1;
        return Logs.After(serial, request.Position).Select(request.Query, _time.Now.UnixMilliseconds);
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
            // A step can take many minutes, during which the jobs of other apps must be able to run.
            Calls = 2 * ports.JobSlots,
            CallsPerApp = ports.JobSlots,
            MemoryBytes = ports.Slots.MemoryBytes / 2,
        },
        _ => ports.Slots,
    };

    static string Cut(string text, int charsMax) => text.Length > charsMax ? text[..charsMax] + "..." : text;

    Counters CountersOf(DeployedApp app) => CountersOf(app.Serial, app.Name);

    Counters CountersOf(long serial, string app)
        => _counters.GetValueOrDefault(serial) ?? (_counters[serial] = new(app));

    IEnumerable<Counters> OfExistingApps()
        => _counters.Where(one => _directory.Find(one.Value.App)?.Serial == one.Key).Select(static one => one.Value);

    AppUsage UsageOf(DeployedApp app)
    {
        var running = _gates.Sum(gate => gate.RunningOf(app.Name));
        lock (_lock)
        {
            var counters = _counters.GetValueOrDefault(app.Serial) ?? new Counters(app.Name);
            var outcomes = counters.Calls.ToDictionary();
            return new AppUsage(app.Name, app.Serial, app.Version, app.Revision, running, outcomes, counters.Fuel,
                counters.Time.TotalSeconds)
            {
                Tcp = app.Plan is null ? null : [.. _tcp.Statuses.Where(one => one.App == app.Name)],
            };
        }
    }

    sealed class Counters(string app)
    {
        public string App => app;

        public Dictionary<string, long> Calls { get; } = [];

        public Dictionary<int, long> Statuses { get; } = [];

        /// <summary>What each host has reported since the last sample.</summary>
        public Dictionary<string, (long Processor, long Memory)> Hosts { get; } = [];

        public long Fuel { get; set; }

        public TimeSpan Time { get; private set; }

        public double ProcessorSeconds { get; set; }

        /// <summary>Without the <see cref="Hosts"/>.</summary>
        public AppSample Sample { get; set; }

        public AppSample? NextSample() => Sample == default && Hosts.Count == 0 ? null : Sample.WithUsage(
            TimeSpan.FromMicroseconds(Hosts.Values.Sum(static one => one.Processor)),
            Hosts.Values.Sum(static one => one.Memory));

        public void Use(TimeSpan processor, long memoryBytes)
        {
            Sample = Sample.WithUsage(processor, memoryBytes);
            ProcessorSeconds += processor.TotalSeconds;
        }

        public void Add(string? outcome, int? status, TimeSpan? duration = null)
        {
            Time += duration.GetValueOrDefault();
            Sample = Sample.WithRequest(isError: outcome is not (null or nameof(CallOutcome.Ok)), duration);
            if (outcome is not null)
                Calls[outcome] = Calls.GetValueOrDefault(outcome) + 1;
            if (status is { } sent)
                Statuses[sent] = Statuses.GetValueOrDefault(sent) + 1;
        }
    }
}
