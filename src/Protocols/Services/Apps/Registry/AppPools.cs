namespace QuilActors.Protocols.Services.Apps;

/// <summary>How the hosts of a pool suit a version. A host that has not reported yet counts as able.</summary>
/// <param name="Pool">Null for the members, and then nothing else is set.</param>
/// <param name="Platform">That of most hosts; null if none has reported.</param>
/// <param name="Problem">Why no host can run it; null if one can.</param>
/// <param name="KeepsVolumes">Whether some host can run its volumes and services.</param>
sealed record PoolFit(
    string? Pool, string? Platform = null, string? Problem = null, bool LacksPythonPackage = false,
    bool KeepsVolumes = true);

/// <summary>Decides the pool of an app. The hosts of a pool can read and change all that its apps have, so only an
/// administrator chooses it. Null stands for the members.</summary>
static class AppPools
{
    /// <summary>The pool of an app's next version, unless an administrator chooses another.</summary>
    public static string? Of(TableTransaction tx, string name)
        => (AppRows.Find(tx, name) ?? ParentOf(tx, name))?.Pool;

    /// <summary>The pool in which a deploy or a move runs the app.</summary>
    /// <param name="chosen">A name as the user has typed it; null to keep the pool.</param>
    /// <exception cref="Refusal">The caller may not choose it, or the app cannot be there.</exception>
    public static string? Choose(TableTransaction tx, string name, string? chosen, bool isByAdmin)
    {
        var (current, parent) = (Of(tx, name), ParentOf(tx, name));
        var pool = chosen is null ? current : PoolNames.Parse(chosen);
        if (pool != current)
            RequireMayLeave(tx, name, isByAdmin, parent);
        var isNew = AppRows.Find(tx, name) is null;
        if (isNew && parent is not null)
            RequireNotMoving(tx, parent);
        if (pool is null && AdoptsHostedData(tx, name) && (chosen is null || !isByAdmin))
        {
            throw new Refusal(AppCalls.Conflict, $"the kept data of '{name}' was written on hosts, so an administrator "
                + $"must say where it is used; deploy with --pool and a pool's name or '{PoolNames.Members}', or "
                + $"delete the data with `quil app rm {name} --with-data`");
        }
        if (isNew || pool != current)
            PoolHolds.Require(tx, name, pool);
        return pool is not null && HostRows.InPool(tx, pool) is [] ? throw NoHost(tx, pool) : pool;
    }

    /// <summary>A copy that is made now would stay behind in the origin's present pool.</summary>
    public static void RequireNotMoving(TableTransaction tx, AppRow origin)
    {
        var rollouts = new ProcessRollouts(tx, origin.Serial);
        if (rollouts.Plan.Rollout is { } rollout && rollout.Generation.Pool != origin.Pool)
            throw rollouts.Busy($"moving to {Describe(rollout.Generation.Pool)}");
    }

    /// <summary>The next deploy after a removal would run on the members.</summary>
    public static void RequireTokenMayRemove(TableTransaction tx, string name)
    {
        var movesTo = AppRows.Find(tx, name) is { } app
            ? ProcessRows.Plan(tx, app.Serial)?.Rollout?.Generation.Pool : null;
        if ((Of(tx, name) ?? movesTo) is not null || AdoptsHostedData(tx, name))
        {
            throw new Refusal(Refusal.Denied, "only an administrator removes an app of a pool, or its kept data; "
                + $"`quil app disable {name}` stops an app");
        }
    }

    public static void RequireRunnable(AppRow app, AppManifest manifest, string? pool)
    {
        if (pool is null || manifest.Process is not null)
            return;
        throw new Refusal(Refusal.Invalid, "hosts run only process apps and stacks, and members run Wasm apps, sites "
            + "and Lambda functions; " + (app.Pool is null || app.Version == 0 ? $"'{app.Name}' cannot be in a pool"
                : $"first run `quil app move {app.Name} --pool {PoolNames.Members}`"));
    }

    /// <summary>What an administrator is told when an app changes its pool.</summary>
    public static IEnumerable<string> NotesOnMove(string app, string? from, string? to)
    {
        if (from == to)
            yield break;
        if (to is not null)
            yield return $"the hosts of the pool {to} can read and change the code, secrets and data of {app}";
        if (from is null)
            yield break;
        yield return $"the hosts of the pool {from} keep what they have seen; unless you trust them, change the "
            + $"secrets of {app}";
        if (to is null)
            yield return "its data, which those hosts could change, is now used on the servers that have all keys";
    }

    /// <summary>The same for a first deploy. Call this before the app is saved.</summary>
    public static string[] NotesOnAdoption(TableTransaction tx, string app, string? pool)
        => pool is null && AdoptsHostedData(tx, app)
            ? ["its kept data, which hosts could change, is now used on the servers that have all keys"] : [];

    public static PoolFit FitOf(TableTransaction tx, string? pool, AppProcess process)
    {
        if (pool is null)
            return new(Pool: null);
        var hosts = HostRows.InPool(tx, pool).ConvertAll(key => (Key: key, Support: HostSupport.Find(tx, key)));
        var platform = hosts.Select(one => one.Support?.Processes.Platform).OfType<string>().CountBy(one => one)
            .OrderByDescending(one => one.Value).Select(one => one.Key).FirstOrDefault();
        var fit = new PoolFit(pool, platform,
            KeepsVolumes: hosts is [] || hosts.Exists(one => one.Support?.Stacks.Suits(process) != false));
        if (hosts is not [var (first, support), ..] || hosts.Exists(one => one.Support?.ProblemWith(process) is null))
            return fit;
        return fit with
        {
            Problem = $"{HostRows.Find(tx, first)!.Name}: {support!.ProblemWith(process)}",
            LacksPythonPackage = RuntimeMatch.LacksPythonPackage(process, support.Processes),
        };
    }

    public static string Describe(string? pool) => pool is null ? "the members" : $"the pool {pool}";

    /// <summary>A preview has the data, and the pool, of its app.</summary>
    static bool AdoptsHostedData(TableTransaction tx, string name)
        => AppRows.Find(tx, name) is null && DatabaseRows.Find(tx, name) is { WasHosted: true }
            && ParentOf(tx, name) is null;

    static AppRow? ParentOf(TableTransaction tx, string name)
        => AppSource.Find(tx, name)?.Preview is { } mark ? AppRows.Find(tx, mark.Parent) : null;

    static void RequireMayLeave(TableTransaction tx, string name, bool isByAdmin, AppRow? parent)
    {
        if (!isByAdmin)
        {
            throw new Refusal(Refusal.Denied,
                "only an administrator chooses the pool of an app; leave out --pool, or use the scope 'all'");
        }
        if (parent is not null)
            throw new Refusal(Refusal.Invalid, $"a preview stays in the pool of its app; move '{parent.Name}' instead");
        if (PreviewRules.Of(tx, name) is [var preview, ..])
        {
            throw new Refusal(AppCalls.Conflict, $"the previews of '{name}' must be in its pool; first remove each, "
                + $"as with `quil app rm {preview.App}`, and push its branch again afterwards");
        }
    }

    static Refusal NoHost(TableTransaction tx, string pool)
    {
        var others = HostRows.All(tx).Select(one => one.Pool).Distinct().Append(PoolNames.Members);
        return new(AppCalls.Conflict, $"the pool '{pool}' has no host; add one with `quil host invite --pool {pool}`, "
            + $"or choose another with --pool: {string.Join(", ", others)}");
    }
}
