namespace QuilActors.Cli.Apps;

/// <summary><c>quil app rollback|disable|enable|rm</c>.</summary>
static class ChangeVerbs
{
    public static Command Rollback(CliContext context)
    {
        var app = new AppArgument();
        var version = new Argument<string?>("version")
        { Description = "version number; by default the previous live version", Arity = ArgumentArity.ZeroOrOne };
        return Verb.Ask(context, "rollback", "Switch to another version; data and secrets stay",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppRoutes.Rollback).With(AppRoutes.Version, parsed.GetValue(version));
                var change = await admin.CallAsync(route.With(AppRoutes.Detach, true), cancel);
                await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel);
            }, app, version);
    }

    /// <param name="verb">disable or enable.</param>
    public static Command Switch(CliContext context, string verb, AdminRoute<AppChangeView> route, string description)
    {
        var app = new AppArgument();
        var service = ServiceVerbs.Option($"{verb} only this service of a stack");
        return Verb.Ask(context, verb, description, async (parsed, admin, _, cancel) =>
        {
            if (parsed.GetValue(service) is { } only)
            {
                var isEnabled = verb == "enable";
                var ofService = isEnabled ? AppProcessRoutes.EnableService : AppProcessRoutes.DisableService;
                var begun = await admin.CallAsync(
                    app.Route(parsed, ofService).With(AppProcessRoutes.Service, only), cancel);
                await ServiceVerbs.AwaitAsync(admin, begun.Name, only, isEnabled, cancel);
                ChangeClient.Report(context, parsed, begun, $"{only} of {begun.Name} is {verb}d");
                return;
            }
            var change = await admin.CallAsync(app.Route(parsed, route), cancel);
            ChangeClient.Report(context, parsed, change, $"{change.Name} is {verb}d");
        }, app, service);
    }

    public static Command Remove(CliContext context)
    {
        var app = new AppArgument();
        var withData = new Option<bool>("--with-data") { Description = "also delete its database and actors' state" };
        return Verb.Ask(context, "rm", "Delete an app with its versions and secrets",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppRoutes.Delete).With(AppRoutes.WithData, parsed.GetValue(withData));
                var change = await admin.CallAsync(route, cancel);
                ChangeClient.Report(context, parsed, change, $"{change.Name} is deleted");
            }, app, withData);
    }
}
