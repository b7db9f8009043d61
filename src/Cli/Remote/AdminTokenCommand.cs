using QuilActors.Protocols.Services.AdminTokens;

namespace QuilActors.Cli.Remote;

/// <summary><c>quil admin-token</c>: creates, lists and revokes the tokens for <c>quil login</c>.</summary>
static class AdminTokenCommand
{
    public static Command Build(CliContext context) => Verb.Group("admin-token",
        "Manage tokens for the admin API of all members", Create(context), List(context), Revoke(context));

    static Command Create(CliContext context)
    {
        var name = new Argument<string>("name") { Description = "who or what will use it" };
        var scope = new Option<string>("--scope")
        { Description = "read-only, deploy:APP[,APP...], app:APP[,APP...] or all", Required = true };
        var expires = new Option<string>("--expires")
        { Description = "how long it is valid", HelpName = "time", DefaultValueFactory = _ => "30d" };
        return Verb.Ask(context, "create", "Create a token and print it once", async (parsed, admin, print, cancel) =>
        {
            var request = new CreateAdminTokenRequest(
                parsed.GetValue(name), parsed.GetValue(scope), SecondsOf(parsed.GetValue(expires)!));
            var created = await admin.CallAsync(AdminTokenRoutes.Create, request, cancel);
            if (print.IsTable)
                context.Print(created.Token!);
            else
                print.One(created, AdminTokenViewJson.Default.AdminTokenView);
            context.Say(parsed, $"the token is valid until {print.Time(created.Expires)}, and cannot be shown again");
        }, name, scope, expires);
    }

    static Command List(CliContext context)
        => Verb.Ask(context, "ls", "List the tokens", async (_, admin, print, cancel) => print.List(
            (await admin.CallAsync(AdminTokenRoutes.List, cancel)).Items, AdminTokenViewJson.Default.AdminTokenView,
            new("NAME", static one => one.Name), new("SCOPE", static one => one.Scope),
            new("STATE", static one => one.Expired ? "expired" : "valid"), new("EXPIRES", static one => one.Expires),
            new("CREATED BY", static one => one.CreatedBy)));

    static Command Revoke(CliContext context)
    {
        var name = new Argument<string>("name") { Description = "the token's name" };
        return Verb.Ask(context, "revoke", "End a token and its sessions", async (parsed, admin, print, cancel) =>
        {
            var revoked = await admin.CallAsync(
                AdminTokenRoutes.Revoke.With(AdminTokenRoutes.Name, parsed.GetValue(name)), cancel);
            print.One(revoked, AdminTokenViewJson.Default.AdminTokenView, ("revoked", revoked.Name));
        }, name);
    }

    static long SecondsOf(string text)
        => DurationOption.Parse(text)?.TotalSeconds is >= 1 and <= AdminTokenService.SecondsMax and { } seconds
            ? (long)seconds
            : throw new CliException(ExitCode.Usage, "Usage", $"'{text}' is not a duration from 1s to 3650d",
                "write for example --expires 12h or --expires 90d");
}
