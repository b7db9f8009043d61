using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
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
    public const string App = "journal", Reports = "reports";

    public const string NoLostWrite = "database-writes-survive", NoStaleRead = "database-reads-are-current",
        AtomicMigration = "migrations-commit-with-their-version";

    public const string Written = "database-written", Moved = "database-moved", Migrated = "database-migrated",
        Discarded = "migration-discarded", SegmentStored = "database-segment-stored",
        SnapshotStored = "database-snapshot-stored";

    public const string ServiceCrashed = "service-crashed", ServiceKept = "service-kept";

    public const string LinkWritten = "link-written", Tunnelled = "link-tunnelled";

    public const string OwnData = "postgres-starts-on-its-own-data", Upgraded = "postgres-upgraded",
        PasswordChanged = "postgres-password-changed", Undeleted = "data-undeleted";

    const string Migration = "MIGRATION", Flaw = "FLAW";

    readonly Cluster _cluster;
    readonly SimApps _apps;
    readonly SimRandom _random;
    string[] _longest = [];
    SimNode? _primary;
    bool _usesStack, _usesLinks, _isRemoving;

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

    /// <summary>That of the process that has the data.</summary>
    public string PrimaryCommand => $"{App} {(_usesLinks ? "data" : "web")}";

    World World => _cluster.World;

    public void AddRequests(WorkloadSettings settings) => _cluster.AddClients(
        settings, random => RequestAsync(_cluster.Pick(random), random.Chance(0.6) ? _cluster.NewName("w") : ""));

    /// <summary>None creates the app anew, and none overtakes an upgrade with the image from before it.</summary>
    public void AddDeploys(WorkloadSettings settings) => _cluster.AddClients(settings, async random =>
    {
        var (node, flaw) = (_cluster.Pick(random), random.Pick(["", "", AppProcess.ReleaseType, AppProcess.WebType]));
        if (await FindAsync(node) is { } live)
            await DeployAsync(node, flaw, live);
    });

    /// <summary>Removes the app with its data, brings the data back, and deploys the app on it.</summary>
    public void AddRemovals(WorkloadSettings settings) => _cluster.AddClients(settings, async random =>
    {
        if (_isRemoving)
            return;
        _isRemoving = true;
        _cluster.Note($"remove {App}, and bring it back");
        await RepeatAsync(random, AppCalls.Remove(App, withData: true), AppRows.NoSuchApp);
        await RepeatAsync(random, DatabaseToolCalls.Undelete(App, null), DatabaseRows.NoSuchDatabase);
        while (!await DeployAsync(_cluster.Pick(random), ""))
            await _cluster.SleepAsync(1);
        World.Hit(Undeleted);
        _isRemoving = false;
    });

    /// <summary>Upgrades the add-on of <see cref="AddLinkedRequests"/>, and changes its password.</summary>
    public void AddMaintenance(WorkloadSettings settings)
    {
        SimPostgres.AddScripts(_apps);
        _cluster.AddClients(settings, async random =>
        {
            var (node, upgrades) = (_cluster.Pick(random), random.Chance(0.5));
            if (await FindAsync(node) is not { } live
                || await _cluster.CallAsync(node, FileCleanup.BeginUpload()) is not { IsRefusal: false } lease)
                return;
            var change = !upgrades ? AppCalls.ChangePostgresPassword(App) : AppCalls.UpgradePostgres(App, null,
                SimPostgres.Service(PrimaryCommand, MajorOf(live) + 1), AppCalls.Read<UploadLease>(lease).Id);
            if (await ProcessWorkload.RollOutAsync(_cluster, node, change) is { Error: null })
                World.Hit(upgrades ? Upgraded : PasswordChanged);
        });
    }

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
        programs[$"{App} data"] = process =>
        {
            _cluster.Check(OwnData, App, SimPostgres.FindMismatch(_apps, process));
            return process.ServeAsync(record => Handle(process, record));
        };
        programs[$"{App} web"] = process => RelayAsync(process, "postgres");
        programs[Reports] = process => RelayAsync(process, $"postgres.{App}{AppLink.Domain}");
        programs[$"{App} release"] = async process =>
        {
            await _apps.Processes.CallAsync(process, "postgres", process.Spec.Environment[Migration]);
            return process.Spec.Environment[Flaw] == AppProcess.ReleaseType ? 1 : 0;
        };
        _cluster.SetUp(Reports, async node => await ProcessWorkload.RollOutAsync(_cluster, node,
                Deploy(new() { Name = Reports, Process = new() { Web = Reports } })) is { Error: null }
            && !(await _cluster.CallAsync(node, ProcessCalls.Link(Reports, new(App, "postgres")))).IsRefusal);
        _cluster.AddClients(settings, async random =>
        {
            if (await RequestAsync(_cluster.Pick(random), _cluster.NewName("w"), Reports) is null)
                World.Hit(LinkWritten);
        });
        _cluster.Audits.Add(() => RequestAsync(_cluster.Nodes[0], _cluster.NewName("w"), Reports));
    }

    static int MajorOf(DeployedApp? app)
        => app is null ? SimPostgres.FirstMajor : PostgresServer.Require(app.Manifest, null).Major;

    Call Deploy(AppManifest manifest, DeployedApp? live = null)
        => AppCalls.Deploy(manifest, options: new() { Pool = Pool, ExpectedRevision = live?.Revision });

    async Task<DeployedApp?> FindAsync(SimNode node)
        => await _cluster.CallAsync(node, AppCalls.Get(App)) is { IsRefusal: false } found
            ? AppCalls.ReadApp(found) : null;

    /// <summary>Until it succeeds, or has the code that shows that an earlier attempt has.</summary>
    async Task RepeatAsync(SimRandom random, Call call, string done)
    {
        while (await _cluster.CallAsync(_cluster.Pick(random), call) is { IsRefusal: true } no && no.Code != done)
            await _cluster.SleepAsync(1);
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
    async Task<bool> DeployAsync(SimNode node, string flaw, DeployedApp? live = null)
    {
        var manifest = _usesLinks ? LinkedManifest(flaw, MajorOf(live))
            : _usesStack ? StackManifest(flaw) : Manifest(flaw);
        var writer = Running(_usesLinks ? "data" : "writer");
        var outcome = await ProcessWorkload.RollOutAsync(_cluster, node, Deploy(manifest, live));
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
    AppManifest LinkedManifest(string flaw, int major) => new()
    {
        Name = App,
        Vars = Variables(_cluster.NewName("m"), flaw),
        Outbound = _random.Chance(0.15) ? ["*"] : [],
        Process = SimServices.WithPostgres(
            new() { Web = $"{App} web", Release = $"{App} release", Instances = 2 }, PrimaryCommand, major),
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
