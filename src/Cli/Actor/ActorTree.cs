using Spectre.Console;

namespace QuilActors.Cli.Actor;

/// <summary><c>quil actor tree</c>: at most 1,000 actors, the upper levels first.</summary>
static class ActorTree
{
    const int DepthMax = 32;

    public static Command Build(CliContext context)
    {
        var path = new Argument<string>("path")
        { Description = "root of the subtree to show", DefaultValueFactory = _ => "/user" };
        var depth = NumberOption.Of("--depth", $"number of levels to show, 0 to {DepthMax}", 0, DepthMax, 8);
        var mailbox = new Option<bool>("--mailbox") { Description = "show the mailbox depth even when it is 0" };
        var watch = new Option<bool>("--watch", "-w") { Description = "refresh every second" };
        return Verb.Ask(context, "tree", "Show the supervision tree", async (parsed, admin, print, cancel)
            => await Verb.Repeat(parsed.GetValue(watch), async () =>
            {
                var root = await admin.CallAsync(ActorRoutes.GetTree.With(ActorRoutes.Path, parsed.GetValue(path))
                    .With(ActorRoutes.Depth, parsed.GetValue(depth)), cancel);
                if (print.IsTable)
                    Draw(context, parsed, root, parsed.GetValue(mailbox));
                else
                    print.One(root, AdminJson.Default.ActorView);
            }, cancel), path, depth, mailbox, watch);
    }

    static void Draw(CliContext context, ParseResult parsed, ActorView root, bool mailbox)
    {
        var tree = new Tree(Label(root, root.Path, mailbox));
        Grow(tree, root, mailbox);
        var console = CliContext.TerminalOn(context.Output, context.Colors(parsed));
        if (Console.IsOutputRedirected || context.Output != Console.Out)
            console.Profile.Width = 4_096;
        console.Write(tree);
    }

    static void Grow(IHasTreeNodes parent, ActorView actor, bool mailbox)
    {
        foreach (var child in actor.Children)
            Grow(parent.AddNode(Label(child, child.Name, mailbox)), child, mailbox);
        if (actor.ChildCount > actor.Children.Count)
            parent.AddNode($"[dim]{actor.ChildCount - actor.Children.Count} more[/]");
    }

    static string Label(ActorView actor, string name, bool mailbox)
    {
        var label = $"{Text(name)} [dim]{Text(actor.Type)}[/]";
        if (actor.State is not ("running" or ""))
            label += $" [red]{Text(actor.State)}[/]";
        if (actor.Mailbox > 0 || mailbox)
            label += $" [yellow]mailbox {actor.Mailbox}[/]";
        if (actor.Stash > 0)
            label += $" [yellow]stash {actor.Stash}[/]";
        if (actor.Restarts > 0)
            label += $" [yellow]restarts {actor.Restarts}[/]";
        return label;
    }

    static string Text(string text) => Markup.Escape(Plain.Line(text));
}
