using QuilActors.Protocols.Services;

namespace QuilActors.Cli.Remote;

/// <summary><c>quil login</c>: checks a token at a node, and stores both as the current context.</summary>
static class LoginCommand
{
    const int TokenCharsMax = 1_024, RootsBytesMax = 1 << 20;

    public static Command Build(CliContext context)
    {
        var address = new Argument<string>("url") { Description = "a member's admin port, as https://HOST:PORT" };
        var named = new Option<string?>("--name") { Description = "the context's name (default: the host)" };
        var caFile = new Option<string?>("--ca-file")
        { Description = "trust only these PEM certificates, such as the network's keys/tls-ca.pem", HelpName = "file" };
        const string What = "Work with a remote network; reads a token from $QUIL_TOKEN or standard input";
        return Verb.Plain("login", What, async (parsed, cancel) =>
        {
            var url = ParseUrl(parsed.GetValue(address)!);
            context.RequireEncrypted(url);
            var name = parsed.GetValue(named) ?? parsed.GetValue(context.Options.Context) ?? url.IdnHost;
            if (name == ContextFile.Local || !Input.IsName(name, 253, "-_.:"))
                throw Usage($"'{name}' cannot name a context", "choose another --name of letters, digits and hyphens");
            var roots = parsed.GetValue(caFile) is { } file
                ? await NamedFile.ReadTextAsync(file, RootsBytesMax, cancel) : null;
            var token = await ReadTokenAsync(context, cancel);

            var (origin, home) = (url.GetLeftPart(UriPartial.Authority), context.ContextsHomeOf(parsed));
            using var admin = AdminClient.ForUrl(origin, token, roots, context.TimeoutOf(parsed));
            admin.OnTokenWarning = context.WarnOfToken;
            var caller = await admin.CallAsync(AdminTokenRoutes.GetCaller, cancel);
            DateTime? expires = caller.Expires is { } end ? new(end.Ticks, DateTimeKind.Utc) : null;
            var added = new RemoteContext(name, origin, token, caller.Scope, expires, roots);
            ContextFile.Read(home).With(added).Write(home);

            context.Printer(parsed).One(ContextView.Of(added, name), ContextViewJson.Default.ContextView,
                ("context", name), ("caller", caller.Name), ("scope", caller.Scope),
                ("expires", expires is null ? "never" : $"{expires:u}"));
            ContextCommand.SaySwitched(context, parsed, origin);
            return ExitCode.Ok;
        }, address, named, caFile);
    }

    static Uri ParseUrl(string text)
    {
        text = text.Contains("://", StringComparison.Ordinal) ? text : $"https://{text}";
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url is not { Scheme: "https" or "http", UserInfo: "", PathAndQuery: "/" })
            throw Usage("the URL must have only a host and a port", "write it like https://n1.example:8608");
        return url;
    }

    /// <summary>Never an argument, which other users and the shell's history would see.</summary>
    static async Task<string> ReadTokenAsync(CliContext context, CancellationToken cancel)
    {
        var text = context.Environment(CliContext.TokenVariable) is { Length: > 0 } given ? given
            : HiddenInput.IsTerminal(context) ? HiddenInput.Read(context, "token: ", "token")
            : await context.ReadInputAsync(TokenCharsMax, cancel);
        return CliContext.TokenIn(text, "the input") ?? throw CliContext.NoToken("the input");
    }

    static CliException Usage(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);
}
