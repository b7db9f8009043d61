using System.Text.Json.Serialization;
using QuilActors.Cli.Node;
using QuilActors.Cli.Up;
using QuilActors.Host.Backup;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Backup;

/// <summary><c>quil backup</c>: scheduled backups, and copies of the files and databases of nodes.</summary>
static class BackupCommand
{
    public static Command Build(CliContext context) => Verb.Group("backup", "Back up and restore a network",
        [.. ScheduleVerbs.Build(context), Create(context), Verify(context), Restore(context)]);

    static Argument<string> Source() => new("backup")
    { Description = "the folder of a backup, or the target of a schedule: a folder or https://HOST/BUCKET[/PREFIX]" };

    static Command Create(CliContext context)
    {
        var folder = new Argument<string>("folder")
        { Description = "new folder for the backup, preferably on another disk" };
        var config = new ConfigOptions();
        var locks = new Option<bool>("--lock") { Description = "lock the keys in the backup with a passphrase" };
        var reuse = new Option<string>("--reuse")
        { Description = "an earlier backup on the same disk; write only what has changed since", HelpName = "backup" };
        return Verb.Plain("create", "Back up all nodes of a home, or one (--node, --config)", async (parsed, cancel) =>
        {
            var target = FullPath(parsed.GetValue(folder)!);
            var sources = await BackupSources.FindAsync(context, parsed, config, cancel);
            if (parsed.GetValue(locks))
                KeyLock.Current = context.Options.Passphrase.LockOf(context, parsed, isNew: true);
            var manifest = await new BackupCreation(sources, line => context.Say(parsed, line))
            {
                LocksKeys = parsed.GetValue(locks) || KeyLock.Current.IsExplicit,
                Earlier = parsed.GetValue(reuse) is { } earlier ? Open(earlier) : null,
                ListPrunes = source => BackupSources.ListPrunesAsync(source, cancel),
            }.RunAsync(target, cancel);
            Print(context, parsed, BackupView.Of(target, manifest));
            WarnIfPlain(context, parsed, Open(target));
            return manifest.Losses.Count == 0 ? ExitCode.Ok : throw Incomplete();
        }, [folder, locks, reuse, .. config.All]);
    }

    static Command Verify(CliContext context)
    {
        var (folder, scheduled) = (Source(), new RepositoryOptions(context));
        return Verb.Plain("verify", "Check a whole backup for damage", async (parsed, cancel) =>
        {
            var location = parsed.GetValue(folder)!;
            if (scheduled.Applies(parsed, location))
                return await scheduled.RestoreAsync(parsed, location, home: null, BlockSkipping.None, cancel);
            var backup = Open(location);
            var faults = await backup.VerifyAsync(backup.Manifest.Files, cancel);
            var losses = faults.Count > 0 ? backup.Manifest.Losses : await backup.FindLossesAsync();
            var view = BackupView.Of(backup.Folder, backup.Manifest);
            Print(context, parsed, view with { Losses = losses, Damaged = faults });
            if (faults.Count > 0)
            {
                throw new CliException(ExitCode.Integrity, "Damaged",
                    $"the backup has {Units.Count(faults.Count, "damaged file")}", BackupManifest.DamageHint);
            }
            context.Say(parsed, "all checksums match");
            if (KeyLock.Current.IsExplicit || KeyLock.Current.UsedPassphrase is not null)
                backup.RequirePassphrase(backup.Manifest.Files);
            WarnIfPlain(context, parsed, backup);
            return losses.Count == 0 ? ExitCode.Ok : throw Incomplete();
        }, [folder, .. scheduled.All]);
    }

    static Command Restore(CliContext context)
    {
        var (folder, scheduled) = (Source(), new RepositoryOptions(context));
        var skip = new Option<bool>("--skip-damaged-blocks")
        { Description = "skip damaged blocks and restore the rest" };
        var unread = new Option<bool>("--skip-unreadable-blocks")
        { Description = "also skip blocks that the disk or the provider fails to return, although they may be intact" };
        var sets = ConfigOptions.SetOption(
            "override where data is restored: quil.node.data or a setting under quil.journal");
        var one = new AppRestoreOptions(context, scheduled);
        folder.Arity = ArgumentArity.ZeroOrOne;
        return Verb.Plain("restore", "Restore into an empty --home, one --node, or one --app", async (parsed, cancel) =>
        {
            if (one.Applies(parsed))
            {
                TargetOptions.Refuse(parsed, "does not apply to --app", sets, skip, unread);
                return await one.RestoreAsync(parsed, parsed.GetValue(folder), cancel);
            }
            var location = parsed.GetValue(folder) ?? throw new CliException(ExitCode.Usage, "Usage",
                "the backup is missing", "name its folder or target, or one app of this network's schedule with --app");
            var (home, node) = (FullPath(context.HomeOf(parsed)), parsed.GetValue(context.Options.Node));
            var skips = parsed.GetValue(unread) ? BlockSkipping.Unreadable
                : parsed.GetValue(skip) ? BlockSkipping.Damaged : BlockSkipping.None;
            if (scheduled.Applies(parsed, location))
            {
                TargetOptions.Refuse(parsed, "does not apply to a scheduled backup", sets, context.Options.Node);
                return await scheduled.RestoreAsync(parsed, location, home, skips, cancel);
            }
            var backup = Open(location);
            if (node is not null)
                await RequireRestorableAsync(backup, home, node, cancel);
            var blocks = await new BackupRestore(backup, home, line => context.Say(parsed, line))
            {
                Node = node,
                Sets = parsed.GetValue(sets)!,
                Skips = skips,
            }.RunAsync(cancel);
            var view = BackupView.Of(home, backup.Manifest);
            Print(context, parsed, view with
            {
                Nodes = node is null ? view.Nodes : [node],
                Blocks = blocks,
                Damaged = skips != BlockSkipping.None && blocks < view.Blocks
                    ? [$"{Units.Count(view.Blocks - blocks, "block")} skipped; `quil fs check` names the objects"] : [],
            });
            if (HomeKeys.Widest(home).ClusterKeyFile is var key && File.Exists(key) && !KeyLock.IsLocked(key))
                KeyLock.Current.ReportPlain(key);
            var option = context.HomeOption(home);
            context.Say(parsed, node is null
                ? $"restored; stop the original nodes, then start these with `quil up{option}` or `quil run`"
                : $"restored; start it with `quil lab restart {node}{option}`, `quil up{option}` or `quil run`");
            return ExitCode.Ok;
        }, [folder, skip, unread, sets, .. scheduled.All, .. one.All]);
    }

