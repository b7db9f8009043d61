namespace QuilActors.Cli.Apps;

/// <summary><c>quil app deploy|rollback|disable|enable|rm</c>.</summary>
static class ChangeVerbs
{
    public static Argument<string> FolderArgument()
        => new("folder") { Description = "the folder that contains app.conf", DefaultValueFactory = _ => "." };

    public static Command Deploy(CliContext context)
    {
        var folder = FolderArgument();
        var noBuild = new Option<bool>("--no-build") { Description = "skip the build command of app.conf" };
        return Verb.Ask(context, "deploy", "Build an app and make it the live version",
            async (parsed, admin, _, cancel) =>
            {
                var project = AppProject.Load(parsed.GetValue(folder)!);
                if (!parsed.GetValue(noBuild))
                    await AppBuild.RunAsync(project, line => context.Say(parsed, line), cancel);
                await using var zip = await AppPacker.PackAsync(project, context.Complain, cancel);
                ChangeClient.ReportVersion(context, parsed, await ChangeClient.DeployAsync(admin, zip, cancel));
            }, folder, noBuild);
    }

    public static Command Rollback(CliContext context)
    {
        var app = new AppArgument();
        var version = new Argument<string?>("version")
        { Description = "version number; by default the previous live version", Arity = ArgumentArity.ZeroOrOne };
        return Verb.Ask(context, "rollback", "Switch to another version; data and secrets stay",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppRoutes.Rollback).With(AppRoutes.Version, parsed.GetValue(version));
                var change = await admin.CallAsync(route, cancel);
                ChangeClient.ReportVersion(context, parsed, change);
            }, app, version);
    }

    /// <param name="verb">disable or enable.</param>
    public static Command Switch(CliContext context, string verb, AdminRoute<AppChangeView> route, string description)
    {
        var app = new AppArgument();
        return Verb.Ask(context, verb, description, async (parsed, admin, _, cancel) =>
        {
            var change = await admin.CallAsync(app.Route(parsed, route), cancel);
            ChangeClient.Report(context, parsed, change, $"{change.Name} is {verb}d");
        }, app);
    }

    public static Command Remove(CliContext context)
    {
        var app = new AppArgument();
        var withData = new Option<bool>("--with-data") { Description = "also delete the state of its actors" };
        return Verb.Ask(context, "rm", "Delete an app with its versions and secrets",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppRoutes.Delete).With(AppRoutes.WithData, parsed.GetValue(withData));
                var change = await admin.CallAsync(route, cancel);
                ChangeClient.Report(context, parsed, change, $"{change.Name} is deleted");
            }, app, withData);
    }
}
