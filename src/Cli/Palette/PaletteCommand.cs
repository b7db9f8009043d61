namespace QuilActors.Cli.Palette;

/// <summary><c>quil palette</c>: lists the admin API's commands. A palette is a group of related commands.</summary>
static class PaletteCommand
{
    public static Command Build(CliContext context) => Verb.Group("palette", "Inspect the admin API", Verb.Ask(
        context, "ls", "List the node's commands and API routes, by group", async (_, admin, print, cancel) =>
        {
            var palettes = (await admin.CallAsync(NodeRoutes.ListPalettes, cancel)).Items;
            if (!print.IsTable)
            {
                print.List(palettes, AdminJson.Default.PaletteView);
                return;
            }
            var rows = palettes.SelectMany(palette => palette.Commands.Select(command => (palette.Name, command)));
            print.Table([.. rows],
                new("PALETTE", row => row.Name), new("COMMAND", row => row.command.Verbs),
                new("ALLOWED", row => row.command.Allowed ? "yes" : "no, see --allow-write"),
                new("ROUTE", row => $"{row.command.Method} {row.command.Route}"));
        }));
}
