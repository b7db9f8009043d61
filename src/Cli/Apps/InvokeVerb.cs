using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app invoke</c>: one call as the administrator, with its log and the cause of a failure.</summary>
static class InvokeVerb
{
    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var payload = new Argument<string?>("payload")
        { Description = "JSON event or request body, or - for standard input", Arity = ArgumentArity.ZeroOrOne };
        var path = new Option<string?>("--path") { Description = "send an HTTP event for this path, like /api?a=1" };
        var method = new Option<string?>("--method", "-X")
        { Description = "its method; by default GET, or POST with a payload" };
        return Verb.Ask(context, "invoke", "Call an app's code and print the result",
            async (parsed, admin, print, cancel) =>
            {
                var text = parsed.GetValue(payload) ?? "";
                using var body = new StringContent(
                    text == "-" ? await context.ReadInputAsync(AppLimits.MessageBytesMax, cancel) : text);
                var route = app.Route(parsed, AppCallRoutes.Invoke).With(AppCallRoutes.Path, parsed.GetValue(path))
                    .With(AppCallRoutes.Method, parsed.GetValue(method));
                var call = await admin.UploadAsync(route, body, cancel);
                if (print.IsTable)
                    Print(context, parsed, call);
                else
                    print.One(call, AppViewJson.Default.AppInvocationView);
                RequireSuccess(call);
            }, app, payload, path, method);
    }

    static void Print(CliContext context, ParseResult parsed, AppInvocationView call)
    {
        if (call.Log.Length > 0)
            context.Say(parsed, call.Log.TrimEnd('\n'));
        if (call.Body.Length > 0)
            context.Print(call.Body.ReplaceLineEndings("\n").TrimEnd('\n'));
    }

    static void RequireSuccess(AppInvocationView call)
    {
        var exit = call.Outcome switch
        {
            nameof(CallOutcome.Ok) => ExitCode.Ok,
            nameof(CallOutcome.TimedOut) => ExitCode.Timeout,
            nameof(CallOutcome.TooManyRequests) or nameof(CallOutcome.Unavailable) or nameof(CallOutcome.RunnerLost)
                => ExitCode.Unavailable,
            _ => ExitCode.Failed,
        };
        if (exit != ExitCode.Ok)
            throw new CliException(exit, call.Outcome, $"{call.Outcome}: {call.Detail.TrimEnd()}");
        if (call.Status >= 400)
            throw new CliException(ExitCode.Failed, "HttpError", $"the app responded with status {call.Status}");
    }
}
