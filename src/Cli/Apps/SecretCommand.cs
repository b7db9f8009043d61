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

        async Task ChangeAsync(ParseResult parsed, AdminClient admin, bool isSet, CancellationToken cancel)
        {
            var secret = parsed.GetValue(name)!.Trim();
            if (!ManifestRules.IsIdentifier(secret) || isSet && parsed.GetValue(extra) is [_, ..])
                throw new CliException(ExitCode.Usage, "Usage", $"give one name of {ManifestRules.Identifier}",
                    "a secret's value comes from standard input");
            using var value = new StringContent(isSet ? await ReadValueAsync(context, cancel) : "");
            var route = app.Route(parsed, isSet ? AppRoutes.SetSecret : AppRoutes.DeleteSecret)
                .With(AppRoutes.Secret, secret).With(AppRoutes.Detach, true);
            var change = await admin.UploadAsync(route, value, cancel);
            change = await ChangeClient.FollowAsync(context, parsed, admin, change, cancel);
            ChangeClient.Report(context, parsed, change, $"{secret} is {(isSet ? "set" : "deleted")}");
        }

        return Verb.Group("secret", "Manage an app's secrets, which are never shown",
            Verb.Ask(context, "set", "Set a secret from standard input",
                (parsed, admin, _, cancel) => ChangeAsync(parsed, admin, isSet: true, cancel), app, name, extra),
            Verb.Ask(context, "ls", "List the names of the secrets", async (parsed, admin, print, cancel) =>
            {
                var detail = await admin.CallAsync(app.Route(parsed, AppRoutes.Get), cancel);
                print.List([.. detail.Secrets.Select(static secret => new JsonObject { ["name"] = secret })],
                    ServiceJson.Default.JsonObject, new Column<JsonObject>("SECRET", static row => $"{row["name"]}"));
            }, app),
            Verb.Ask(context, "rm", "Delete a secret",
                (parsed, admin, _, cancel) => ChangeAsync(parsed, admin, isSet: false, cancel), app, name));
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
