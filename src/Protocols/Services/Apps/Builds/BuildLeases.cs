using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Hands builds to members, and decides how they end. The registry's rows tell whether a build has deployed,
/// whatever its command or its member says.</summary>
sealed class BuildLeases(TableTransaction tx)
{
    public const long LeaseMs = 30_000;

    /// <summary>How long a build waits for the member that has its cache.</summary>
    public const long PreferenceMs = 3_000;

    /// <summary>The pause doubles after each failed fetch.</summary>
    public const int PostponedMax = 6, FirstPauseMs = 30_000;

    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(FirstPauseMs), TimeSpan.MaxValue);

    const int AttemptsMax = 2, RolloutCheckMs = 2_000;

    readonly BuildQueue _queue = new(tx);

    public static void OnAlarm(TableTransaction tx, string key)
    {
        if (tx.Get<BuildRow>(key) is { IsOpen: true } build)
            new BuildLeases(tx).Expire(build);
    }

    /// <summary>An app has one build at a time, so its commits go live in order.</summary>
    public IEnumerable<BuildRow> Claimable()
        => BuildRows.Queue(tx).GroupBy(static one => one.App)
            .Where(static app => app.All(one => one.State == BuildState.Waiting)).Select(static app => app.First())
            .Where(one => one.NotBefore <= tx.Now || one.NotBefore > tx.Now + Pauses.MillisecondsAt(PostponedMax));

    public BuildJob? Claim(Bytes32 member, string node, BuildProblem? problem)
    {
        if (problem is null or { IsOnlyForGit: true } && DrainRules.Drained(tx).Contains(member))
            problem = new("it is drained");
        foreach (var build in Claimable().ToList())
        {
            if (problem is not null && (build.IsFetched || !problem.IsOnlyForGit))
                Decline(build, new(member, $"{node}: {problem.Reason}", problem.IsLasting));
            else if (RolloutOf(build.App) is null && !IsReservedForOther(build, member))
                return Start(build, member, node);
        }
        return null;
    }

    public void Renew(BuildRow build, BuildRequest report)
    {
        var length = build.LogLength - build.Attempt!.LogStart;
        var text = report.Text!;
        var added = text[Math.Clamp(length - report.Offset, 0, text.Length)..];
        if (length + added.Length <= BuildRows.LogCharsMax)
            build = BuildRows.Append(tx, build, added);
        BuildRows.Save(tx, build with
        {
            Deadline = tx.Now + LeaseMs,
            Subject = report.Subject ?? build.Subject,
            Author = report.Author ?? build.Author,
            Inputs = report.Inputs ?? build.Inputs,
        });
    }

    public void Skip(BuildRow build) => _queue.End(build with { IsSkipped = true }, BuildState.Cancelled, null);

    public void Finish(BuildRow build, BuildRequest end)
    {
        if (end.File is { } file && UploadLeases.TryEnd(tx, end.Lease!.Value))
        {
            build = build with { Log = new(file, tx.NextNumber()) };
            BuildRows.KeepFile(tx, build.Log.Manifest, build.App, file);
        }
        if (build.Version is not null)
            Settle(build);
        else if (build.Gains is { } gains)
            _queue.End(build, BuildState.Held, $"it needs approval for {string.Join(", ", gains.Keys)}");
        else if (build.IsDryRun && end.Error is null)
            _queue.End(build, BuildState.Planned, null);
        else
            _queue.End(build, BuildState.Failed, end.Error ?? "it deployed nothing");
    }

    /// <summary>Each head is submitted once, so an outage of its host must not be its end.</summary>
    public void Postpone(BuildRow build, string error)
    {
        if (build.Postponed == PostponedMax)
        {
            _queue.End(build, BuildState.Failed, error);
            return;
        }
        var next = tx.Now + Pauses.MillisecondsAt(build.Postponed);
        Requeue(build with { Postponed = build.Postponed + 1, NotBefore = next }, error);
    }

    public BuildRow Cancel(BuildRow build)
    {
        if (!build.IsOpen && build.State != BuildState.Held)
            return build;
        if (IsRollingOut(build))
        {
            var rollouts = new ProcessRollouts(tx, AppRows.Require(tx, build.App).Serial);
            rollouts.Fail($"{AppAlerts.Cancelled}: the build was cancelled");
            rollouts.Commit();
        }
        else if (build.Version is not null)
            return Settle(build);
        return _queue.End(build, BuildState.Cancelled, "it was cancelled");
    }

    long? RolloutOf(string name)
        => AppRows.Find(tx, name) is { } app ? ProcessRows.Plan(tx, app.Serial)?.Rollout?.Generation.Id : null;

    bool IsRollingOut(BuildRow build) => build.Rollout is { } own && RolloutOf(build.App) == own;

    bool IsReservedForOther(BuildRow build, Bytes32 member)
    {
        var last = BuildRows.Of(tx, build.App).FindLast(static one => one.Attempt is not null);
        return last is { Attempt.Member: var other, Ended: { } ended } && other != member
            && Math.Abs(tx.Now - Math.Max(build.Created, ended)) < PreferenceMs && tx.Members.Reachable.Contains(other);
    }

    void Decline(BuildRow build, BuildDecline decline)
    {
        var isNew = build.Declines.All(one => one.Member != decline.Member);
        if (isNew)
            build = BuildRows.Save(tx, build with { Declines = [.. build.Declines, decline] });
        if (tx.Members.Reachable.Except(build.Declines.Select(static one => one.Member)).Any())
            return;
        var reasons = string.Join("; ", build.Declines.Select(static one => one.Reason));
        if (build.Declines.Count(static one => one.IsLasting) >= tx.Members.Count)
            FailUnclaimed(build);
        else if (isNew)
            BuildRows.Save(tx, BuildRows.Append(tx, build, $"the build waits for a member; {reasons}\n"));
    }

    void FailUnclaimed(BuildRow build) => _queue.End(build, BuildState.Failed,
        string.Join("; ", build.Declines.Select(static one => one.Reason).Prepend("no member has taken it")));

    BuildJob Start(BuildRow build, Bytes32 member, string node)
    {
        var (app, source) = (AppRows.Find(tx, build.App), AppSource.Require(tx, build.App));
        var attempt = new BuildAttempt(
            (build.Attempt?.Number ?? 0) + 1, tx.NextNumber(), member, node, BuildRows.BaseOf(app), build.LogLength);
        // A repeat must not undo what was deployed during the first attempt.
        attempt = attempt with { Base = build.Attempt?.Base ?? attempt.Base };
        build = BuildRows.Save(tx, build with
        { State = BuildState.Running, Attempt = attempt, Deadline = tx.Now + LeaseMs, Declines = [], Gains = null });
        if (source.Preview is not { } mark)
        {
            // Without them, the command might not take the source for a Compose project, and a plan would lack them.
            var flags = BuildFlags.Over(BuildFlags.Of(BuildChoices.TrustedOf(tx, build.App)), source)
                .FindAll(one => build.HasFiles || BuildFlags.NameOf(one) != BuildFlags.File);
            if (app is null && build.IsByAdmin)
                flags.AddRange(source.FirstFlags ?? []);
            return new(build, source with { Flags = flags }, null)
            {
                Compose = tx.Get<string>(BuildRows.ComposeKey(build)),
                IsOpenByDefault = app is null ? build.IsByAdmin
                    : AppRows.Manifest(tx, app).Process?.IsOpenByDefault == true,
                LiveInputs = BuildInputs.ToSkip(tx, build),
                Listed = VariableList.Of(tx, build.App).OfAdministrators(),
            };
        }
        var needsData = app is null && !build.IsDryRun && DatabaseRows.Find(tx, build.App) is null;
        var parent = AppSource.Require(tx, mark.Parent);
        return new(build, PreviewRules.SourceOf(source, parent, AppRows.Manifest(tx, AppRows.Require(tx, parent.App))),
            needsData ? parent.Previews!.DataFrom : null)
        { Listed = PreviewRules.SharedOf(VariableList.Of(tx, parent.App), parent.Previews!) };
    }

    void Expire(BuildRow build)
    {
        var lost = $"its member {build.Attempt?.Node} was lost";
        if (build.State == BuildState.Waiting)
            FailUnclaimed(build);
        else if (build.Version is not null)
            Settle(build);
        else if (build.Attempt!.Number - build.Postponed == AttemptsMax)
            _queue.End(build, BuildState.Failed, $"{lost}, as was the one before");
        else
            Requeue(build, lost);
    }

    void Requeue(BuildRow build, string cause)
    {
        if (BuildRows.Of(tx, build.App).Exists(static one => one is { State: BuildState.Waiting, IsDryRun: false }))
        {
            _queue.End(build, BuildState.Replaced, $"{cause}, and a newer build waits");
            return;
        }
        BuildRows.TrimLog(tx, build, BuildRows.InlineLogChars);
        build = BuildRows.Append(tx, build, $"{cause}; the build will start again\n");
        BuildRows.Save(tx, build with { State = BuildState.Waiting, Deadline = tx.Now + BuildQueue.WaitMaxMs });
    }

    /// <summary>A rollout does not need the builder, so the build ends as that does.</summary>
    BuildRow Settle(BuildRow build)
    {
        if (IsRollingOut(build))
            return BuildRows.Save(tx, build with { Deadline = tx.Now + RolloutCheckMs });
        var error = build.Rollout is { } rollout
            ? ProcessRows.Outcome(tx, AppRows.Require(tx, build.App).Serial, rollout)?.Error : null;
        return _queue.End(build, error is null ? BuildState.Deployed : BuildState.Failed, error);
    }
}
