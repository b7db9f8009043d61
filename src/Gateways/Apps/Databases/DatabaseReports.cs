using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Measures what apps keep on this node's own disk.</summary>
interface IAppDisk
{
    (long Free, long Total) Space { get; }

    /// <returns>The sizes of its working copy, and of its unpacked archives.</returns>
    Task<(long Cache, long Unpacked)> MeasureAsync(DeployedApp app);
}

/// <summary>Describes databases and volumes, from their rows and the plans of their apps. Failures are a
/// <see cref="Refusal"/>.</summary>
sealed class DatabaseReports(ServicesClient services, AppsClient apps, TimeProvider time)
{
    const string Starting = "starting", Failing = "failing";

    static readonly TimeSpan RestartMax = TimeSpan.FromMinutes(5), Poll = TimeSpan.FromMilliseconds(100);

    public async Task<AppDatabaseView> GetAsync(ImageKind kind, string app, CancellationToken cancel)
        => await FindAsync(kind, app, cancel) ?? throw Absent(kind, app);

    /// <returns>Null if the app has no data of this kind.</returns>
    public async Task<AppDatabaseView?> FindAsync(ImageKind kind, string app, CancellationToken cancel)
        => await DescribeAsync(app, cancel) is { } summary && Has(kind, app, summary) ? await ViewOfAsync(summary)
            : null;

    /// <summary>Also accepts an app that has never started, and an unused volume, which may have a database.</summary>
    public async Task RequireAsync(ImageKind kind, string app, CancellationToken cancel)
    {
        var summary = await DescribeAsync(app, cancel);
        if (!Has(kind, app, summary) && summary is not { HasApp: false, Database.Head.Image.IsVolume: true })
            throw Absent(kind, app);
    }

    /// <inheritdoc cref="DeletedData.BringBack"/>
    public async Task<AppDatabaseView> UndeleteAsync(string app, string? name, CancellationToken cancel)
        => await ViewOfAsync(DatabaseToolCalls.Read<DatabaseSummary>(
            await services.AskAsync(DatabaseToolCalls.Undelete(app, name), cancel)));

    public long VolumeLimitOf(string app)
        => apps.Directory.Find(app) is { } found ? VolumeRules.LimitOf(found.Manifest) : VolumeState.DefaultBytesMax;

    public async Task<AppDatabasePageView> ListAsync(ImageKind kind, string? cursor, CancellationToken cancel)
    {
        var answer = await services.AskAsync(DatabaseToolCalls.List(cursor), cancel);
        var page = DatabaseToolCalls.Read<DatabaseSummaryPage>(answer);
        var items = page.Items.Where(one => Has(kind, one.Database.App, one));
        return new(await Task.WhenAll(items.Select(ViewOfAsync)), page.Next);
    }

    public async Task<AppDiskView> MeasureAsync(IAppDisk? disk, DatabaseStore store, CancellationToken cancel)
    {
        var items = new SortedDictionary<string, AppSpaceView>(StringComparer.Ordinal);
        var all = new List<DatabaseSummary>();
        for (string? cursor = ""; cursor is not null;)
        {
            var answer = await services.AskAsync(DatabaseToolCalls.List(cursor), cancel);
            (var page, cursor) = DatabaseToolCalls.Read<DatabaseSummaryPage>(answer);
            all.AddRange(page);
        }
        foreach (var one in all)
        {
            var own = one.History.Bytes - await OriginBytesAsync(store, one, all);
            items[one.Database.App] = new(one.Database.App, one.Database.Head.Image.Bytes, Math.Max(0, own), 0, 0);
        }
        foreach (var app in apps.Directory.All().Where(static one => one.Manifest.Process is not null))
        {
            var (cache, unpacked) = disk is null ? default : await disk.MeasureAsync(app);
            var stored = app.Manifest.Process!.AllArchives().DistinctBy(static one => one.Sha256).Sum(one => one.Size);
            var data = items.GetValueOrDefault(app.Name) ?? new(app.Name, 0, 0, 0, 0);
            items[app.Name] = data with { CacheBytes = cache, ImageBytes = stored + unpacked };
        }
        var (free, total) = disk?.Space ?? default;
        return new([.. items.Values.OrderByDescending(static one => one.TotalBytes)], free, total);
    }

    /// <summary>Waits until the app has restarted on the new content, or has failed to.</summary>
    public async Task<AppDatabaseChangeView> FollowAsync(string name, DataChange change, CancellationToken cancel)
    {
        var (started, head, app) = (time.GetTimestamp(), change.Replaced.Head, apps.Directory.Find(name));
        for (; IsRestarting() && time.GetElapsedTime(started) < RestartMax; app = apps.Directory.Find(name))
            await Task.Delay(Poll, time, cancel);
        var problem = IsRestarting() ? "it is still starting" : StateOf(app) == Failing ? ProblemOf(app!) : null;
        return new(name, head.Image.Bytes, head.Sequence, Instant.FromUnixMilliseconds(head.Time - 1), problem)
        {
            UndoPosition = head.Sequence - 1,
            Note = change.Note,
            DoubtfulFiles = change.Doubtful?.Paths,
            DoubtfulCount = change.Doubtful?.Count,
            WasDamaged = !change.CanUndo,
        };

        bool IsRestarting() => app?.Revision < change.Replaced.Revision || StateOf(app) == Starting;
    }

