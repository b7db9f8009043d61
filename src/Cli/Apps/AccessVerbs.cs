using QuilActors.Protocols.Services.Apps;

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
        var domain = new Argument<string>("domain")
        {
            Description = "a host name, such as shop.example, or a wildcard, such as '*.shop.example'",
        };
        var redirect = new Option<string>("--redirect-to")
        {
            Description = "redirect its visitors to this host name or URL, with their path and query",
            HelpName = "target",
        };
        return Verb.Group("domain", "Manage host names that deploys and rollbacks keep",
            Change(context, "add", "Serve an app under a further host name, or redirect that", "the domain is served",
                parsed => AppBuildRoutes.AddDomain.With(AppBuildRoutes.Domain, parsed.GetValue(domain))
                    .With(AppBuildRoutes.RedirectTo, parsed.GetValue(redirect)), domain, redirect),
            Change(context, "rm", "Remove a host name that was added", "the domain is removed",
                parsed => AppBuildRoutes.RemoveDomain.With(AppBuildRoutes.Domain, parsed.GetValue(domain)), domain));
    }

    public static Command Maintenance(CliContext context) => Verb.Group(
        "maintenance", "Keep visitors from an app while it runs on",
        Change(context, "on", "Show visitors a maintenance page; workers and triggers continue",
            "maintenance mode is on,", static _ => AppBuildRoutes.BeginMaintenance),
        Change(context, "off", "Let visitors reach the app again", "maintenance mode is off,",
            static _ => AppBuildRoutes.EndMaintenance));

    public static Command Page(CliContext context)
    {
        var app = new AppArgument();
        var page = new Argument<string>("page") { Description = "error or maintenance" }
            .AcceptOnlyFromAmong(AppBuildRoutes.Page.Values);
        var file = new Argument<string>("file")
        {
            Description = "HTML of up to 64 KiB, which anybody may see; - for standard input",
        };
        return Verb.Group("page", "Manage the pages that browsers get while an app is down",
            Verb.Ask(context, "set", "Replace the error or maintenance page", async (parsed, admin, _, cancel) =>
            {
                var html = await NamedFile.ReadTextAsync(parsed.GetValue(file)!, AppPages.BytesMax, cancel);
                var route = app.Route(parsed, AppBuildRoutes.SetPage).With(AppBuildRoutes.Page, parsed.GetValue(page));
                var change = await admin.CallAsync(route, new AppPageRequest(html), cancel);
                ChangeClient.Report(context, parsed, change, "the page is set");
            }, app, page, file),
            Change(context, "rm", "Return to the node's own page", "the page is removed",
                parsed => AppBuildRoutes.RemovePage.With(AppBuildRoutes.Page, parsed.GetValue(page)), page));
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
