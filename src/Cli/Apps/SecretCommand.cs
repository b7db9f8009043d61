using System.Text.Json.Nodes;
using QuilActors.Cli.Os;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app secret</c>. A value is never an argument, because shells record those.</summary>
static class SecretCommand
{
    /// <summary>More than a node accepts, so that the node reports its own limit.</summary>
    const int InputCharsMax = 1 << 18;

    public static Command Build(CliContext context)
    {
        var app = new AppArgument();
        var name = new Argument<string>("name") { Description = "the name in env, such as API_KEY" };
        // A usage error would repeat a value that was passed by mistake.
        var extra = new Argument<string[]>("extra")
        { Description = "refused without being printed", Hidden = true, Arity = ArgumentArity.ZeroOrMore };
        var build = new Option<bool>("--build") { Description = "also give it to build steps and declared ARGs" };
        var noBuild = new Option<bool>("--no-build") { Description = "withhold it from them again" };
        var discard = new DiscardOption();

        async Task ChangeAsync(ParseResult parsed, AdminClient admin, bool isSet, CancellationToken cancel)
        {
            var secret = parsed.GetValue(name)!.Trim();
            if (!ManifestRules.IsIdentifier(secret) || isSet && parsed.GetValue(extra) is [_, ..])
                throw new CliException(ExitCode.Usage, "Usage", $"give one name of {ManifestRules.Identifier}",
                    "a secret's value comes from standard input");
            bool? forBuilds = (isSet && parsed.GetValue(build), isSet && parsed.GetValue(noBuild)) switch
            {
                (true, true) => throw new CliException(ExitCode.Usage, "Usage", "--no-build contradicts --build"),
                (false, false) => null,
                var (asked, _) => asked,
            };
            var text = isSet ? await ReadValueAsync(context, cancel) : "";
            using var value = new StringContent(text);
            var route = app.Route(parsed, isSet ? AppRoutes.SetSecret : AppRoutes.DeleteSecret)
                .With(AppRoutes.Secret, secret).With(AppRoutes.Detach, true);
            var change = forBuilds is null ? await admin.UploadAsync(discard.Route(parsed, route), value, cancel)
                : await admin.CallAsync(
                    discard.Route(parsed, app.Route(parsed, AppVariableRoutes.Change)).With(AppRoutes.Detach, true),
                    new() { Set = new Dictionary<string, VariableSetting> { [secret] = new(text, forBuilds) } },
                    cancel);
            change = await ChangeClient.FollowAsync(context, parsed, admin, change, cancel);
            ChangeClient.Report(context, parsed, change, $"{secret} is {(isSet ? "set" : "deleted")}");
        }

        return Verb.Group("secret", "Manage an app's secrets, which are never shown",
            Verb.Ask(context, "set", "Set a secret from standard input",
                (parsed, admin, _, cancel) => ChangeAsync(parsed, admin, isSet: true, cancel),
                app, name, extra, build, noBuild, discard),
            Verb.Ask(context, "ls", "List the names of the secrets", async (parsed, admin, print, cancel) =>
            {
                var names = await NamesAsync(admin, app, parsed, cancel);
                print.List([.. names.Select(static secret => new JsonObject { ["name"] = secret })],
                    ServiceJson.Default.JsonObject, new Column<JsonObject>("SECRET", static row => $"{row["name"]}"));
            }, app),
            Verb.Ask(context, "rm", "Delete a secret",
                (parsed, admin, _, cancel) => ChangeAsync(parsed, admin, isSet: false, cancel), app, name, discard));
    }

    /// <summary>An app may have secrets before its first deploy.</summary>
    static async Task<IEnumerable<string>> NamesAsync(
        AdminClient admin, AppArgument app, ParseResult parsed, CancellationToken cancel)
    {
        var variables = (await admin.CallAsync(app.Route(parsed, AppVariableRoutes.List), cancel)).Items;
        var plain = variables.Where(static one => one.Value is not null).Select(static one => one.Name);
        try
        {
            return (await admin.CallAsync(app.Route(parsed, AppRoutes.Get), cancel)).Secrets.Except(plain);
        }
        catch (CliException absent) when (absent.ExitCode == ExitCode.NotFound)
        {
            var listed = variables
                .Where(static one => one is { ForApp: true, IsRemoved: null }).Select(static one => one.Name).ToList();
            if (listed is [])
                throw;
            return listed.Except(plain);
        }
    }

    static string Prompt(CliContext context)
    {
        var (line, hasMore) = (HiddenInput.Read(context, "value: ", "value"), false);
        // The shell would run the remaining lines of pasted text.
        while (Console.KeyAvailable)
            hasMore |= !char.IsWhiteSpace(Console.ReadKey(intercept: true).KeyChar);
        return !hasMore ? line : throw new CliException(ExitCode.Usage, "Usage",
            "the prompt takes only one line, so the secret was not set", "redirect the value from a file with < FILE");
    }

    static async Task<string> ReadValueAsync(CliContext context, CancellationToken cancel)
    {
        var value = HiddenInput.IsTerminal(context)
            ? Prompt(context)
            : (await context.ReadInputAsync(InputCharsMax, cancel)).TrimEnd('\r', '\n');
        if (value.Contains('\uFFFD', StringComparison.Ordinal))
            throw new CliException(ExitCode.Usage, "NoText", "the secret is not valid text", "encode it with base64");
        return value.Length > 0 ? value : throw new CliException(ExitCode.Usage, "Usage",
            "the secret is empty", "pipe its value into this command, or delete it with `quil app secret rm`");
    }
}