    static Refusal Absent(ImageKind kind, string app) => new(DatabaseRows.NoSuchDatabase, kind == ImageKind.Volume
        ? $"the app '{app}' has no volume; deploy it with --volume /data"
        : $"the app '{app}' has no database; deploy it with --database");

    static string StateOf(DeployedApp? app) => app?.Plan switch
    {
        null => "stopped",
        { IsAsleep: true } => "asleep",
        var plan => (plan.Primary() ?? plan.Instances.Find(static one => one.OwnsLog)) switch
        {
            null => "stopped",
            { Goal: InstanceGoal.Run, State: InstanceState.Ready } => "replicating",
            { Goal: InstanceGoal.Run, State: InstanceState.Crashed } or { Member: null } => Failing,
            _ => Starting,
        },
    };

    /// <summary>The error of a stack that is ready is that of a service, and says nothing of its volume.</summary>
    static string? ProblemOf(DeployedApp app)
        => app.Plan?.Primary() is { Generation.HasStack: true, State: InstanceState.Ready } ? null : FailureOf(app);

    static string? FailureOf(DeployedApp app) => app.Plan?.Primary()?.Status.Error
        ?? (StateOf(app) == Failing ? $"no node can run it; see `quil app ps {app.Name}`" : null);

    async Task<DatabaseSummary?> DescribeAsync(string app, CancellationToken cancel)
    {
        var answer = await services.AskAsync(DatabaseToolCalls.Describe(app), cancel);
        return answer.Code is DatabaseRows.NoSuchDatabase ? null : DatabaseToolCalls.Read<DatabaseSummary>(answer);
    }

    /// <summary>An app whose database lies in its volume has both.</summary>
    bool Has(ImageKind kind, string app, DatabaseSummary? summary) => apps.Directory.Find(app)?.Manifest.Process switch
    {
        { HasDatabase: true } when kind == ImageKind.Database => true,
        { HasVolumes: true } => kind == ImageKind.Volume,
        _ => summary?.Database.Head.Image.Kind == kind,
    };

    async Task<AppDatabaseView> ViewOfAsync(DatabaseSummary summary)
    {
        var (name, head) = (summary.Database.App, summary.Database.Head);
        var app = summary.HasApp ? apps.Directory.Find(name) : null;
        var problem = (app is null ? null : ProblemOf(app)) ?? summary.Newest?.Shared?.Warning;
        if (summary.Database.DamagedUpTo is not null && StateOf(app) != Failing)
            problem = DatabaseException.DamageWarning;
        if (summary.Database.Deleted is { } mark)
            problem = DeletedData.Advice(mark);
        var state = summary.HasApp ? StateOf(app) : summary.Database.Deleted is null ? "unused" : "deleted";
        var view = new AppDatabaseView(name, state,
            app?.Plan?.Primary()?.Member is { } primary ? await apps.NameOfAsync(primary) : null,
            head.Image.Bytes + (summary.Database.Actors?.Bytes ?? 0), DatabaseLimits.BytesMax, head.Sequence,
            Instant.FromUnixMilliseconds(head.Time), Instant.FromUnixMilliseconds(summary.Earliest),
            WithShortHistory(problem, summary))
        {
            HistoryBytes = summary.History.Bytes,
            HistoryLimitBytes = summary.History.Limit,
        };
        if (!Has(ImageKind.Volume, name, summary))
            return view;
        var (standby, limit) = (app?.Plan?.Standby, VolumeLimitOf(name));
        return view with
        {
            LimitBytes = limit,
            Paths = app?.Manifest.Process is { } process ? VolumeRules.KeptPathsOf(process) : [],
            // The root is no file of the app.
            Files = Math.Max(0, head.Image.Files - 1),
            Standby = standby is null ? null : await apps.NameOfAsync(standby.Member),
            IsStandbyReady = standby?.IsReady,
            Problem = WithShortHistory(
                problem ?? VolumeRules.SizeWarning(new(head.Image.Bytes, head.Image.Files, 0), limit), summary),
        };
    }

    string? WithShortHistory(string? problem, DatabaseSummary summary)
        => summary.HasApp && ShortHistory.Of(summary.Database, summary.Earliest) is { } history
            && history.IsShortAt(Instant.FromUnixMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds()))
                ? $"{problem}{(problem is null ? "" : "; ")}{history.Message}; {history.Remedy}" : problem;

    /// <summary>What the newest snapshot of a branch names in the histories of the others.</summary>
    static async Task<long> OriginBytesAsync(DatabaseStore store, DatabaseSummary branch, List<DatabaseSummary> all)
    {
        if (branch.Newest is { } first && IsOfOther(first.Objects.Prefix))
            return first.OwnBytes + first.EarlierBytes;
        if (branch.Newest?.Shared is not { UsesOrigin: true } shared)
            return 0;
        var bytes = 0L;
        await SharedObjects.VisitListAsync(store, shared.List,
            listed => bytes += listed.Where(one => IsOfOther(one.Key)).Sum(static one => one.Bytes), static _ => true);
        return bytes;

        bool IsOfOther(string key) => !DatabaseObjects.IsOf(branch.Database.Id, key)
            && all.Exists(other => DatabaseObjects.IsOf(other.Database.Id, key));
    }
}
