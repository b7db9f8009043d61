using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Clients that append to a list in an app's database, and deploys whose migrations append to it too. Every
/// response has the whole list. The history is linearizable if all responses are prefixes of one list, and none is
/// shorter than one that came before its request.</summary>
sealed class DatabaseWorkload
{
    public const string App = "journal";

    public const string NoLostWrite = "database-writes-survive", NoStaleRead = "database-reads-are-current",
        AtomicMigration = "migrations-commit-with-their-version";

    public const string Written = "database-written", Moved = "database-moved", Migrated = "database-migrated",
        Discarded = "migration-discarded", SegmentStored = "database-segment-stored",
        SnapshotStored = "database-snapshot-stored";

    public const string ServiceCrashed = "service-crashed", ServiceKept = "service-kept";

    public const string LinkWritten = "link-written", Tunnelled = "link-tunnelled";

    const string Reports = "reports";

    const string Migration = "MIGRATION", Flaw = "FLAW";

    readonly Cluster _cluster;
    readonly SimApps _apps;
    readonly SimRandom _random;
    string[] _longest = [];
    SimNode? _primary;
    bool _usesStack, _usesLinks;

    public DatabaseWorkload(Cluster cluster, SimApps apps)
    {
        (_cluster, _apps, _random) = (cluster, apps, cluster.World.Stream("database-programs"));
        apps.Processes.Programs[$"{App} web"] = ServeAsync;
        apps.Processes.Programs[$"{App} release"] = MigrateAsync;
        cluster.SetUp(App, async node => await cluster.FilesAsync(node, new CreateBucket(AppNames.Bucket))
            is not (null or FilesFailed { Error: not FilesError.BucketAlreadyOwned }) && await DeployAsync(node, ""));
        cluster.Audits.Add(AuditAsync);
        World.On<MakeCall>((_, made) =>
        {
            if (made.Call.Action is nameof(DatabaseCalls.AddSegment) or nameof(DatabaseToolCalls.CommitSnapshot))
                World.Hit(made.Call.Action == nameof(DatabaseCalls.AddSegment) ? SegmentStored : SnapshotStored);
        });
    }

    /// <summary>If set, most versions have a volume, into which the first of them moves the database.</summary>
    public bool UsesVolume { get; set; }

    /// <summary>Where the next version runs; null for the pool that the app has.</summary>
    public string? Pool { get; set; }

    World World => _cluster.World;

    public void AddRequests(WorkloadSettings settings) => _cluster.AddClients(
        settings, random => RequestAsync(_cluster.Pick(random), random.Chance(0.6) ? _cluster.NewName("w") : ""));

    public void AddDeploys(WorkloadSettings settings) => _cluster.AddClients(settings, random
        => DeployAsync(_cluster.Pick(random), random.Pick(["", "", AppProcess.ReleaseType, AppProcess.WebType])));

    /// <summary>Makes the app a stack, whose failed migrations are kept.</summary>
    public void AddServiceCrashes(WorkloadSettings settings)
    {
        _usesStack = true;
        _apps.Processes.Programs[$"{App} writer"] = WriteAsync;
        _cluster.AddClients(settings, random =>
        {
            if (Running(random.Pick(["web", "writer"])) is { } service)
            {
                service.Exit(1);
                World.Hit(ServiceCrashed);
            }
            return Task.CompletedTask;
        });
    }

    /// <summary>Puts the list into an add-on, which two web instances and a linked app reach, and adds clients of that
    /// app. A version's migration is kept even if it fails.</summary>
    public void AddLinkedRequests(WorkloadSettings settings)
    {
        _usesLinks = true;
        var programs = _apps.Processes.Programs;
        programs[$"{App} data"] = process => process.ServeAsync(record => Handle(process, record));
        programs[$"{App} web"] = process => RelayAsync(process, "postgres");
        programs[Reports] = process => RelayAsync(process, $"postgres.{App}{AppLink.Domain}");
        programs[$"{App} release"] = async process =>
        {
            await _apps.Processes.CallAsync(process, "postgres", process.Spec.Environment[Migration]);
            return process.Spec.Environment[Flaw] == AppProcess.ReleaseType ? 1 : 0;
        };
        _cluster.SetUp(Reports, async node => await ProcessWorkload.RollOutAsync(_cluster, node,
                AppCalls.Deploy(new() { Name = Reports, Process = new() { Web = Reports } })) is { Error: null }
            && !(await _cluster.CallAsync(node, ProcessCalls.Link(Reports, new(App, "postgres")))).IsRefusal);
        _cluster.AddClients(settings, async random =>
        {
            if (await RequestAsync(_cluster.Pick(random), _cluster.NewName("w"), Reports) is null)
                World.Hit(LinkWritten);
        });
        _cluster.Audits.Add(() => RequestAsync(_cluster.Nodes[0], _cluster.NewName("w"), Reports));
    }

    async Task<int> RelayAsync(SimInstance process, string host)
    {
        await process.SleepAsync(0.2);
        if (host == "postgres" && process.Spec.Host is null)
            World.Hit(Tunnelled);
        return process.Spec.Environment.GetValueOrDefault(Flaw) == AppProcess.WebType ? 1
            : await process.ServeAsync(record => _apps.Processes.CallAsync(process, host, record));
    }

    SimInstance? Running(string program)
        => _apps.Processes.Running.LastOrDefault(one => one.Command == $"{App} {program}");

