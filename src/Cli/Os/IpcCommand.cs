using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Cli.Os;

/// <summary><c>quil ipc</c>.</summary>
sealed class IpcCommand(CliContext context) : ServiceCommand(context, "ipc")
{
    const int CallSeconds = 30, CallSecondsMax = 86_400;

    readonly Argument<string> _topic = Word("topic", "MQTT topic, with levels separated by /");
    readonly Argument<string> _message = Word("message", "message text, or - for standard input");

    public Command Build()
    {
        var client = Word("client", "MQTT client id");
        return Verb.Group("ipc", "Publish and subscribe to MQTT topics", Publish(), Subscribe(), Call(),
            Verb.Group("session", "Manage MQTT client sessions",
                Of("ls", "List connected and offline sessions", run => run.ListAsync("ListSessions", "Sessions",
                    Column("CLIENT", "ClientId"), Column("USER", "User"), Column("STATE", "State"),
                    Column("FILTERS", "Subscriptions", true), Column("IN FLIGHT", "InFlight", true),
                    Column("WAITING", "Waiting", true), Column("DROPPED", "Dropped", true))),
                Of("show", "Show a session and its subscriptions", async run => run.Show(
                    await run.CallAsync("GetSession", new() { ["ClientId"] = run.Get(client) })), client),
                Of("rm", "Disconnect a client and discard its session and queued messages", run => run.DoAsync(
                    "DeleteSession", new() { ["ClientId"] = run.Get(client) }, "removed"), client)),
            Verb.Group("retained", "Manage the messages that topics retain for new subscribers",
                Of("ls", "List retained messages", run => run.ListAsync("ListRetained", "Messages",
                    Column("TOPIC", "Topic"), Column("QOS", "Qos", true), Column("BYTES", "Bytes", true),
                    Column("BEGINS", "Preview"))),
                Of("show", "Show a retained message, with its payload in base64", async run => run.Show(
                    await run.CallAsync("GetRetained", new() { ["Topic"] = run.Get(_topic) })), _topic),
                Of("rm", "Delete a retained message", run => run.DoAsync(
                    "DeleteRetained", new() { ["Topic"] = run.Get(_topic) }, "removed"), _topic)));
    }

    static JsonObject View(MQTTnet.Packets.MqttPublishPacket message)
    {
        var payload = System.Buffers.BuffersExtensions.ToArray(message.Payload);
        return new JsonObject
        {
            ["topic"] = message.Topic,
            ["text"] = Encoding.UTF8.GetString(payload),
            ["payload"] = Convert.ToBase64String(payload),
            ["retained"] = message.Retain,
            ["responseTopic"] = message.ResponseTopic,
        }.Tidy();
    }

    static CliException Wrong(string text, string what) => new(ExitCode.Usage, "Usage",
        $"'{text}' is not a valid {what}",
        $"use at most {MqttLimits.TopicBytesMax} bytes and {MqttLimits.LevelsMax} levels; only filters may contain "
        + "+ (one level) or a final # (all remaining levels)");

    Command Publish()
    {
        var qos = NumberOption.Of("--qos",
            "quality of service, 0 to 2; QoS 0 messages are not queued for offline subscribers", 0, 2, 1);
        var retain = new Option<bool>("--retain") { Description = "retain the message for future subscribers" };
        var expiry = Seconds("--expiry", "discard the message if it is not delivered within this time");
        return Of("pub", "Publish a message", async run => await run.DoAsync("Publish", new()
        {
            ["Topic"] = run.Get(_topic),
            ["Payload"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(await run.TextAsync(run.Get(_message)))),
            ["Qos"] = run.Get(qos),
            ["Retain"] = run.Get(retain),
            ["ExpirySeconds"] = run.Get(expiry),
        }, "published"), _topic, _message, qos, retain, expiry);
    }

    Command Subscribe()
    {
        var filters = new Argument<string[]>("filter")
        {
            Description = "topic filters; + matches one level, # all remaining levels",
            Arity = new ArgumentArity(1, MqttLimits.SubscriptionsMax),
        };
        var count = NumberOption.Of("--count", "exit after this many messages; 0 runs until Ctrl-C",
            0, int.MaxValue, 0);
        var session = Text("--session", "client id of a persistent session, which queues messages between runs");
        return Verb.Ask(Context, "sub", "Subscribe and print messages", async (parsed, admin, print, cancel) =>
        {
            if (parsed.GetValue(filters)!.FirstOrDefault(filter => !Topics.IsFilter(filter)) is { } wrong)
                throw Wrong(wrong, "filter");
            using var client = new IpcClient(await admin.OpenSocketAsync(ServiceRoutes.OpenAdminMqtt, "mqtt", cancel));
            await client.SubscribeAsync(parsed.GetValue(session), parsed.GetValue(filters)!, cancel);
            for (long left = parsed.GetValue(count) is > 0 and var wanted ? wanted : long.MaxValue; left > 0; left--)
            {
                var message = await client.NextAsync(() => Context.Say(parsed, "subscribed"), cancel);
                print.Line(View(message), ServiceJson.Default.JsonObject, view => $"{view["topic"]} {view["text"]}");
                await Context.Output.FlushAsync(cancel);
                await client.AcknowledgeAsync(message, cancel);
            }
            await client.LeaveAsync(cancel);
        }, filters, count, session);
    }

    Command Call()
    {
        var wait = Seconds("--wait", $"how long to wait for the response [default: {CallSeconds}s]");
        return Verb.Ask(Context, "call", "Publish a request and print the first response",
            async (parsed, admin, print, cancel) =>
            {
                var (topic, answers) = (parsed.GetValue(_topic)!, $"reply/{Guid.NewGuid():N}");
                if (!Topics.IsName(topic))
                    throw Wrong(topic, "topic");
                var text = await new ServiceRun(Context, "ipc", parsed, admin, print, cancel)
                    .TextAsync(parsed.GetValue(_message)!);
                using var client = new IpcClient(
                    await admin.OpenSocketAsync(ServiceRoutes.OpenAdminMqtt, "mqtt", cancel));
                await client.SubscribeAsync(null, [answers], cancel);
                await client.AskAsync(topic, Encoding.UTF8.GetBytes(text), answers, cancel);
                var within = TimeSpan.FromSeconds(Math.Min(parsed.GetValue(wait) ?? CallSeconds, CallSecondsMax));
                try
                {
                    print.Line(View(await client.NextAsync(null, cancel).WaitAsync(within, cancel)),
                        ServiceJson.Default.JsonObject, view => $"{view["text"]}");
                }
                catch (TimeoutException)
                {
                    throw new CliException(ExitCode.Timeout, "Timeout", $"nobody answered on {topic} within {within}",
                        "see who is connected with `quil ipc session ls`, or --wait longer");
                }
                await client.LeaveAsync(cancel);
            }, _topic, _message, wait);
    }
}
