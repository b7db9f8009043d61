namespace QuilActors.Cli.Actor;

/// <summary><c>quil actor</c>: inspects and controls the actors of a running node.</summary>
static class ActorCommand
{
    public static Command Build(CliContext context) => Verb.Group("actor", "Inspect and control actors",
    [
        ActorTree.Build(context), ActorList.Build(context), ActorTop.Build(context), ActorShow.Build(context),
        ActorShow.BuildState(context), ActorTrace.Build(context), .. ActorChanges.Build(context),
    ]);

    public static Argument<string> PathArgument() => new("path") { Description = "actor path, e.g. /user/net" };
}
