using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Services;

namespace QuilActors.Cli.Os;

/// <summary>One run of a verb that calls a service.</summary>
sealed class ServiceRun(
    CliContext context, string service, ParseResult parsed, AdminClient admin, Printer print, CancellationToken cancel)
{
    const int TextBytesMax = 2 << 20;

    public bool IsTable => print.IsTable;

    public T Get<T>(Argument<T> argument) => parsed.GetValue(argument)!;

    public T? Get<T>(Option<T> option) => parsed.GetValue(option);

    public async Task<JsonObject> CallAsync(string action, JsonObject input, string? other = null)
    {
        using var body = new ByteArrayContent(Answer.Utf8(input));
        var route = ServiceRoutes.Call.With(ServiceRoutes.Service, other ?? service).With(ServiceRoutes.Action, action);
        return await admin.CallAsync(route, body, ServiceJson.Default.JsonObject, cancel);
    }

    /// <summary>Calls an action and reports success.</summary>
    public async Task DoAsync(string action, JsonObject input, string done)
    {
        var answer = await CallAsync(action, input);
        if (IsTable)
            Say(done);
        else
            print.Document(Camel(answer));
    }

    public async Task<string> QueueArnAsync(string name) => (string)(await CallAsync("GetQueueAttributes",
        new() { ["QueueUrl"] = name, ["AttributeNames"] = "QueueArn" }, "sqs"))["Attributes"]!["QueueArn"]!;

    /// <summary>Prints all pages of a list.</summary>
    public async Task ListAsync(string action, string field, params Column<JsonNode>[] columns)
        => List(await AllAsync(action, field, []), columns);

    /// <summary>The items of all pages.</summary>
    public async Task<List<JsonNode>> AllAsync(string action, string field, JsonObject input)
    {
        var (items, next) = (new List<JsonNode>(), (string?)null);
        do
        {
            (input["NextToken"], input["Marker"]) = (next, next);
            var page = await CallAsync(action, input);
            items.AddRange(Items(page[field]));
            next = (string?)(page["NextToken"] ?? page["NextMarker"] ?? page["Marker"]);
        }
        while (next is not null);
        return items;
    }

    public void List(IReadOnlyList<JsonNode> items, params Column<JsonNode>[] columns)
    {
        if (IsTable)
            print.Table(items, columns);
        else
            print.List([.. items.Select(item => Camel(item)!.AsObject())], ServiceJson.Default.JsonObject);
    }

    /// <param name="field">The only field to print in table format, for use in scripts; null prints all.</param>
    public void Show(JsonNode answer, string? field = null)
    {
        var view = Camel(answer)!.AsObject();
        if (IsTable && field is not null)
            context.Print($"{answer[field]}");
        else
            print.One(view, ServiceJson.Default.JsonObject, [.. view.Select(one => (one.Key, TextOf(one.Value)))]);
    }

    public void Say(string message) => context.Say(parsed, message);

    public Task<byte[]> ReadAsync(string file, int bytesMax) => NamedFile.ReadAsync(file, bytesMax, cancel);

    public Task<string> ReadTextAsync(string file) => NamedFile.ReadTextAsync(file, TextBytesMax, cancel);

    /// <summary>The text itself; for a dash, standard input without its last line end.</summary>
    public async Task<string> TextAsync(string text)
        => text == "-" ? (await ReadTextAsync(text)).TrimEnd('\r', '\n') : text;

    public static IReadOnlyList<JsonNode> Items(JsonNode? list) => [.. list?.AsArray().OfType<JsonNode>() ?? []];

    public static string TextOf(JsonNode? value) => value switch
    {
        JsonArray items => string.Join(", ", items.Select(TextOf)),
        JsonObject => Printer.CompactJson(value),
        _ => $"{value}",
    };

    /// <summary>Converts property names to camel case, except user-defined message attributes.</summary>
    static JsonNode? Camel(JsonNode? node) => node switch
    {
        JsonObject fields => new JsonObject(fields.Select(one => KeyValuePair.Create(
            JsonNamingPolicy.CamelCase.ConvertName(one.Key.Replace("MD5", "md5", StringComparison.Ordinal)),
            one.Key == "MessageAttributes" ? one.Value?.DeepClone() : Camel(one.Value)))),
        JsonArray items => items.ToJson(Camel),
        _ => node?.DeepClone(),
    };
}

[JsonSerializable(typeof(JsonObject))]
sealed partial class ServiceJson : JsonSerializerContext;
