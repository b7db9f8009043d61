namespace QuilActors.Cli.Node;

/// <summary><c>quil dashboard</c>: prints a single-use login URL.</summary>
static class DashboardCommand
{
    public static Command Build(CliContext context)
        => Verb.Ask(context, "dashboard", "Print a single-use dashboard URL", async (_, admin, print, cancel) =>
        {
            var link = await FetchAsync(admin, cancel);
            if (print.IsTable)
                context.Print(link.Url);
            else
                print.One(link, AdminJson.Default.DashboardLinkView);
        });

    public static Task<DashboardLinkView> FetchAsync(AdminClient admin, CancellationToken cancel)
        => admin.CallAsync(SessionRoutes.CreateLink, cancel);
}
