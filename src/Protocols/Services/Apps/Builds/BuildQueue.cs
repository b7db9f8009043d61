namespace QuilActors.Protocols.Services.Apps;

/// <summary>Adds builds, and the previews that they need, and drops old ones.</summary>
sealed class BuildQueue(TableTransaction tx)
{
    public const long WaitMaxMs = 6 * TimeSpan.MillisecondsPerHour;

    /// <summary>The app that a branch is deployed as.</summary>
    /// <exception cref="Refusal">There is none.</exception>
    public static string TargetOf(AppSource source, string branch, IReadOnlyList<AppSource> previews)
    {
        GitNames.RequireBranch(branch);
        if (source.IsProduction(branch))
            return source.App;
        if (source.Previews is null)
        {
            throw new Refusal(Refusal.Invalid, $"only the branch {source.Branch ?? "main"} is deployed; "
                + $"push this one as {branch}:{source.Branch ?? "main"}, or give the others URLs of their own with "
                + $"`quil app previews {source.App} on`");
        }
        var name = PreviewRules.NameOf(source.App, branch);
        return previews.Count(one => one.App != name) < PreviewRules.CountMax ? name : throw new Refusal(
            Refusal.OverLimit, $"'{source.App}' has {PreviewRules.CountMax} previews, so {branch} gets none; "
                + $"remove one, as with `quil app rm {previews[0].App}`");
    }

    /// <summary>The commit that is live once the open builds have succeeded; null if that is no commit.</summary>
    public string? HeadOf(string name)
        => BuildRows.Of(tx, name).FindLast(static one => one is { IsOpen: true, IsDryRun: false })?.Commit
            ?? (AppRows.Find(tx, name) is { } app && ProcessRows.Plan(tx, app.Serial) is not { Live: null }
                ? AppRows.Version(tx, app.Serial, app.Version).Commit : null);

    /// <summary>It writes nothing before a refusal.</summary>
    public BuildRow Submit(BuildRow build, string? compose = null)
    {
        CheckFlags(build);
        var source = AppSource.FindOrNew(tx, build.App);
        if (!build.HasFiles && !HasImage(build) && compose is null)
            throw new Refusal(Refusal.Invalid, "a build needs a source, a Compose file or the flag --image");
        if (build.Branch is { } branch && TargetOf(source, branch, PreviewRules.Of(tx, source.App)) is var target
            && target != source.App)
            source = PreviewFor(build, target);
        source.Save(tx);
        build = build with { App = source.App };
        if (source.Preview is not null || UnusedFlags(build) is not (var number, [_, ..] kept))
            return Add(build, compose);
        var note = $"keeping {string.Join(' ', kept)} from build {number}, because the app has not run yet; "
            + $"{new FlagAdvice(build.Via, build.App).Flag(BuildFlags.Reset)} drops them\n";
        return Add(build with { Flags = [.. kept, .. build.Flags] }, compose, note);
    }

    /// <summary>Whether a repetition would find what the build was made from.</summary>
    public bool CanRepeat(BuildRow build) => HasSource(build) && (!build.IsFetched
        || AppSource.Find(tx, AppSource.Find(tx, build.App)?.Preview?.Parent ?? build.App)?.Repository is not null);

    /// <summary>Repeating a token's build does not make it an administrator's.</summary>
    public BuildRow Repeat(BuildRow request, bool approves)
    {
        CheckFlags(request);
        var old = BuildRows.Require(tx, request.App, request.Number);
        if (approves && old.State != BuildState.Held)
            throw new Refusal(AppCalls.Conflict, $"build {old.Number} of '{old.App}' does not wait for approval");
        if (approves && request.IsByManager == true
            && old.Gains?.Keys.Where(static one => !DeployTokenRules.StaysInApp(one)).ToList() is [_, ..] beyond)
            throw new Refusal(Refusal.Denied, $"only the scope 'all' can approve {string.Join(", ", beyond)}");
        var compose = tx.Get<string>(BuildRows.ComposeKey(old));
        if (!HasSource(old))
            throw new Refusal(AppCalls.Conflict, $"the source of build {old.Number} is no longer kept; send it again");
        // The --public of an earlier build must not undo a later decision.
        var isPending = old.State != BuildState.Deployed && BuildRows.Newest(tx, old.App)!.Id == old.Id;
        var flags = old.Flags.Where(one => BuildFlags.IsLasting(one) || (isPending && one != BuildFlags.DryRun));
        return Add(new(old.App, request.Caller)
        {
            IsByAdmin = old.IsByAdmin && request.IsByAdmin,
            IsByManager = old.IsByAdmin ? request.IsByManager
                : request.IsByAdmin || request.IsByManager == true ? old.IsByManager : null,
            IsFromForm = old.IsFromForm,
            Flags = BuildFlags.Merge(flags, request.Flags),
            Archive = old.Archive,
            Branch = old.Branch,
            Commit = old.Commit,
            Project = old.Project,
            Subject = old.Subject,
            Author = old.Author,
            Approved = approves ? old.Number : isPending && request.IsByAdmin ? old.Approved : null,
        }, compose);
    }

    public BuildRow End(BuildRow build, BuildState state, string? error)
    {
        BuildRows.TrimLog(tx, build, build.Log is null ? BuildRows.InlineLogChars : 0);
        build = BuildRows.Save(tx, build with { State = state, Error = error, Ended = tx.Now });
        DropSources(build.App);
        BuildAlerts.Ended(tx, build);
        if (state == BuildState.Deployed && build.IsByAdmin && AppSource.Require(tx, build.App) is var source)
        {
            var compose = tx.Get<string>(BuildRows.ComposeKey(build)) ?? source.Compose;
            (source with { Flags = BuildFlags.KeptAfter(source, build), Compose = compose }).Save(tx);
        }
        return build;
    }

