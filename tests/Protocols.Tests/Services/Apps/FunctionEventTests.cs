using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class FunctionEventTests
{
    const string Request = """{"kind":"http","method":"PUT","url":"http://f.test:1/a/../b%2F?x=1+2&x=%C3%A4&y","""
        + """ "headers":[["cookie","a=1; b=2"],["content-type","text/plain"]]}""";

    const string Batch
        = """{"kind":"queue","arn":"q","messages":[{"id":"1","body":"x","sqs":{"attributes":{}}}]}""";

    readonly List<string> _payloads = [];

    [Fact]
    public async Task A_request_keeps_its_raw_path_and_a_body_that_is_not_text()
    {
        await DeliverAsync(Request + "\n\u00ff", "null");

        var sent = JsonNode.Parse(Assert.Single(_payloads))!;
        Assert.Equal("/a/../b%2F|1 2,ä|b=2|/w==|true", string.Join('|', sent["rawPath"],
            sent["queryStringParameters"]!["x"], sent["cookies"]![1], sent["body"], sent["isBase64Encoded"]));
    }

    [Theory]
    [InlineData("\"hi\"", 200, "hi")]
    [InlineData("null", 200, "null")]
    [InlineData("not JSON", 200, "not JSON")]
    [InlineData("""{"statusCode":"201","body":{"a":1}}""", 201, """{"a":1}""")]
    [InlineData("""{"statusCode":404,"body":"aGk=","isBase64Encoded":true}""", 404, "hi")]
    public async Task A_result_becomes_a_response(string result, int status, string body)
    {
        var response = new GuestResponse((await DeliverAsync(Request, result)).Output, isHead: false);

        Assert.Equal((status, body), (response.Status, Encoding.UTF8.GetString(response.Body.Span)));
    }

    [Theory]
    [InlineData(Request, """{"statusCode":"ok"}""")]
    [InlineData(Request, """{"statusCode":200,"headers":[]}""")]
    [InlineData(Batch, """{"batchItemFailures":"1"}""")]
    [InlineData(Batch, """{"batchItemFailures":["1"]}""")]
    [InlineData(Batch, """{"batchItemFailures":""")]
    public async Task A_malformed_result_is_no_success(string sent, string result)
        => Assert.Equal(CallOutcome.BadAnswer, (await DeliverAsync(sent, result)).Outcome);

    [Theory]
    [InlineData("""{"kind":"queue","messages":[{"body":"text"}]}""", "^\"text\"$")]
    [InlineData("""{"kind":"queue","messages":[{"body":"[2]"}]}""", @"^\[2]$")]
    [InlineData("""{"kind":"scheduled","id":"1","scheduledTime":60000}""", "Scheduled Event.*1970-01-01T00:01:00")]
    public async Task The_event_of_a_topic_or_schedule_is_json(string sent, string payload)
    {
        await DeliverAsync(sent, "null");

        Assert.Matches(payload, Assert.Single(_payloads));
    }

    Task<GuestResult> DeliverAsync(string sent, string result)
    {
        var app = new DeployedApp { Serial = 1, Version = 1, Manifest = new() { Name = "f" }, User = IAppObjects.Root };
        var call = new GuestCall(app.Program, new(Encoding.Latin1.GetBytes(sent)), AppLimits.Default, default, 0, false)
        {
            Function = new(app, "id", "1", "arn"),
        };
        return new FunctionEvents(new Account(default, new byte[32]), call, payload =>
        {
            _payloads.Add(Encoding.UTF8.GetString(payload.Span));
            return Task.FromResult(FunctionResults.OfResponse(Encoding.UTF8.GetBytes(result)));
        }).DeliverAsync();
    }
}
