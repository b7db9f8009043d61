namespace QuilActors.Cli.Apps;

/// <summary><c>quil app rollback|promote|disable|enable|rm|undelete</c>.</summary>
static class ChangeVerbs
{
    public static Command Rollback(CliContext context)
    {
        var app = new AppArgument();
        var version = new Argument<string?>("version")
        { Description = "version number; by default the previous live version", Arity = ArgumentArity.ZeroOrOne };
        var discard = new DiscardOption();
        return Verb.Ask(context, "rollback", "Switch to another version; data and secrets stay",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppRoutes.Rollback).With(AppRoutes.Version, parsed.GetValue(version));
                var change = await admin.CallAsync(discard.Route(parsed, route).With(AppRoutes.Detach, true), cancel);
                await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel);
            }, app, version, discard);
    }

    public static Command Promote(CliContext context)
    {
        var source = new AppArgument("from") { Description = "the app that has the tested version" };
        var app = new AppArgument("to") { Description = "the app that gets it; its data, secrets and access stay" };
        var version = new Argument<string?>("version")
        { Description = "version number; by default the live one", Arity = ArgumentArity.ZeroOrOne };
        var settings = new Option<bool>("--with-settings") { Description = "also take app.conf's vars and schedules" };
        var discard = new DiscardOption();
        return Verb.Ask(context, "promote", "Deploy one app's code to another, without a build",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppRoutes.Promote).With(AppRoutes.Source, parsed.GetValue(source))
                    .With(AppRoutes.SourceVersion, parsed.GetValue(version))
                    .With(AppRoutes.WithSettings, parsed.GetValue(settings));
                var change = await admin.CallAsync(discard.Route(parsed, route).With(AppRoutes.Detach, true), cancel);
                await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel, isDeploy: true);
            }, source, app, version, settings, discard);
    }

    /// <param name="verb">disable or enable.</param>
    public static Command Switch(CliContext context, string verb, AdminRoute<AppChangeView> route, string description)
    {
        var app = new AppArgument();
        var service = ServiceVerbs.Option($"{verb} only this service of a stack");
        var (isEnabled, discard) = (verb == "enable", new DiscardOption());
        return Verb.Ask(context, verb, description, async (parsed, admin, _, cancel) =>
        {
            if (parsed.GetValue(service) is { } only)
            {
                var ofService = isEnabled ? AppProcessRoutes.EnableService : AppProcessRoutes.DisableService;
                var begun = await admin.CallAsync(
                    app.Route(parsed, ofService).With(AppProcessRoutes.Service, only), cancel);
                await ServiceVerbs.AwaitAsync(admin, begun.Name, only, isEnabled, cancel);
                ChangeClient.Report(context, parsed, begun, $"{only} of {begun.Name} is {verb}d");
                return;
            }
            var change = await admin.CallAsync(
                app.Route(parsed, isEnabled ? route : discard.Route(parsed, route)), cancel);
            ChangeClient.Report(context, parsed, change, $"{change.Name} is {verb}d");
        }, isEnabled ? [app, service] : [app, service, discard]);
    }

    public static Command Remove(CliContext context)
    {
        var app = new AppArgument();
        var withData = new Option<bool>("--with-data")
        { Description = "also delete its data, which can be brought back for seven days" };
        var purge = new Option<bool>("--purge")
        { Description = "delete its data for good, and what was deleted earlier under its name" };
        var (yes, discard) = (new Option<bool>("--yes") { Description = "do not ask" }, new DiscardOption());
        return Verb.Ask(context, "rm", "Delete an app with its versions and secrets",
            async (parsed, admin, _, cancel) =>
            {
                var purges = parsed.GetValue(purge);
                var deletesData = purges || parsed.GetValue(withData);
                var question = $"This deletes {parsed.GetValue(app)} with all its data and their history. " + (purges
                    ? "Nothing that it or an earlier app of this name had can be brought back. Continue?"
                    : "Its code, secrets, domains and scale cannot be brought back. Continue?");
                if (deletesData && context.IsInteractive && !parsed.GetValue(yes)
                    && !await context.AgreesAsync(question, cancel))
                    throw new CliException(ExitCode.Failed, "Declined", "nothing was deleted");
                var route = app.Route(parsed, AppRoutes.Delete).With(AppRoutes.WithData, deletesData)
                    .With(AppRoutes.Purge, purges);
                var change = await admin.CallAsync(discard.Route(parsed, route), cancel);
                ChangeClient.Report(context, parsed, change, $"{change.Name} is deleted");
            }, app, withData, purge, yes, discard);
    }

    public static Command Undelete(CliContext context)
    {
        var app = new Argument<string>("app")
        { Description = "the app's name, or that of earlier data in `quil app volume ls` or `quil app db ls`" };
        var other = new Option<string?>("--as") { Description = "keep it under another name", HelpName = "app" };
        return Verb.Ask(context, "undelete", "Bring back the data that was deleted with an app",
            async (parsed, admin, print, cancel) =>
            {
                var route = AppDatabaseRoutes.Undelete.With(AppDatabaseRoutes.Deleted, parsed.GetValue(app))
                    .With(AppDatabaseRoutes.As, parsed.GetValue(other));
                var data = await admin.CallAsync(route, cancel);
                print.One(data, AppDatabaseJson.Default.AppDatabaseView,
                    ("app", data.App), ("size", Units.Bytes(data.Bytes)), ("changed", print.Time(data.Changed)));
                context.Say(parsed, "the data is back; to use it, run "
                    + $"`quil app deploy --name {data.App} --adopt-data` with the app's earlier flags, such as --with "
                    + "and --public, and set its secrets, domains and scale again");
            }, app, other);
    }
}
