using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The payload format 2.0 of Lambda's function URLs.</summary>
static partial class FunctionUrlEvents
{
    const string Route = "$default";

    [GeneratedRegex(@"^text/|^application/([\w.-]+\+)?(json|xml|javascript)\b", RegexOptions.IgnoreCase)]
    static partial Regex TextType { get; }

    // Uri would normalize the path.
    [GeneratedRegex(@"^\w+://(?<host>[^/?:]*)[^/?]*(?<path>[^?]*)\??(?<query>.*)")]
    static partial Regex Url { get; }

    /// <param name="head">That of the call's event.</param>
    public static JsonObject Request(Account account, GuestCall call, JsonNode head)
    {
        var url = Url.Match((string)head["url"]!).Groups;
        var (host, path, query) = (url["host"].Value, url["path"].Value, url["query"].Value);
        var headers = Join(head["headers"]!.AsArray().Select(pair => ((string)pair![0]!, (string)pair[1]!)));
        var body = call.Event.Body.Span;
        var isText = body.IsEmpty || (headers["content-encoding"] is null
            && TextType.IsMatch($"{headers["content-type"]}") && Utf8.IsValid(body));
        return new JsonObject
        {
            ["version"] = "2.0",
            ["routeKey"] = Route,
            ["rawPath"] = path,
            ["rawQueryString"] = query,
            ["headers"] = headers,
            ["cookies"] = ((string?)headers["cookie"])?.Split(';').ToJson(cookie => cookie.Trim()),
            ["queryStringParameters"] = Join(ParametersOf(query)).UnlessEmpty(),
            ["requestContext"] = ContextOf(account, call, host, new()
            {
                ["method"] = (string?)head["method"],
                ["path"] = path,
                ["protocol"] = "HTTP/1.1",
                ["sourceIp"] = ((string?)head["clientIp"])?.Split('%')[0] ?? "127.0.0.1",
                ["userAgent"] = $"{headers["user-agent"]}",
            }),
            ["body"] = body.IsEmpty ? null : isText ? Encoding.UTF8.GetString(body) : Convert.ToBase64String(body),
            ["isBase64Encoded"] = !isText,
        }.Tidy();
    }

    /// <summary>A result without a status code is the body of a successful response.</summary>
    public static GuestMessage Response(ReadOnlyMemory<byte> payload)
    {
        var result = FunctionEvents.TryParse(payload.Span);
        if (result is not JsonObject || result["statusCode"] is not { } status)
            return Output(200, [], result is JsonValue ? BytesOf(result) : payload.Span);
        List<(string, string)> headers =
        [
            .. (result["headers"]?.AsObject() ?? []).Select(one => (one.Key.ToLowerInvariant(),
                one.Value is JsonArray values ? string.Join(',', values) : $"{one.Value}")),
            .. (result["cookies"]?.AsArray() ?? []).Select(cookie => ("set-cookie", $"{cookie}")),
        ];
        var body = result["isBase64Encoded"]?.GetValueKind() == JsonValueKind.True
            ? Convert.FromBase64String($"{result["body"]}") : BytesOf(result["body"]);
        return int.TryParse($"{status}", CultureInfo.InvariantCulture, out var code) ? Output(code, headers, body)
            : throw new FormatException($"the statusCode '{status}' is not an integer");
    }

    static JsonObject ContextOf(Account account, GuestCall call, string host, JsonObject http) => new()
    {
        ["accountId"] = account.Number,
        ["apiId"] = call.Program.Manifest.Name,
        ["domainName"] = host,
        ["domainPrefix"] = host.Split('.')[0],
        ["http"] = http,
        ["requestId"] = call.Function!.Id,
        ["routeKey"] = Route,
        ["stage"] = Route,
        ["time"] = DateTimeOffset.FromUnixTimeMilliseconds(call.StartedAt)
            .ToString("dd/MMM/yyyy:HH:mm:ss +0000", CultureInfo.InvariantCulture),
        ["timeEpoch"] = call.StartedAt,
    };

    static GuestMessage Output(int status, List<(string Name, string Value)> headers, ReadOnlySpan<byte> body)
    {
        if (!headers.Exists(header => header.Name == "content-type"))
            headers.Add(("content-type", "application/json"));
        var pairs = headers.ToJson(header => new JsonArray(header.Name, header.Value));
        return GuestMessage.Of(new() { ["status"] = status, ["headers"] = pairs }, body);
    }

    static byte[] BytesOf(JsonNode? body)
        => body is JsonObject or JsonArray ? Answer.Utf8(body) : Encoding.UTF8.GetBytes($"{body}");

    static IEnumerable<(string, string)> ParametersOf(string query)
        => from parameter in query.Split('&', StringSplitOptions.RemoveEmptyEntries)
           let parts = parameter.Split('=', 2)
           select (WebUtility.UrlDecode(parts[0]), parts is [_, var value] ? WebUtility.UrlDecode(value) : "");

    static JsonObject Join(IEnumerable<(string Name, string Value)> pairs)
    {
        var joined = new JsonObject();
        foreach (var (name, value) in pairs)
            joined[name] = joined[name] is { } earlier ? $"{earlier},{value}" : value;
        return joined;
    }
}
