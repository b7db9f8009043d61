using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app variables</c>.</summary>
static class VariablesVerb
{
    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var reveal = new Option<string?>("--reveal")
        { Description = "print a plain value, or a generated one such as SERVICE_PASSWORD_DB", HelpName = "name" };
        var change = new VariableOptions();
        return Verb.Ask(context, "variables", "List an app's variables, or set those that are no secrets",
            async (parsed, admin, print, cancel) =>
            {
                if (change.AreGiven(parsed))
                {
                    if (parsed.GetValue(reveal) is not null)
                        throw new CliException(ExitCode.Usage, "Usage", "--reveal cannot be combined with a change");
                    await change.ApplyAsync(context, parsed, admin, parsed.GetValue(app)!, cancel);
                    return;
                }
                if (parsed.GetValue(reveal) is { } name)
                {
                    var shown = await admin.CallAsync(
                        app.Route(parsed, AppVariableRoutes.Reveal).With(AppVariableRoutes.Variable, name), cancel);
                    if (print.IsTable)
                        context.Print(shown.Value);
                    else
                        print.One(shown, VariableViewJson.Default.RevealedValue);
                    return;
                }
                var list = await admin.CallAsync(app.Route(parsed, AppVariableRoutes.List), cancel);
                print.List(list.Items, VariableViewJson.Default.VariableView,
                    new Column<VariableView>("VARIABLE", static one => one.Name),
                    new Column<VariableView>("REACHES", ReachOf), new Column<VariableView>("STATE", StateOf),
                    new Column<VariableView>("VALUE", static one => one.Value?.ReplaceLineEndings("\\n") ?? "***"));
                if (list.Items is [])
                    context.Say(parsed, $"no variable is stored under the name {parsed.GetValue(app)}");
                if (list.Items.Any(static one => one.NeedsBuild || one.IsPending))
                {
                    context.Say(parsed, list.Build is { } build
                        ? $"`quil app builds repeat {parsed.GetValue(app)} {build}` makes the changes live"
                        : "the next deploy makes the changes live");
                }
            }, [app, reveal, .. change.All]);
    }

    static string ReachOf(VariableView variable) => variable switch
    {
        { IsRemoved: true } => "nothing",
        { Kind: VariableSurvey.Generated } => "Compose references (generated)",
        { Kind: VariableSurvey.Separate } => "the app and builds, with different values",
        { Kind: VariableSurvey.BuildOnly } => "only builds",
        { Kind: VariableSurvey.AppOnly } => "only the app",
        { ForBuilds: true } => "the app, Compose references and build steps",
        _ => "the app and Compose references",
    };

    static string StateOf(VariableView variable) => variable switch
    {
        { OverriddenBy: { } file } => $"overridden by {file}",
        { NeedsBuild: true } => "needs a build",
        { IsPending: true } => "waits for a deploy",
        _ => "live",
    };
}
