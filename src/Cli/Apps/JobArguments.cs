using System.CommandLine.Parsing;

namespace QuilActors.Cli.Apps;

/// <summary>The arguments that name a job: an app and an id, or only the id for the job of a command.</summary>
sealed class JobArguments
{
    readonly AppArgument _first = new() { Description = "app name, or the id of a command's job" };
    readonly Argument<string?> _id = new("job") { Description = "the app's job id", Arity = ArgumentArity.ZeroOrOne };

    public Command AddTo(Command command)
    {
        command.Add(_first);
        command.Add(_id);
        command.Validators.Add(Validate);
        return command;
    }

    public AdminRoute<AppJobView> Route(
        ParseResult parsed, AdminRoute<AppJobView> ofApp, AdminRoute<AppJobView> ofCommand)
        => parsed.GetValue(_id) is { } id ? _first.Route(parsed, ofApp).With(AppJobRoutes.Job, id.Trim())
            : ofCommand.With(AppJobRoutes.Job, parsed.GetValue(_first));

    static void Validate(CommandResult result)
    {
        var last = result.Children.OfType<ArgumentResult>().SelectMany(static one => one.Tokens).LastOrDefault();
        if (last?.Value.Trim() is { } id && (id.Length == 0 || !id.All(char.IsAsciiHexDigit)))
            result.AddError($"'{id}' is not a job id; see `quil app job ls`");
    }
}
