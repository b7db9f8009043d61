using QuilActors.Cli.Apps;
using QuilActors.Protocols.Services.Backups;

namespace QuilActors.Cli.Backup;

/// <summary>The verbs of <c>quil backup</c> for backups that the network makes by itself.</summary>
static class ScheduleVerbs
{
    public static Command[] Build(CliContext context) =>
    [
        Schedule(context),
        Verb.Ask(context, "status", "Show the schedule and the last backup", static async (_, admin, printer, cancel)
            => Print(printer, await admin.CallAsync(BackupRoutes.GetStatus, cancel))),
        Now(context),
        List(context),
        Resume(context),
        Verb.Ask(context, "unschedule", "Stop making backups; deletes none", static async (_, admin, printer, cancel)
            => Print(printer, await admin.CallAsync(BackupRoutes.Unschedule, cancel))),
    ];

    public static CliException Incomplete(long losses) => new(ExitCode.Integrity, "Incomplete",
        $"the backup is usable, but lacks {Units.Count(losses, "block")} that could not be read",
        "on the running network, `quil fs check` names the objects");

    static Argument<string?> Target(string absent) => new("target")
    { Description = $"a folder, or https://HOST/BUCKET[/PREFIX]; {absent}", Arity = ArgumentArity.ZeroOrOne };

    static Option<int?> Count(string name, string description)
        => new(name) { Description = description, HelpName = "count" };

    static Command Schedule(CliContext context)
    {
        var (location, access) = (Target("omit it to change only the options"), new TargetOptions(context));
        var every = DurationOption.Create("--every", "the interval; at first 1d",
            TimeSpan.FromSeconds(BackupSchedule.EverySecondsMin), TimeSpan.FromSeconds(BackupSchedule.EverySecondsMax));
        var keep = Count("--keep", "keep so many of the newest backups; at first 7");
        var daily = Count("--keep-daily", "also keep the last backup of so many days");
        var weekly = Count("--keep-weekly", "also keep the last backup of so many weeks");
        var read = DurationOption.Create("--read-every",
            "download and verify a bucket's unchanged data once in this period; at first 60d",
            TimeSpan.Zero, TimeSpan.FromSeconds(BackupSchedule.ReadEverySecondsMax));
        return Verb.Ask(context, "schedule", "Back up regularly to a folder or an S3 bucket",
            async (parsed, admin, printer, cancel) =>
        {
            var target = parsed.GetValue(location) is { } named
                ? await access.ReadAsync(parsed, named, context.IsRemote(parsed), cancel) : null;
            if (target is null)
                TargetOptions.Refuse(parsed, "needs the bucket's URL", access.All);
            Print(printer, await admin.CallAsync(BackupRoutes.Schedule, new BackupScheduleRequest
            {
                Target = target?.Location,
                AccessKeyId = target?.AccessKeyId,
                SecretAccessKey = target?.SecretAccessKey,
                Region = target?.Region,
                EverySeconds = (long?)parsed.GetValue(every)?.TotalSeconds,
                Keep = parsed.GetValue(keep),
                KeepDaily = parsed.GetValue(daily),
                KeepWeekly = parsed.GetValue(weekly),
                ReadEverySeconds = (long?)parsed.GetValue(read)?.TotalSeconds,
            }, cancel));
            context.Say(parsed, "A restore needs the target and the 24 words: the owner's, or without an owner those "
                + "of `quil account phrase`.\nKeep them elsewhere, and test them with `quil backup verify TARGET`.");
        }, [location, every, keep, daily, weekly, read, .. access.All]);
    }

    static Command Now(CliContext context)
    {
        var all = new Option<bool>("--read-all") { Description = "download and verify all reused data of a bucket" };
        return Verb.Ask(context, "now", "Make the next scheduled backup now, and wait for it",
            async (parsed, admin, printer, cancel) =>
        {
            var route = BackupRoutes.Make.With(BackupRoutes.ReadAll, parsed.GetValue(all));
            var status = await admin.CallAsync(route, cancel);
            Print(printer, status);
            if (status.Last is { Losses: > 0 and var losses })
                throw Incomplete(losses);
        }, all);
    }

