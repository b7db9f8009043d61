using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Cli.Alerts;

/// <summary><c>quil notify</c>: manages the channels to which incidents are sent.</summary>
static class NotifyCommand
{
    public static Command Build(CliContext context) => Verb.Group(
        "notify", "Get a message when a server or an app fails", Add(context), List(context),
        OnChannel(context, "test", "Send a test message", AlertRoutes.TestChannel, "sent to"),
        OnChannel(context, "rm", "Remove a channel", AlertRoutes.RemoveChannel, "removed"));

    static Command Add(CliContext context)
    {
        var name = NameArgument();
        var kind = new Option<string>("--kind") { Description = "the service", Required = true };
        kind.AcceptOnlyFromAmong(AlertChannel.Kinds);
        var from = new Option<string?>("--from") { Description = "the sender, for smtp", HelpName = "address" };
        var to = new Option<string[]>("--to")
        { Description = "a recipient, for smtp; repeatable", HelpName = "address" };
        const string What = "Add a channel, whose URL is asked for or read from standard input";
        return Verb.Ask(context, "add", What, async (parsed, admin, print, cancel) =>
        {
            var url = await HiddenInput.ReadSecretAsync(context, "URL", AlertChannel.UrlCharsMax, cancel);
            var request = new AddChannelRequest(
                parsed.GetValue(name), parsed.GetValue(kind), url, parsed.GetValue(from), parsed.GetValue(to));
            var added = await admin.CallAsync(AlertRoutes.AddChannel, request, cancel);
            print.One(added, AlertViewJson.Default.AlertChannelView,
                added.SigningKey is { } key ? [("added", added.Name), ("signing key", key)] : [("added", added.Name)]);
            context.Say(parsed, $"try it with `quil notify test {added.Name}`");
        }, name, kind, from, to);
    }

    static Command List(CliContext context)
        => Verb.Ask(context, "ls", "List the channels", async (_, admin, print, cancel) => print.List(
            (await admin.CallAsync(AlertRoutes.ListChannels, cancel)).Items, AlertViewJson.Default.AlertChannelView,
            new("NAME", static one => one.Name), new("KIND", static one => one.Kind),
            new("LAST ERROR", static one => one.Error ?? "-")));

    static Command OnChannel(
        CliContext context, string verb, string description, AdminRoute<AlertChannelView> route, string outcome)
    {
        var name = NameArgument();
        return Verb.Ask(context, verb, description, async (parsed, admin, print, cancel) =>
        {
            var channel = await admin.CallAsync(route.With(AlertRoutes.Name, parsed.GetValue(name)), cancel);
            print.One(channel, AlertViewJson.Default.AlertChannelView, (outcome, channel.Name));
        }, name);
    }

    static Argument<string> NameArgument() => new("name") { Description = "the channel's name" };
}
