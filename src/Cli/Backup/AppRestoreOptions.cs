using QuilActors.Cli.Apps;

namespace QuilActors.Cli.Backup;

/// <summary><c>quil backup restore --app</c>.</summary>
sealed class AppRestoreOptions(CliContext context, RepositoryOptions scheduled)
{
    readonly Option<string?> _app = new("--app")
    { Description = "restore only this app, into the running network; by default from its schedule", HelpName = "app" };

    readonly Option<string?> _copy = new("--as")
    { Description = "with --app: make a private copy of this name instead", HelpName = "app" };

    public Option[] All => [_app, _copy];

    public bool Applies(ParseResult parsed)
    {
        if (parsed.GetValue(_app) is null)
            TargetOptions.Refuse(parsed, "needs --app", _copy);
        return parsed.GetValue(_app) is not null;
    }

    /// <param name="location">Null for the target of the schedule.</param>
    public async Task<int> RestoreAsync(ParseResult parsed, string? location, CancellationToken cancel)
    {
        var app = AppArgument.NameIn(parsed.GetValue(_app)!)
            ?? throw new CliException(ExitCode.Usage, "Usage", "--app is not an app name", "see `quil app ls`");
        var request = await scheduled.RequestForAsync(parsed, app, location, cancel);
        using var admin = context.Admin(parsed);
        var restored = await admin.CallAsync(
            BackupRoutes.RestoreApp, request with { As = parsed.GetValue(_copy) }, cancel);
        context.Say(parsed, $"from backup {restored.Backup}, made at {InstantConverter.ToText(restored.Made)}");
        var (group, noun) = restored.IsVolume ? ("volume", "volume") : ("db", "database");
        if (restored.Created is { } created)
            await ChangeClient.ReportVersionAsync(context, parsed, admin, created, cancel);
        else
            new HistoryVerbs(context, group, noun).Report(parsed, restored.Data!, "restored");
        return ExitCode.Ok;
    }
}
