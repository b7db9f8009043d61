using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Ends a simulated call with an outcome that only the sandbox could cause.</summary>
sealed class SimTrapException(CallOutcome outcome) : Exception($"simulated {outcome}")
{
    public CallOutcome Outcome => outcome;
}

/// <summary>A handler's view of one call: the event, the log and the host calls.</summary>
sealed class SimGuest(SimNode node, GuestCall call, IGuestHost host, CancellationToken cancel)
{
    public SimNode Node => node;

    public GuestCall Call => call;

    public IGuestHost Host => host;

    /// <summary>The head of the event.</summary>
    public Input Event { get; } = call.Event.ParseHead();

    public string Kind => Event.Required("kind");

    /// <summary>The body of the event as JSON.</summary>
    public JsonNode? Json => JsonOf(call.Event);

    /// <summary>The guest's clock, in milliseconds since 1970.</summary>
    public long Now { get; private set; } = call.StartedAt;

    public List<string> Log { get; } = [];

    /// <summary>A successful output.</summary>
    public static GuestMessage Output(JsonNode? result = null) => MessageOf([], result);

    public static GuestMessage MessageOf(JsonObject head, JsonNode? body)
        => GuestMessage.Of(head, body is null ? [] : Answer.Utf8(body));

    public static JsonNode? JsonOf(GuestMessage message)
        => message.Body.IsEmpty ? null : JsonNode.Parse(message.Body.Span);

    /// <summary>Makes a host call.</summary>
    /// <exception cref="Refusal">The response is an error.</exception>
    public async Task<GuestMessage> AskAsync(string op, JsonObject? fields = null, JsonNode? body = null)
    {
        (fields ??= [])["op"] = op;
        cancel.ThrowIfCancellationRequested();
        (var response, Now) = await host.AskAsync(MessageOf(fields, body), cancel);
        cancel.ThrowIfCancellationRequested();
        var error = response.ParseHead().Object("error");
        return error.Text("code") is { } code ? throw new Refusal(code, error.Text("message") ?? "") : response;
    }

    public Task SleepAsync(TimeSpan span) => AskAsync("sleep", new() { ["ms"] = (long)span.TotalMilliseconds });

    public async Task<JsonNode?> GetAsync(string key) => JsonOf(await AskAsync("storage.get", new() { ["key"] = key }));

    public Task PutAsync(string key, JsonNode value) => AskAsync("storage.put", new() { ["key"] = key }, value);

    public Task SendAsync(string binding, string body) => AskAsync(Sends.Queue,
        new() { ["binding"] = binding, ["messages"] = new JsonArray(new JsonObject { ["body"] = body }) });

    /// <summary>Makes the host call <c>actor.call</c> or <c>actor.send</c>.</summary>
    public async Task<JsonNode?> ActorAsync(string op, string binding, string id, string method, JsonArray arguments)
        => JsonOf(await AskAsync(op, new() { ["binding"] = binding, ["id"] = id, ["method"] = method }, arguments));
}