    static Command Resume(CliContext context)
        => Verb.Ask(context, "resume", "Start the apps and the backups of a restored network",
            async (parsed, admin, printer, cancel) =>
        {
            var apps = await StatusVerbs.ListAsync(admin, cancel);
            foreach (var app in apps.Where(static one => one.IsRestored == true))
            {
                await admin.CallAsync(AppRoutes.Enable.With(AppRoutes.App, app.Name), cancel);
                context.Say(parsed, $"{app.Name} is enabled");
            }
            var status = await admin.CallAsync(BackupRoutes.GetStatus, cancel);
            Print(printer, status.IsPaused == true
                ? await admin.CallAsync(BackupRoutes.Schedule, new BackupScheduleRequest(), cancel) : status);
        });

    static Command List(CliContext context)
    {
        var (location, from) = (Target("omit it to ask a node, which needs no words"), new RepositoryOptions(context));
        return Verb.Plain("ls", "List the scheduled backups in the target", async (parsed, cancel) =>
        {
            var printer = context.Printer(parsed);
            var backups = parsed.GetValue(location) is { } named ? await from.ListAsync(parsed, named, cancel)
                : await AskAsync(parsed, cancel);
            printer.List(backups, BackupAdminJson.Default.StoredBackupView,
                new("BACKUP", one => one.Id),
                new("MADE", one => one.Contents is { } point ? printer.Time(point.Time)
                    : one.ReadError is null ? "damaged, or other keys" : "could not be read"),
                new("OBJECTS", one => $"{one.Contents?.Objects}", Right: true),
                new("SIZE", one => Units.Bytes(one.Bytes), Right: true),
                new("LOST BLOCKS", one => $"{one.Losses}", Right: true));
            if (backups.LastOrDefault(static one => one.ReadError is not null) is { } unread)
                context.Complain($"quil: {unread.ReadError}");
            return ExitCode.Ok;
        }, [location, .. from.Access]);

        async Task<IReadOnlyList<StoredBackupView>> AskAsync(ParseResult parsed, CancellationToken cancel)
        {
            TargetOptions.Refuse(parsed, "needs a target", from.Access);
            using var admin = context.Admin(parsed);
            return (await admin.CallAsync(BackupRoutes.List, cancel)).Items;
        }
    }

    static void Print(Printer printer, BackupStatusView status)
        => printer.One(status, BackupAdminJson.Default.BackupStatusView, [.. Describe(printer, status)]);

    static IEnumerable<(string, string)> Describe(Printer printer, BackupStatusView status)
    {
        if (status.Schedule is not { } schedule)
        {
            yield return ("schedule", "none; set one with `quil backup schedule TARGET`");
            yield break;
        }
        yield return ("target", schedule.Target + (schedule.Member is { } member ? $" on {member}" : ""));
        yield return ("every", DurationOption.Spell(TimeSpan.FromSeconds(schedule.EverySeconds)));
        yield return ("keeps", $"the newest {schedule.Keep}, {schedule.KeepDaily} daily, {schedule.KeepWeekly} weekly");
        if (schedule.ReadEverySeconds is { } period)
            yield return ("reads", $"unchanged data every {DurationOption.Spell(TimeSpan.FromSeconds(period))}");
        yield return ("last backup", status.Last is not { } last ? "none yet" : $"{last.Id}, made "
            + $"{printer.Time(last.Time)}; {Units.Bytes(last.Bytes)}, {Units.Bytes(last.WrittenBytes)} written");
        if (status.Running is var (runner, started, written))
            yield return ("running", $"on {runner} since {printer.Time(started)}; {Units.Bytes(written)} written");
        if (status.Next is { } next)
            yield return ("next", printer.Time(next));
        foreach (var problem in status.Problems)
            yield return ("problem", problem);
    }
}
