using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app postgres upgrade</c>. The nodes do each upgrade as one rollout, so an interruption of this
/// command leaves at most the branch behind.</summary>
sealed class PostgresUpgrade(
    CliContext context, ParseResult parsed, AdminClient admin, AppPostgresView server, bool discardsFiles)
{
    const int NameCharsMax = 40;

    static readonly TimeSpan RemovalMax = TimeSpan.FromSeconds(30);

    /// <param name="version">A major version, or an image.</param>
    /// <param name="switches">False ends it after the trial.</param>
    public async Task RunAsync(string version, bool switches, CancellationToken cancel)
    {
        var reference = ReferenceOf(version);
        using var importer = new ImageImporter(context.Environment, server.Platform, Say)
        {
            Progress = new(context, parsed),
        };
        var pulled = await importer.ImportAsync(new ImageSource.Registry(reference), cancel);
        var image = new StackService(server.Service, reference)
        {
            Image = pulled.Config,
            Digest = pulled.Pinned?.Split('@')[^1],
            Archives = pulled.Archives,
        };
        var branch = $"{server.App[..Math.Min(server.App.Length, NameCharsMax)]}-upgrade-"
            + RandomNumberGenerator.GetHexString(6, lowercase: true);
        Say($"trying {reference} on the branch {branch}, while {server.App} keeps running");
        await admin.CallAsync(
            Bind(AppPostgresRoutes.Branch, server.App).With(AppDatabaseRoutes.NewApp, branch), cancel);
        AppChangeView change;
        try
        {
            var took = await TryAsync(branch, image, pulled.Files, cancel);
            if (!switches)
            {
                ChangeClient.Report(context, parsed, took.Change with { Notes = [], Nodes = [], PendingNodes = [] },
                    $"the upgrade works, and would stop {server.App} for about {took.Seconds:0} s");
                return;
            }
            Say($"the upgrade works; {server.App} now stops for about {took.Seconds:0} s");
            // The branch keeps the image stored until the app's version names it too.
            change = await BeginAsync(server.App, image, files: [], discardsFiles, cancel);
        }
        finally
        {
            await RemoveAsync(branch);
        }
        ChangeClient.Report(context, parsed, await FollowAsync(change, cancel), $"{server.App} runs {reference}");
        Say($"`quil app postgres upgrade {server.App} --undo` returns to {server.Image}, without the later writes");
    }

    public async Task UndoAsync(bool asks, CancellationToken cancel)
    {
        var time = server.Upgraded ?? throw new CliException(ExitCode.Conflict, "NoUpgrade",
            $"{server.Service} of {server.App} has no upgrade that can be undone, or its earlier version has expired");
        if (asks && context.IsInteractive && !await context.AgreesAsync($"This takes all data of {server.App} back to "
            + $"{InstantConverter.ToText(time)}, without the later writes. Continue?", cancel))
            throw new CliException(ExitCode.Failed, "Declined", "nothing was changed");
        var route = AppPostgresRoutes.Undo.With(AppRoutes.App, server.App).With(AppRoutes.DiscardFiles, discardsFiles);
        var change = await admin.CallAsync(route, cancel);
        ChangeClient.Report(context, parsed, change, $"{server.App} runs as before the upgrade");
    }

    string ReferenceOf(string version)
    {
        var isImage = !char.IsAsciiDigit(version[0]) || version.AsSpan().ContainsAny(':', '/');
        var reference = isImage ? version : PostgresServer.ReferenceFor(server.Image, version);
        return reference is not null && ImageName.TryParse(reference) is not null ? reference
            : throw new CliException(ExitCode.Usage, "Usage", $"it is not clear which image '{version}' means",
                $"name it in full, like the present one, which is {server.Image}");
    }

    async Task<(AppChangeView Change, double Seconds)> TryAsync(
        string branch, StackService image, string[] files, CancellationToken cancel)
    {
        var change = await BeginAsync(branch, image, files, discards: true, cancel);
        var watch = Stopwatch.StartNew();
        try
        {
            return (await FollowAsync(change, cancel), watch.Elapsed.TotalSeconds);
        }
        catch (CliException e) when (e.Code == RolloutFollower.Failed)
        {
            throw new CliException(e.ExitCode, e.Code, e.Message,
                $"{server.App} is unchanged; change what the output names, or choose an image that has it");
        }
    }

    /// <param name="files">Those of the image's archives; none if they are stored.</param>
    async Task<AppChangeView> BeginAsync(
        string app, StackService image, string[] files, bool discards, CancellationToken cancel)
    {
        using var body = new MultipartFormDataContent();
        var build = new ProcessBuild(app, new() { Stack = new([image]) });
        body.Add(JsonContent.Create(build, AppProcessRoutes.Check.Request), AppProcessRoutes.BuildPart);
        foreach (var (archive, file) in image.Archives.Zip(files))
            body.Add(new PushContent(() => File.OpenRead(file)), archive.Sha256);
        var route = Bind(AppPostgresRoutes.Upgrade, app).With(AppRoutes.DiscardFiles, discards);
        return await admin.UploadAsync(route.With(AppRoutes.Detach, true), body, cancel);
    }

    async Task<AppChangeView> FollowAsync(AppChangeView change, CancellationToken cancel)
    {
        var follower = new RolloutFollower(context, parsed, admin, change.Name, change.Rollout!.Value)
        {
            IsDeploy = true,
            Shown = Maintenance.Source,
        };
        var result = await follower.FollowAsync(cancel);
        return result with { Notes = [.. change.Notes, .. result.Notes] };
    }

    /// <summary>It also runs after Ctrl-C.</summary>
    async Task RemoveAsync(string branch)
    {
        using var limit = new CancellationTokenSource(RemovalMax);
        try
        {
            await admin.CallAsync(
                AppRoutes.Delete.With(AppRoutes.App, branch).With(AppRoutes.Purge, true), limit.Token);
        }
        catch (Exception e) when (e is CliException or OperationCanceledException)
        {
            context.Complain($"warning: the branch may be left; `quil app rm {branch} --purge` deletes it");
        }
    }

    AdminRoute<AppChangeView> Bind(AdminRoute<AppChangeView> route, string app)
        => route.With(AppRoutes.App, app).With(AppPostgresRoutes.Service, server.Service);

    void Say(string line) => context.Say(parsed, line);
}
