using System.Diagnostics;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app builds</c> and <c>quil app approve</c>.</summary>
static class BuildVerbs
{
    static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(1), RetryAfter = TimeSpan.FromSeconds(1);

    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var number = new Argument<int?>("build")
        { Description = "its number; by default the newest", Arity = ArgumentArity.ZeroOrOne };
        var pull = new Option<bool>("--pull") { Description = "look up the tags of the services' images again" };
        var force = new Option<bool>("--force") { Description = "confirm the change for which it was refused" };
        var (discard, adopt) = (new DiscardOption(), DeployConsent.AdoptOption());
        return Verb.Group("builds", "List, follow and cancel the builds on members",
            Verb.Ask(context, "ls", "List an app's last builds", async (parsed, admin, print, cancel) => print.List(
                (await admin.CallAsync(app.Route(parsed, AppBuildRoutes.List), cancel)).Items,
                BuildViewJson.Default.BuildView,
                new Column<BuildView>("BUILD", static one => $"{one.Number}"), new("STATE", static one => one.State),
                new("STARTED", static one => Units.Time(one.Created)), new("BY", static one => one.Caller),
                new("NODE", static one => one.Node ?? ""),
                new("COMMIT", static one => $"{one.Commit?[..7]} {one.Subject}")), app),
            Verb.Ask(context, "log", "Print a build's log until it ends", async (parsed, admin, _, cancel)
                => await FollowAsync(context, parsed, admin, await FindAsync(parsed, admin, cancel), cancel),
                app, number),
            Verb.Ask(context, "cancel", "Cancel a build", async (parsed, admin, _, cancel) => Print(context, parsed,
                await admin.CallAsync(Of(AppBuildRoutes.Cancel, await FindAsync(parsed, admin, cancel)), cancel)),
                app, number),
            Verb.Ask(context, "repeat", "Build the same source again", async (parsed, admin, _, cancel) =>
            {
                var route = Of(AppBuildRoutes.Repeat, await FindAsync(parsed, admin, cancel))
                    .With(AppBuildRoutes.Flag, parsed.GetValue(pull) ? pull.Name : null)
                    .With(AppBuildRoutes.Flag, parsed.GetValue(force) ? force.Name : null)
                    .With(AppBuildRoutes.Flag, parsed.GetValue(discard) ? discard.Name : null)
                    .With(AppBuildRoutes.Flag, parsed.GetValue(adopt) ? adopt.Name : null);
                await FollowAsync(context, parsed, admin, await admin.CallAsync(route, cancel), cancel);
            }, app, number, pull, force, discard, adopt));

        async Task<BuildView> FindAsync(ParseResult parsed, AdminClient admin, CancellationToken cancel)
            => (await admin.CallAsync(app.Route(parsed, AppBuildRoutes.List), cancel)).Items
                .FirstOrDefault(one => one.Number == (parsed.GetValue(number) ?? one.Number))
                ?? throw new CliException(ExitCode.NotFound, AdminErrors.NotFound, "there is no such build",
                    $"see `quil app builds ls {parsed.GetValue(app)}`");
    }

    public static Command Approve(CliContext context)
    {
        var (app, number) = (new AppArgument(), new Argument<string>("build") { Description = "its number" });
        return Verb.Ask(context, "approve", "Repeat a held build with the access that it asked for",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppBuildRoutes.Approve)
                    .With(AppBuildRoutes.Build, parsed.GetValue(number));
                await FollowAsync(context, parsed, admin, await admin.CallAsync(route, cancel), cancel);
            }, app, number);
    }

    /// <exception cref="CliException">The build did not succeed.</exception>
    public static async Task FollowAsync(
        CliContext context, ParseResult parsed, AdminClient admin, BuildView build, CancellationToken cancel)
    {
        for (int? next = 0; next is not null;)
        {
            (build, var text, next) = await ReadAsync(
                admin, Of(AppBuildRoutes.ReadLog, build).With(AppBuildRoutes.After, next), cancel);
            await (context.Printer(parsed).IsTable ? context.Output : context.Error)
                .WriteAsync(Plain.Lines(text), cancel);
        }
        if (build.Error is not null)
            throw new CliException(ExitCode.Failed, BuildShell.Failed, build.Summary());
        Print(context, parsed, build);
    }

    static AdminRoute<T> Of<T>(AdminRoute<T> route, BuildView build)
        => route.With(AppRoutes.App, build.App).With(AppBuildRoutes.Build, $"{build.Number}");

    static void Print(CliContext context, ParseResult parsed, BuildView build)
    {
        if (context.Printer(parsed) is { IsTable: false } print)
            print.One(build, BuildViewJson.Default.BuildView);
        else
            context.Print(build.Summary());
    }

    static async Task<BuildLogView> ReadAsync(
        AdminClient admin, AdminRoute<BuildLogView> route, CancellationToken cancel)
    {
        for (var outage = Stopwatch.StartNew(); ; await Task.Delay(RetryAfter, cancel))
        {
            try
            {
                return await admin.CallAsync(route, cancel);
            }
            catch (CliException e) when (
                e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout && outage.Elapsed < OutageMax)
            {
                // The build outlasts an election.
            }
        }
    }
}
