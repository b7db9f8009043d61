using QuilActors.Cli.Accounts;
using QuilActors.Host.Accounts;
using QuilActors.Host.Backup;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Cli.Backup;

/// <summary>Lists, verifies and restores scheduled backups with the 24 words, and without a node.</summary>
sealed class RepositoryOptions(CliContext context)
{
    readonly TargetOptions _target = new(context);
    readonly Option<string> _id = new("--backup")
    { Description = "use this scheduled backup instead of the newest; see `quil backup ls`", HelpName = "id" };

    public Option<string> PhraseFile { get; } = new("--phrase-file")
    { Description = "read the 24 words from a file instead of the terminal or standard input", HelpName = "file" };

    /// <summary>Those that open a target.</summary>
    public Option[] Access => [.. _target.All, PhraseFile];

    public Option[] All => [.. Access, _id];

    /// <summary>Whether the command is about scheduled backups, and not a folder of <c>backup create</c>.</summary>
    public bool Applies(ParseResult parsed, string location)
    {
        if (BackupTarget.IsUrl(location))
            return true;
        var folder = BackupCommand.FullPath(location);
        if (!File.Exists(Path.Combine(folder, BackupManifest.FileName)))
            return TargetReader.IsTarget(folder) || parsed.GetValue(PhraseFile) is not null;
        TargetOptions.Refuse(parsed, "does not apply to a folder of `quil backup create`", All);
        return false;
    }

    public Task<List<StoredBackupView>> ListAsync(ParseResult parsed, string location, CancellationToken cancel)
        => UseAsync(parsed, location, static (reader, _) => reader.ListAsync(), cancel);

    /// <param name="home">Null to only verify the backup.</param>
    public async Task<int> RestoreAsync(
        ParseResult parsed, string location, string? home, BlockSkipping skips, CancellationToken cancel)
    {
        if (home is not null)
            RestoredHome.RequireUnused(home);
        var view = await UseAsync(parsed, location,
            (reader, show) => reader.RestoreAsync(parsed.GetValue(_id), home, skips, show), cancel);
        var printer = context.Printer(parsed);
        printer.One(view, BackupAdminJson.Default.StoredBackupView,
            ("backup", view.Id), ("made", printer.Time(view.Contents!.Time)),
            ("contents", RestoreVerb.ContentsOf(view.Contents)), ("size", Units.Bytes(view.Bytes)));
        context.Say(parsed, home is null ? "the words open the backup, and all of it is intact; nothing was changed"
            : $"restored as a network of one member; `{StartCommand(home)}` starts it\n{RestoreVerb.Held}");
        return view.Losses == 0 ? ExitCode.Ok : throw ScheduleVerbs.Incomplete(view.Losses);
    }

    /// <summary>A member reads the backup with its own keys.</summary>
    /// <param name="location">Null for the target of the schedule.</param>
    public async Task<AppRestoreRequest> RequestForAsync(
        ParseResult parsed, string app, string? location, CancellationToken cancel)
    {
        TargetOptions.Refuse(parsed, "does not apply to --app, for which the network uses its own keys", PhraseFile);
        var request = new AppRestoreRequest(app) { Backup = parsed.GetValue(_id) };
        if (location is null)
        {
            TargetOptions.Refuse(parsed, "needs the URL of a bucket", _target.All);
            return request;
        }
        var isRemote = context.IsRemote(parsed);
        if (!isRemote && !BackupTarget.IsUrl(location)
            && File.Exists(Path.Combine(BackupCommand.FullPath(location), BackupManifest.FileName)))
        {
            throw new CliException(ExitCode.Usage, "Usage", "--app does not apply to a folder of `quil backup create`",
                "name the target of a schedule, or none");
        }
        var target = await _target.ReadAsync(parsed, location, isRemote, cancel);
        return request with
        {
            Target = target.Location,
            AccessKeyId = target.AccessKeyId,
            SecretAccessKey = target.SecretAccessKey,
            Region = target.Region,
        };
    }

    string StartCommand(string home)
        => home == ServerHome.Folder ? "quil server init" : $"quil up{context.HomeOption(home)}";

    async Task<T> UseAsync<T>(
        ParseResult parsed, string location, Func<TargetReader, Action<long, long>, Task<T>> use,
        CancellationToken cancel)
    {
        var reader = new TargetReader(await _target.ReadAsync(parsed, location, isRemote: false, cancel),
            () => PhraseInput.ReadKeyAsync(context, parsed.GetValue(PhraseFile), cancel), cancel)
        { OnWait = text => context.Say(parsed, text) };
        var line = new ProgressLine(context, parsed);
        try
        {
            return await use(reader, (done, total)
                => line.Show(() => $"{ProgressLine.Bar(done, total)} {Units.Bytes(done)} of {Units.Bytes(total)}"));
        }
        catch (RecoveryException e)
        {
            throw RestoreVerb.ErrorOf(e);
        }
        finally
        {
            line.Clear();
        }
    }
}