    static bool HasImage(BuildRow build) => build.Flags.Select(BuildFlags.NameOf).Contains(BuildFlags.Image);

    bool HasSource(BuildRow build) => build.Archive is not null ? tx.Rows[AppRows.ManifestKey(build.Id)] is not null
        : build.IsFetched || HasImage(build) || tx.Rows[BuildRows.ComposeKey(build)] is not null;

    void CheckFlags(BuildRow build)
    {
        BuildFlags.Check(build.Flags);
        if (BuildFlags.PoolIn(build.Flags) is { } pool)
        {
            if (build.Via == DeployCaller.Push)
                throw new Refusal(Refusal.Denied, "a push cannot choose a pool; use `quil app move APP --pool POOL`");
            AppPools.Choose(tx, build.App, pool, build.IsByAdmin);
        }
    }

    /// <summary>An administrator's push repairs the last one, until a version of the app has started.</summary>
    (int Build, List<string> Flags)? UnusedFlags(BuildRow push)
    {
        var app = AppRows.Find(tx, push.App);
        if (push is not { Via: DeployCaller.Push, IsByAdmin: true } || push.Flags.Contains(BuildFlags.Reset)
            || (app is not null && ProcessRows.HasRun(tx, app))
            || BuildRows.Of(tx, push.App).FindLast(static one => one is { IsByAdmin: true, IsDryRun: false })
                is not { HasFiles: true, State: not (BuildState.Cancelled or BuildState.Deployed) } last)
            return null;
        // A version passes its access on, and that may have been changed since.
        var flags = last.Flags.Where(one => BuildFlags.IsLasting(one)
            || (BuildFlags.IsAccess(one) && (app is null || BuildRows.OfLiveVersion(tx, app)?.Number < last.Number)));
        return (last.Number, [.. BuildFlags.Merge(flags, push.Flags).SkipLast(push.Flags.Count)]);
    }

    BuildRow Add(BuildRow build, string? compose, string note = "")
    {
        var earlier = BuildRows.Of(tx, build.App);
        build = BuildRows.Save(tx, build with
        {
            Number = (earlier.LastOrDefault()?.Number ?? 0) + 1,
            Id = tx.NextNumber(),
            Created = tx.Now,
            Deadline = tx.Now + WaitMaxMs,
        });
        if (build.Archive is { } archive)
            BuildRows.KeepFile(tx, build.Id, build.App, archive);
        if (compose is not null)
            tx.Put(BuildRows.ComposeKey(build), compose);
        foreach (var old in earlier.Where(one => one.State == BuildState.Waiting && one.IsDryRun == build.IsDryRun))
            End(old, BuildState.Replaced, $"build {build.Number} has replaced it");
        var excess = earlier.Count + 1 - BuildRows.KeptCount;
        // Skipped builds are compared with the live one, so they must not displace it.
        var live = AppRows.Find(tx, build.App) is { } app ? BuildRows.OfLiveVersion(tx, app) : null;
        var ended = earlier.Where(
            one => !one.IsOpen && one.Number != build.Approved && (one.Id != live?.Id || one.Inputs is null));
        foreach (var old in ended.Take(excess))
            BuildRows.Remove(tx, old);
        return BuildRows.Save(tx, BuildRows.Append(tx, build, note + BuildWaits.LineOf(tx, build)));
    }

    /// <summary>Only the newest build, a plan after it, and the last deployed one can be repeated.</summary>
    void DropSources(string app)
    {
        var all = BuildRows.Of(tx, app);
        var deployed = all.FindLast(static one => one.State == BuildState.Deployed);
        var newest = all.FindLast(static one => !one.IsDryRun);
        foreach (var old in all.SkipLast(1).Where(one => !one.IsOpen && one.Id != deployed?.Id && one.Id != newest?.Id))
            BuildRows.DropSource(tx, old);
    }

    AppSource PreviewFor(BuildRow build, string name)
    {
        if (BuildFlags.OutboundIn(build.Flags) is not null)
            throw PreviewRules.NoOwnAccess(build.App);
        var mark = new PreviewMark(build.App, build.Branch!, tx.Now + PreviewRules.LifetimeMs, build.IsFetched);
        var source = AppSource.FindOrNew(tx, name);
        var isTaken = source.Preview is { } known ? (known.Parent, known.Branch) != (mark.Parent, mark.Branch)
            : (AppSource.Find(tx, name), AppRows.Find(tx, name), DatabaseRows.Find(tx, name)) != default;
        if (isTaken)
            throw new Refusal(AppCalls.Conflict, $"another app has the preview's name '{name}'; rename the branch");
        if (build.IsDryRun)
        {
            return source.Preview is not null ? source
                : throw new Refusal(Refusal.Invalid, "a dry run creates no preview; push the branch without it first");
        }
        tx.ClearAlarm(source.Preview?.Expires ?? 0, PreviewRules.Alarm, name);
        tx.SetAlarm(mark.Expires, PreviewRules.Alarm, name);
        tx.Put(PreviewRules.IndexOf(mark.Parent) + name, name);
        return source with { Preview = mark with { Given = source.Preview?.Given ?? [] } };
    }
}