    /// <summary>An empty record only reads.</summary>
    /// <returns>Null if it succeeded.</returns>
    async Task<string?> RequestAsync(SimNode node, string record, string app = App)
    {
        var known = _longest;
        var answer = await _cluster.RunAsync(node, async _ => await _apps.Processes.RequestAsync(node, app, record));
        if (answer is not SimResponse { IsOk: true } response)
            return $"{app} answers {answer} through {node}";
        var list = response.Text.Split(' ');
        var common = list.AsSpan().CommonPrefixLength(_longest);
        if (common < Math.Min(list.Length, _longest.Length))
            _cluster.Check(NoLostWrite, App, $"{node} returned {list[common]} where {_longest[common]} had been");
        if (list.Length < known.Length)
            _cluster.Check(NoStaleRead, App, $"{node} returned a list without {known[^1]}");
        _longest = list.Length > _longest.Length ? list : _longest;
        if (record.Length > 0)
            World.Hit(Written);
        return null;
    }

    /// <summary>The flaw is the process type that fails, if any.</summary>
    async Task<bool> DeployAsync(SimNode node, string flaw)
    {
        var manifest = _usesLinks ? LinkedManifest(flaw) : _usesStack ? StackManifest(flaw) : Manifest(flaw);
        var writer = Running(_usesLinks ? "data" : "writer");
        var deploy = AppCalls.Deploy(manifest, options: Pool is null ? null : new() { Pool = Pool });
        var outcome = await ProcessWorkload.RollOutAsync(_cluster, node, deploy);
        if (outcome is { Error: null } && writer is { IsRunning: true })
            World.Hit(ServiceKept);
        if (outcome is not null)
            World.Hit(outcome.Error is null ? Migrated : Discarded);
        return outcome is { Error: null };
    }

    static Dictionary<string, string> Variables(string migration, string flaw)
        => new() { [Migration] = migration, [Flaw] = flaw };

    AppManifest Manifest(string flaw)
    {
        string[]? volumes = UsesVolume && _random.Chance(0.75) ? ["/files"] : null;
        return new()
        {
            Name = App,
            Vars = Variables(_cluster.NewName("m"), flaw),
            Process = new() { Web = $"{App} web", Release = $"{App} release", HasDatabase = true, Volumes = volumes },
        };
    }

    /// <summary>Some versions restart the add-on, since its outbound list is that of the app.</summary>
    AppManifest LinkedManifest(string flaw) => new()
    {
        Name = App,
        Vars = Variables(_cluster.NewName("m"), flaw),
        Outbound = _random.Chance(0.15) ? ["*"] : [],
        Process = SimServices.WithPostgres(
            new() { Web = $"{App} web", Release = $"{App} release", Instances = 2 }, $"{App} data"),
    };

    /// <summary>Most versions change only the migration.</summary>
    AppManifest StackManifest(string flaw)
    {
        var web = SimServices.Of("web", $"{App} web", [new("release", DependencyCondition.Completed)]) with
        {
            Environment = Variables("", flaw),
            Restart = flaw == "" ? RestartPolicy.Always : RestartPolicy.No,
        };
        var release = SimServices.Of("release", $"{App} release") with
        {
            Environment = Variables(_cluster.NewName("m"), flaw),
            Restart = RestartPolicy.No,
        };
        var writer = SimServices.Of("writer", $"{App} writer");
        return new() { Name = App, Process = SimServices.Stack(web, release, writer) };
    }

    /// <summary>Ends only by an exception.</summary>
    async Task<int> WriteAsync(SimInstance process)
    {
        while (true)
        {
            await process.SleepAsync(1);
            Commit(process, "t");
        }
    }

    async Task<int> MigrateAsync(SimInstance process)
    {
        Commit(process, process.Spec.Environment[Migration]);
        await process.SleepAsync(0.2 + _random.Below(3));
        return process.Spec.Environment[Flaw] == AppProcess.ReleaseType ? 1 : 0;
    }

    async Task<int> ServeAsync(SimInstance process)
    {
        var (file, own) = (_apps.DatabaseOf(process), process.Spec.Environment[Migration]);
        var last = file.Records.Split(' ').LastOrDefault(one => one.StartsWith('m'));
        if (!_usesStack)
            _cluster.Check(AtomicMigration, App, last == own ? null : $"the version of {own} got the data of {last}");
        if ((_primary ?? process.Node) != process.Node)
            World.Hit(Moved);
        _primary = process.Node;
        await process.SleepAsync(0.2);
        return process.Spec.Environment[Flaw] == AppProcess.WebType ? 1
            : await process.ServeAsync(record => Handle(process, record));
    }

    Task<string> Handle(SimInstance process, string record)
    {
        if (record.Length > 0)
            Commit(process, record);
        return Task.FromResult(_apps.DatabaseOf(process).Records);
    }

    /// <summary>Some commits are too large for a row, or resize the file.</summary>
    void Commit(SimInstance process, string record)
    {
        var file = _apps.DatabaseOf(process);
        file.Append(record);
        if (_random.Chance(0.04))
            file.Fill(_random.Below(80), _random.Pick([16, 2_000]), _random);
    }

    async Task<string?> AuditAsync()
    {
        foreach (var node in _cluster.Nodes)
        {
            if (await RequestAsync(node, _cluster.NewName("w")) is { } failure)
                return failure;
        }
        return null;
    }
}