    /// <summary>Whoever gives a passphrase expects a lock, and so is told even with --quiet.</summary>
    static void WarnIfPlain(CliContext context, ParseResult parsed, BackupReader backup)
    {
        const string Plain = "the keys in the backup are not locked, so anyone who has it can read everything";
        if (backup.IsLocked)
            return;
        if (KeyLock.Current.IsExplicit || context.Options.Passphrase.VariableIn(context) is not null)
            context.Complain($"quil: {Plain}\nhint: create it with --lock; a passphrase variable alone locks nothing");
        else
            context.Say(parsed, $"{Plain}; `quil backup create --lock` prevents that");
    }

    static async Task RequireRestorableAsync(BackupReader backup, string home, string node, CancellationToken cancel)
    {
        if (backup.Manifest.Files.All(file => file.Node != node))
        {
            throw new CliException(ExitCode.NotFound, "NoNode", $"the backup has no node {node}",
                $"it has {string.Join(", ", backup.Manifest.Journals())}");
        }
        var socket = Path.Combine(home, node, "quil.sock");
        using var admin = new ControlClient(socket);
        if (File.Exists(socket) && await admin.IsServedAsync(cancel))
            throw new CliException(ExitCode.Conflict, "Running", $"{node} is running", $"run: quil lab kill {node}");
    }

    static BackupReader Open(string path) => Directory.Exists(FullPath(path)) ? new BackupReader(FullPath(path))
        : throw new CliException(ExitCode.NotFound, "NoFile", $"there is no folder {FullPath(path)}",
            "name a folder that `quil backup create` wrote");

    public static string FullPath(string path) => string.IsNullOrWhiteSpace(path)
        ? throw new CliException(ExitCode.Usage, "NoFile", "the folder name is empty", "give a folder path")
        : Path.TrimEndingDirectorySeparator(
            Path.GetFullPath(Hocon.HomePath.Expand(path, Directory.GetCurrentDirectory())));

    static CliException Incomplete() => new(ExitCode.Integrity, "Incomplete",
        "the backup is usable, but lacks data that was unreadable or already damaged on the nodes",
        "keep earlier backups too; `quil doctor` and `quil fs check` say what to repair");

    static void Print(CliContext context, ParseResult parsed, BackupView view)
        => context.Printer(parsed).One(view, BackupViewJson.Default.BackupView,
        [
            ("path", view.Path), ("created", view.Created.ToString("u", CultureInfo.InvariantCulture)),
            ("nodes", string.Join(", ", view.Nodes)), ("blocks", $"{view.Blocks}"), ("size", Units.Bytes(view.Bytes)),
            .. view.ReusedBytes > 0 ? [("reused", Units.Bytes(view.ReusedBytes))] : Array.Empty<(string, string)>(),
            .. view.Notes.Select(static line => ("note", line)), .. view.Losses.Select(static line => ("lacks", line)),
            .. view.Damaged.Select(static line => ("damaged", line)),
        ]);
}

/// <summary>The output of create, verify and restore.</summary>
sealed record BackupView(
    string Path, DateTimeOffset Created, string Network, IReadOnlyList<string> Nodes, long Blocks, long Bytes,
    IReadOnlyList<string> Notes, IReadOnlyList<string> Losses, IReadOnlyList<string> Damaged, long ReusedBytes)
{
    public static BackupView Of(string path, BackupManifest manifest) => new(path, manifest.Created, manifest.Network,
        manifest.Journals(), manifest.Blocks, manifest.Files.Sum(static file => file.Bytes), manifest.Notes,
        manifest.Losses, [], manifest.ReusedBytes);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(BackupView))]
sealed partial class BackupViewJson : JsonSerializerContext;
