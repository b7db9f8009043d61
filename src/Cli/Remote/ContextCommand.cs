using System.Text.Json.Serialization;

namespace QuilActors.Cli.Remote;

/// <summary><c>quil context</c> and <c>quil logout</c>: list, choose and forget the stored contexts.</summary>
static class ContextCommand
{
    public static Command Build(CliContext context)
        => Verb.Group("context", "List and choose the networks that commands go to", List(context), Use(context));

    public static Command BuildLogout(CliContext context)
    {
        var named = new Argument<string?>("name")
        { Description = "a context (default: the current one)", Arity = ArgumentArity.ZeroOrOne };
        return WithFile(context, "logout", "Forget a context and its token", (parsed, file) =>
        {
            var remote = (parsed.GetValue(named) is { } name ? file.Require(name) : context.RemoteOf(parsed))
                ?? throw new CliException(
                    ExitCode.NotFound, "NoContext", "the local context has no login", "see `quil context ls`");
            file.Without(remote.Name).Write(context.ContextsHomeOf(parsed));
            context.Say(parsed, $"removed {remote.Name}; its token stays valid until it expires or is revoked");
        }, named);
    }

    public static void SaySwitched(CliContext context, ParseResult parsed, string target)
        => context.Say(parsed, context.Environment(CliContext.ContextVariable) is { Length: > 0 }
            ? $"stored, but ${CliContext.ContextVariable} takes precedence"
            : $"commands now go to {target}; see `quil context ls`");

    static Command List(CliContext context) => WithFile(context, "ls", "List the contexts", (parsed, file) =>
    {
        var current = context.NamedContext(parsed) ?? file.Current;
        ContextView[] views =
        [
            new(ContextFile.Local, current == ContextFile.Local, null, null, null),
            .. file.Contexts.Select(one => ContextView.Of(one, current)),
        ];
        context.Printer(parsed).List(views, ContextViewJson.Default.ContextView,
            new("NAME", static one => one.Name), new("CURRENT", static one => one.Current ? "yes" : "no"),
            new("URL", static one => one.Url ?? "-"), new("SCOPE", static one => one.Scope ?? "-"),
            new("EXPIRES", static one => one.Expires is { } time ? $"{time:u}" : "-"));
    });

    static Command Use(CliContext context)
    {
        var named = new Argument<string>("name") { Description = "a context, or local for the network in the home" };
        return WithFile(context, "use", "Choose the current context", (parsed, file) =>
        {
            var (name, home) = (parsed.GetValue(named)!, context.ContextsHomeOf(parsed));
            var target = file.Require(name)?.Url ?? $"the network in {context.HomeOf(parsed)}";
            (file with { Current = name }).Write(home);
            SaySwitched(context, parsed, target);
        }, named);
    }

    static Command WithFile(
        CliContext context, string name, string description, Action<ParseResult, ContextFile> run,
        params Symbol[] parameters)
        => Verb.Plain(name, description, (parsed, _) =>
        {
            run(parsed, ContextFile.Read(context.ContextsHomeOf(parsed)));
            return Task.FromResult(ExitCode.Ok);
        }, parameters);
}

/// <summary>A context without its token.</summary>
sealed record ContextView(string Name, bool Current, string? Url, string? Scope, DateTime? Expires)
{
    public static ContextView Of(RemoteContext remote, string current)
        => new(remote.Name, remote.Name == current, remote.Url, remote.Scope, remote.Expires);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ContextView))]
sealed partial class ContextViewJson : JsonSerializerContext;
