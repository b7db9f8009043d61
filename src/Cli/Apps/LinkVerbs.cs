namespace QuilActors.Cli.Apps;

/// <summary><c>quil app link</c>.</summary>
static class LinkVerbs
{
    public static Command Build(CliContext context) => Verb.Group("link", "Let apps reach each other by private names",
        Change(context, "add", "Let an app reach the web process or a service of another", AppLinkRoutes.Add,
            "its service, as in postgres or db:5432; by default its web process", "the link is made"),
        Change(context, "rm", "Remove a link, and end its connections", AppLinkRoutes.Remove,
            "only the link to this service", "the link is removed"));

    static Command Change(
        CliContext context, string name, string description, AdminRoute<AppChangeView> route, string which, string done)
    {
        var (app, service) = (new AppArgument(), ServiceVerbs.Option(which));
        var other = new Argument<string>("other") { Description = "the app that it reaches" };
        return Verb.Ask(context, name, description, async (parsed, admin, _, cancel) =>
        {
            var call = app.Route(parsed, route).With(AppLinkRoutes.Other, parsed.GetValue(other))
                .With(AppLinkRoutes.Service, parsed.GetValue(service));
            ChangeClient.Report(context, parsed, await admin.CallAsync(call, cancel), done);
        }, app, other, service);
    }
}
