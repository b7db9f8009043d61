namespace QuilActors.Cli.Server;

/// <summary><c>quil server</c>: sets up and maintains the machines of a network.</summary>
static class ServerCommand
{
    public static Command Build(CliContext context) => Verb.Group("server", "Set up, add and maintain servers",
        new InitVerb(context).Build(), InviteVerb.Build(context), JoinVerb.Build(context), RemoveVerb.Build(context),
        MaintenanceVerbs.List(context), MaintenanceVerbs.Drain(context), MaintenanceVerbs.Resume(context),
        SettingsVerbs.Show(context), SettingsVerbs.Set(context));
}
