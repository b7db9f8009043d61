namespace QuilActors.Cli.Apps;

/// <summary>The commands for those settings of an app that its deploys keep.</summary>
static class AccessVerbs
{
    public static Command Access(CliContext context)
    {
        var (app, options, discard) = (new AppArgument(), new AccessOptions(), new DiscardOption());
        return Verb.Ask(context, "access", "Make an app public or private, or change what it may reach",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppBuildRoutes.ChangeAccess).With(AppRoutes.Detach, true);
                var change = await admin.CallAsync(discard.Route(parsed, route), options.ChangeOf(parsed), cancel);
                await ChangeClient.ReportVersionAsync(context, parsed, admin, change, cancel);
            }, [app, .. options.All, discard]);
    }

    public static Command Domain(CliContext context)
    {
        var domain = new Argument<string>("domain") { Description = "a host name, such as shop.example" };
        return Verb.Group("domain", "Manage host names that deploys and rollbacks keep",
            Change(context, "add", "Serve an app under a further host name", "the domain is served",
                parsed => AppBuildRoutes.AddDomain.With(AppBuildRoutes.Domain, parsed.GetValue(domain)), domain),
            Change(context, "rm", "Remove a host name that was added", "the domain is removed",
                parsed => AppBuildRoutes.RemoveDomain.With(AppBuildRoutes.Domain, parsed.GetValue(domain)), domain));
    }

    public static Command Password(CliContext context)
    {
        var app = new AppArgument();
        return Verb.Group("password", "Put an app behind a password that browsers ask for",
            Verb.Ask(context, "new", "Generate a password, and print it once", async (parsed, admin, print, cancel) =>
            {
                var view = await admin.CallAsync(app.Route(parsed, AppBuildRoutes.NewPassword), cancel);
                if (print.IsTable)
                    context.Print(view.Password);
                else
                    print.One(view, BuildViewJson.Default.PasswordView);
            }, app),
            Change(context, "rm", "Make the app public or private again", "the password is removed",
                static _ => AppBuildRoutes.RemovePassword));
    }

    public static Command Unseal(CliContext context) => Change(context, "unseal",
        "Let a branch's next deploys reach beyond its data", "the branch is unsealed", _ => AppBuildRoutes.Unseal);

    static Command Change(
        CliContext context, string name, string description, string summary,
        Func<ParseResult, AdminRoute<AppChangeView>> route, params Symbol[] more)
    {
        var app = new AppArgument();
        return Verb.Ask(context, name, description, async (parsed, admin, _, cancel) => ChangeClient.Report(
            context, parsed, await admin.CallAsync(app.Route(parsed, route(parsed)), cancel), summary), [app, .. more]);
    }
}
