using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>Runs the same bundles in the sandbox and on workerd, and compares status, headers and body.</summary>
[Trait("speed", "slow")]
public sealed class WorkerdComparisonTests
{
    static readonly string[] TransportHeaders = ["connection", "content-length", "transfer-encoding"];

    [JavaScriptFact]
    public Task An_unchanged_Hono_bundle_responds_as_on_workerd() => CompareAsync(
        "hono",
        new("GET", "/"), new("HEAD", "/"), new("GET", "/missing"), new("GET", "/redirect"),
        new("GET", "/api/users/J%C3%BCrgen?q=a+b"), new("GET", "/cookies", "cookie: k=v; l=%C3%A9"),
        new("OPTIONS", "/api/echo", "access-control-request-headers: a,b"),
        new("POST", "/api/echo", "content-type: application/json", """{"a":"😀"}"""));

    [JavaScriptFact]
    public Task Middleware_zod_jose_and_marked_respond_as_on_workerd() => CompareAsync(
        "libraries",
        new("GET", "/marked"), new("GET", "/jwt"), new("GET", "/jose"), new("GET", "/stream"), new("GET", "/events"),
        new("GET", "/etag"), new("GET", "/slow"), new("GET", "/private"),
        new("GET", "/private", "authorization: Basic YTpi"),
        new("POST", "/zod", Body: """{"name":"a","mail":"b"}"""),
        new("POST", "/form", "content-type: application/x-www-form-urlencoded", "a=1&a=%C3%A9"),
        new("POST", "/form", "content-type: multipart/form-data; boundary=b",
            "--b\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\né\r\n--b--\r\n"));

    [JavaScriptFact]
    public Task Web_APIs_behave_as_on_workerd() => CompareAsync("web-apis", new Request("GET", "/"));

    [JavaScriptFact]
    public async Task Lambda_events_pass_the_schemas_of_the_Powertools_parser()
    {
        var guest = new TestGuest(File.ReadAllText(Path.Combine(Workerd.Installation.Value, "dist", "aws-events.js")))
        {
            Host = _ => Task.FromResult(Guests.Parse("{'id':'call','arn':'arn:aws:lambda:us-east-1:1:function:f'}")),
        };
        Content[] contents =
        [
            new("text", [new("a", "Binary", null, [1]), new("b", "String", "c", null)], [], "ann", "once"),
            Content.OfEvent(new(EventOrigin.Schedule, Subject: "rate(1 minute)"), "5"u8, 0),
        ];
        var queued = contents.Select(content => new TriggerBatch([new(new("q", 1, 1, 1), "id", null, 5, 1, content)])
            .ToEvent(new(default, new byte[32])));
        foreach (var message in queued.Append(Guests.Parse(Guests.Get)))
        {
            var result = await guest.RunAsync(message);
            Assert.Equal(("", "valid\n"), (result.Detail, result.Log));
        }
    }

    static async Task CompareAsync(string bundle, params Request[] requests)
    {
        using var workerd = new Workerd(Workerd.Installation.Value, bundle);
        var guest = new TestGuest(File.ReadAllText(Path.Combine(Workerd.Installation.Value, "dist", $"{bundle}.js")));
        foreach (var request in requests)
        {
            var url = new Uri(workerd.Url, request.Path);
            var expected = await SendAsync(url, request);
            Assert.DoesNotMatch("^500|FAILED", expected);
            Assert.Equal(expected, await RunAsync(guest, url, request));
        }
    }

    static async Task<string> SendAsync(Uri url, Request request)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
        using var message = new HttpRequestMessage(new(request.Method), url);
        message.Content = request.Body == "" ? null : new ByteArrayContent(Encoding.UTF8.GetBytes(request.Body));
        var header = request.Header.Split(": ");
        if (!message.Headers.TryAddWithoutValidation(header[0], header[1]))
            message.Content!.Headers.Add(header[0], header[1]);
        using var response = await http.SendAsync(message);
        var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .SelectMany(pair => pair.Value.Select(value => new[] { pair.Key.ToLowerInvariant(), value }));
        return Describe((int)response.StatusCode, headers, await response.Content.ReadAsByteArrayAsync());
    }

    static async Task<string> RunAsync(TestGuest guest, Uri url, Request request)
    {
        string[][] headers = [request.Header.Split(": ")];
        var head = new { kind = "http", method = request.Method, url = url.AbsoluteUri, headers };
        var result = await guest.RunAsync(TestGuest.Message(JsonSerializer.Serialize(head), request.Body));
        Assert.True(result is { Outcome: CallOutcome.Ok, Log: "" }, $"{request}: {result.Detail}\n{result.Log}");
        var output = JsonElement.Parse(result.Output.Head.Span);
        var status = output.GetProperty("status").GetInt32();
        return Describe(status, output.GetProperty("headers").Deserialize<string[][]>()!, result.Output.Body);
    }

    static string Describe(int status, IEnumerable<string[]> headers, ReadOnlyMemory<byte> body)
    {
        var lines = headers.Where(pair => !TransportHeaders.Contains(pair[0])).Select(pair => $"{pair[0]}: {pair[1]}");
        return $"{status}\n{string.Join('\n', lines.Order(StringComparer.Ordinal))}\n\n{TestGuest.Text(body)}";
    }

    sealed record Request(string Method, string Path, string Header = "accept: */*", string Body = "");
}
