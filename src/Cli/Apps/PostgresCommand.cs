using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app postgres</c>. The client programs are those in the service's own image.</summary>
static class PostgresCommand
{
    const string Login = """
        export PGUSER="${POSTGRES_USER:-postgres}" PGPASSWORD="${POSTGRES_PASSWORD:-}"
        export PGDATABASE="${POSTGRES_DB:-$PGUSER}"

        """;

    const string Psql = """exec psql "$@" """, Dump = """exec pg_dump --format=custom "$@" """;

    public static Command Build(CliContext context) => Verb.Group("postgres", "Use and maintain an app's PostgreSQL",
        Show(context), PsqlVerb(context), DumpVerb(context), LoadVerb(context), Password(context), Upgrade(context));

    static Option<string?> Service() => ServiceVerbs.Option("needed if several services run PostgreSQL");

    static Argument<string[]> Passed(string program)
        => new("options") { Description = $"after --: for {program}", Arity = ArgumentArity.ZeroOrMore };

    static Command Show(CliContext context)
    {
        var (app, service) = (new AppArgument(), Service());
        return Verb.Ask(context, "show", "Show its service, image and version", async (parsed, admin, print, cancel) =>
        {
            var server = await FindAsync(admin, parsed.GetValue(app)!, parsed.GetValue(service), cancel);
            print.One(server, AppDatabaseJson.Default.AppPostgresView, ("service", server.Service),
                ("image", server.Image), ("version", $"{server.Major}"),
                ("undo", server.Upgraded is { } time ? $"returns to {InstantConverter.ToText(time)}" : "none"));
        }, app, service);
    }

    static Command PsqlVerb(CliContext context)
    {
        var (app, service, passed) = (new AppArgument(), Service(), Passed("psql"));
        var plain = new Option<bool>("--no-tty") { Description = "give it no terminal, as on a node without runc" };
        return Verb.Plain("psql", "Open psql, or run the SQL on standard input", async (parsed, cancel) =>
        {
            using var admin = context.Admin(parsed);
            var server = await FindAsync(admin, parsed.GetValue(app)!, parsed.GetValue(service), cancel);
            var request = RequestFor(server, Psql, parsed.GetValue(passed));
            return await new RunVerb(context, admin, server.App).RunAsync(
                context.IsInteractive && !parsed.GetValue(plain) ? RunVerb.WithTerminal(request) : request, cancel);
        }, app, passed, service, plain);
    }

    static Command DumpVerb(CliContext context)
    {
        var (app, service, passed) = (new AppArgument(), Service(), Passed("pg_dump"));
        return Verb.Plain("dump", "Write the database to standard output, with pg_dump", async (parsed, cancel) =>
        {
            if (context.TerminalWidth is not null && parsed.GetValue(passed) is null or [])
                throw new CliException(ExitCode.Usage, "Usage", "a dump is binary", "add a redirection: > FILE");
            using var admin = context.Admin(parsed);
            var server = await FindAsync(admin, parsed.GetValue(app)!, parsed.GetValue(service), cancel);
            return await new RunVerb(context, admin, server.App)
                .RunAsync(RequestFor(server, Dump, parsed.GetValue(passed)) with { HasInput = false }, cancel);
        }, app, passed, service);
    }

    static Command LoadVerb(CliContext context)
    {
        var (app, service) = (new AppArgument(), Service());
        return Verb.Plain("load", "Load the dump on standard input, in one transaction", async (parsed, cancel) =>
        {
            if (context.IsInteractive)
                throw new CliException(ExitCode.Usage, "Usage", "the dump comes from standard input", "add: < FILE");
            using var admin = context.Admin(parsed);
            var server = await FindAsync(admin, parsed.GetValue(app)!, parsed.GetValue(service), cancel);
            var before = await admin.CallAsync(app.Route(parsed, AppVolumeRoutes.Get), cancel);
            var exit = await new RunVerb(context, admin, server.App)
                .RunAsync(RequestFor(server, PostgresLoad.Script, []), cancel);
            if (exit == ExitCode.Ok)
            {
                context.Say(parsed, "loaded; to undo it, and all later writes, run: "
                    + $"quil app volume restore {server.App} --at {RestoreTimes.PositionPrefix}{before.Position}");
            }
            return exit;
        }, app, service);
    }

    static Command Password(CliContext context)
    {
        var (app, discard) = (new AppArgument(), new DiscardOption());
        return Verb.Ask(context, "password", "Replace the generated password, and restart the app",
            async (parsed, admin, _, cancel) =>
            {
                var route = discard.Route(parsed, app.Route(parsed, AppPostgresRoutes.ChangePassword));
                var change = await admin.CallAsync(route.With(AppRoutes.Detach, true), cancel);
                change = await ChangeClient.FollowAsync(context, parsed, admin, change, cancel);
                ChangeClient.Report(context, parsed, change, $"{change.Name} runs with a new password");
            }, app, discard);
    }

    static Command Upgrade(CliContext context)
    {
        var (app, service, discard) = (new AppArgument(), Service(), new DiscardOption());
        var target = new Argument<string?>("version")
        { Description = "a major version such as 18, or an image", Arity = ArgumentArity.ZeroOrOne };
        var tries = new Option<bool>("--try") { Description = "only try it on a branch" };
        var undo = new Option<bool>("--undo") { Description = "return to the data and image before the last upgrade" };
        var yes = new Option<bool>("--yes") { Description = "with --undo: do not ask" };
        return Verb.Ask(context, "upgrade", "Try a major upgrade on a branch, and then switch to it",
            async (parsed, admin, _, cancel) =>
            {
                var version = parsed.GetValue(target)?.Trim();
                if (parsed.GetValue(undo) ? version is not null || parsed.GetValue(tries) : version is null or "")
                    throw new CliException(ExitCode.Usage, "Usage", "give a version, such as 18, or only --undo");
                var server = await FindAsync(admin, parsed.GetValue(app)!, parsed.GetValue(service), cancel);
                var upgrade = new PostgresUpgrade(context, parsed, admin, server, parsed.GetValue(discard));
                await (version is null ? upgrade.UndoAsync(asks: !parsed.GetValue(yes), cancel)
                    : upgrade.RunAsync(version, switches: !parsed.GetValue(tries), cancel));
            }, app, target, service, tries, undo, yes, discard);
    }

    static Task<AppPostgresView> FindAsync(AdminClient admin, string app, string? service, CancellationToken cancel)
        => admin.CallAsync(
            AppPostgresRoutes.Get.With(AppRoutes.App, app).With(AppPostgresRoutes.Service, service), cancel);

    static AppRunRequest RequestFor(AppPostgresView server, string script, string[]? options)
        => new([.. AppProcess.Shell(Login + script), "sh", .. options ?? []], HasInput: true, Service: server.Service);
}
