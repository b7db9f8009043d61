namespace QuilActors.Cli.Apps;

/// <summary><c>quil app</c>.</summary>
static class AppCommand
{
    public static Command Build(CliContext context) => Verb.Group("app", "Create, deploy and inspect apps",
        NewVerb.Build(context), DevVerb.Build(context), DeployVerb.Build(context), LogsVerb.Build(context),
        ChangeVerbs.Rollback(context), StatusVerbs.List(context), StatusVerbs.Show(context), InvokeVerb.Build(context),
        InstanceVerbs.List(context), InstanceVerbs.Scale(context), InstanceVerbs.Restart(context),
        InstanceVerbs.Move(context), RunVerb.Build(context), RunVerb.Stop(context), ForwardVerb.Build(context),
        LinkVerbs.Build(context),
        DatabaseCommand.Build(context), VolumeCommand.Build(context), DiskVerb.Build(context),
        PostgresCommand.Build(context),
        ChangeVerbs.Switch(context, "disable", AppRoutes.Disable, "Stop serving an app and pause its triggers"),
        ChangeVerbs.Switch(context, "enable", AppRoutes.Enable, "Resume a disabled app"),
        ChangeVerbs.Remove(context), ChangeVerbs.Undelete(context),
        SecretCommand.Build(context), VariablesVerb.Build(context),
        ChangeVerbs.Promote(context), ScheduleCommand.Build(context), AccessVerbs.Access(context),
        AccessVerbs.Domain(context), AccessVerbs.Password(context), AccessVerbs.Unseal(context),
        AccessVerbs.Maintenance(context), AccessVerbs.Page(context),
        BuildVerbs.Build(context), BuildVerbs.Approve(context), SourceVerbs.Source(context),
        SourceVerbs.Connect(context), SourceVerbs.Previews(context), AppActorCommand.Build(context),
        MetricsVerb.Build(context), JobCommand.Build(context), VerifyVerb.Build(context));
}
