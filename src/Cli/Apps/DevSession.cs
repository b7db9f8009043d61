using System.Security.Cryptography;
using QuilActors.Cli.Up;

namespace QuilActors.Cli.Apps;

/// <param name="Path">The app's folder, its app.conf, or a Compose file.</param>
sealed record DevApp(string Path, DeployFlags Flags, ComposeFlags Compose)
{
    /// <summary>It is public, because the node listens only on loopback, and a browser cannot sign its requests.
    /// Its data is temporary.</summary>
    public DeployPlan? Load(CliContext context)
        => DeployPlan.Load(Path, Flags with { IsPublic = true, IsForced = true }, Compose, context.Environment);
}

/// <summary>Deploys an app after each edit and prints its log. A failed deploy is reported, and the session continues.
/// </summary>
sealed class DevSession(CliContext context, ParseResult parsed, ChildNode node, AdminClient admin, DevApp app)
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    readonly ProjectWatcher _watcher = new(DeployPlan.FolderOf(app.Path, app.Compose));
    AppLogReader? _log;

    /// <summary>The hash of the last zip file, if its deploy succeeded.</summary>
    byte[] _deployed = [];

    /// <exception cref="CliException">The node has ended.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        using var tick = new PeriodicTimer(PollInterval);
        using var folder = new BuildFolder("dev");
        var isReady = false;
        while (await tick.WaitForNextTickAsync(cancel))
        {
            if (node.HasEnded)
            {
                // This waits for the node's last output, which has the cause.
                await node.WhenEnded(cancel);
                throw node.WhyEnded();
            }
            isReady = isReady || await IsReadyAsync(cancel);
            if (isReady && _watcher.Poll())
                await TryDeployAsync(folder, cancel);
            await PrintLogAsync(cancel);
        }
    }

    /// <summary>Listing apps succeeds once the node listens and its service table has a leader.</summary>
    async Task<bool> IsReadyAsync(CancellationToken cancel)
    {
        try
        {
            await admin.CallAsync(AppRoutes.List, cancel);
            return true;
        }
        catch (CliException e) when (IsTemporary(e))
        {
            return false;
        }
    }

    /// <summary>The node itself is temporary.</summary>
    static DeployConsent Consent => new(DiscardsFiles: true);

    async Task TryDeployAsync(BuildFolder folder, CancellationToken cancel)
    {
        try
        {
            if (app.Load(context) is { } plan)
            {
                (_deployed, _watcher.Ignored) = ([], plan.Project.Ignored());
                var change = await new ProcessDeploy(context, parsed, admin, plan, Consent).BeginAsync(folder, cancel);
                await ReportAsync(change, cancel);
                return;
            }
            var project = AppProject.Load(app.Path).Accepting(app.Flags);
            (_watcher.Manifest, _watcher.Ignored) = (project.Manifest, null);
            if (project.Build is not null)
                project = await BuildAsync(project, cancel);
            await UploadAsync(project, cancel);
        }
        catch (CliException e) when (!cancel.IsCancellationRequested)
        {
            _deployed = [];
            context.Complain($"quil: {e.Message}{(e.Hint is null ? "" : $"\nhint: {e.Hint}")}");
            context.Say(parsed, $"{(_log is null ? "" : "the last good version keeps running; ")}waiting for a change");
        }
    }

    async Task<AppProject> BuildAsync(AppProject project, CancellationToken cancel)
    {
        try
        {
            return await AppBuild.RunAsync(project, line => context.Say(parsed, line), cancel);
        }
        finally
        {
            _watcher.OnBuildEnded();
        }
    }

    async Task UploadAsync(AppProject project, CancellationToken cancel)
    {
        await using var zip = await AppPacker.PackAsync(project, context.Complain, cancel);
        var hash = await SHA256.HashDataAsync(zip, cancel);
        if (hash.AsSpan().SequenceEqual(_deployed))
            return;
        var change = await ChangeClient.DeployAsync(admin, zip, Consent, cancel);
        _deployed = hash;
        await ReportAsync(change, cancel);
    }

    async Task ReportAsync(AppChangeView change, CancellationToken cancel)
    {
        await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel);
        if (_log?.App == change.Name)
            return;
        var oldName = _log?.App;
        _log = new AppLogReader(context, admin, context.Printer(parsed), change.Name);
        // After a rename, the old app would compete for the messages of the triggers.
        if (oldName is not null)
            await admin.CallAsync(AppRoutes.Delete.With(AppRoutes.App, oldName).With(AppRoutes.WithData, true), cancel);
    }

    async Task PrintLogAsync(CancellationToken cancel)
    {
        try
        {
            if (_log is not null)
                await _log.PrintNewAsync(cancel);
        }
        catch (CliException e) when (e.ExitCode == ExitCode.NotFound)
        {
            // The app was removed from another terminal. The next edit deploys it again.
            (_log, _deployed) = (null, []);
        }
        catch (CliException e) when (IsTemporary(e))
        {
            // The next poll gets the lines, or finds that the node has ended.
        }
    }

    static bool IsTemporary(CliException e) => e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout;
}
