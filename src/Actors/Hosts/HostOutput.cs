using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Hosts;

/// <summary>The part of <see cref="HostSessionActor"/> that stores the log lines and samples of its apps.</summary>
sealed class HostOutput(HostServices services, HostRow host, HostQuota quota)
{
    const int EarlyBytesMax = 256 << 10;
    const int BytesPerSecond = HostLimits.LoggingProcessesMax * OutputLines.BytesPerSecond;
    const int BurstBytes = HostLimits.LoggingProcessesMax * OutputLines.BurstBytes;

    /// <summary>An instance's last lines may follow the end of its role.</summary>
    static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    readonly TokenBucket _total = new(4 * BytesPerSecond, 2 * BurstBytes);

    /// <summary>By serial.</summary>
    readonly SortedDictionary<long, AppLog> _logs = [];

    /// <summary>The host may learn of an app before this member does.</summary>
    List<HostLogLine> _early = [], _earlier = [];
    int _earlyBytes;

    /// <returns>Null unless the app's plan has a role for the host.</returns>
    public DeployedApp? FindAssigned(string name) => services.Ports.Directory.Find(name) is { Plan: { } plan } app
        && HostRoles.MachinesOf(plan).Contains(host.Key) ? app : null;

    /// <summary>Call it when a plan has changed that has or had a role for the host.</summary>
    public void OnChanged(DeployedApp app)
    {
        LogOf(app).AssignedAt = services.Now;
        _earlier.RemoveAll(TryStore);
        _early.RemoveAll(TryStore);
    }

    public void Add(HostLogLine line)
    {
        if (TryStore(line))
            return;
        _earlyBytes = Math.Min(_earlyBytes + CostOf(line), EarlyBytesMax + 1);
        if (_earlyBytes <= EarlyBytesMax)
            _early.Add(line);
        else
            quota.CountThrottled();
    }

    public void Add(IEnumerable<HostSample> samples)
    {
        foreach (var sample in samples)
        {
            if (FindAssigned(sample.App) is { } app && app.Serial == sample.Serial)
            {
                services.Apps?.Activity.RecordHosted(
                    app, host.Name, HostAnswers.Bytes(sample.Processor), HostAnswers.Bytes(sample.MemoryBytes));
            }
        }
    }

    /// <summary>Reports dropped lines, and forgets the apps that have left.</summary>
    public void OnTick()
    {
        _earlier.ForEach(line => TryStore(line));
        (_earlier, _early, _earlyBytes) = (_early, [], 0);
        foreach (var (serial, log) in _logs.ToArray())
        {
            if (log.Dropped > 0 && Find(log.App, serial) is { } app)
            {
                services.Apps?.Activity.LogHosted(app, host.Name, app.Version,
                    $"LogLimit: dropped {log.Dropped} lines, because {host.Name} sent them too fast");
            }
            log.Dropped = 0;
            if (services.Now - log.AssignedAt > Grace && FindAssigned(log.App)?.Serial != serial)
                _logs.Remove(serial);
        }
    }

    static int CostOf(HostLogLine line)
        => Math.Max(line.Text.Length, OutputLines.LineCostMin * (1 + line.Text.AsSpan().Count('\n')));

    DeployedApp? Find(string name, long serial)
        => services.Ports.Directory.Find(name) is { } app && app.Serial == serial ? app : null;

    AppLog LogOf(DeployedApp app) => _logs.GetValueOrDefault(app.Serial) ?? (_logs[app.Serial] = new(app.Name));

    /// <returns>False if the app is not the host's.</returns>
    bool TryStore(HostLogLine line)
    {
        if (Find(line.App, line.Serial) is not { } app
            || !(_logs.ContainsKey(app.Serial) || FindAssigned(app.Name) == app))
            return false;
        var (log, cost, now) = (LogOf(app), CostOf(line), services.Now);
        if (log.Rate.TryTake(cost, now) && _total.TryTake(cost, now))
        {
            services.Apps?.Activity.LogHosted(app, host.Name, Math.Max(0, line.Version), line.Text);
            return true;
        }
        log.Dropped++;
        quota.CountThrottled();
        return true;
    }

    sealed class AppLog(string app)
    {
        public string App => app;

        public TokenBucket Rate { get; } = new(BytesPerSecond, BurstBytes);

        public TimeSpan AssignedAt { get; set; }

        public long Dropped { get; set; }
    }
}
