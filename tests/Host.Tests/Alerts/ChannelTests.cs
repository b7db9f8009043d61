using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Tests.Alerts;

public sealed class ChannelTests : MockService
{
    const string Markup = "``` <!channel> @everyone [a](https://example.net) =?utf-8?q?x?= é";

    static readonly AlertMessage Large = new("1-2",
        [.. Enumerable.Repeat(new NetworkEvent("apps", "shop", Markup, "remedy") { State = EventState.Opened }, 100)]);

    readonly List<(string Query, Dictionary<string, string> Headers, string Body)> _requests = [];
    readonly List<string> _paths = [];
    (int Status, string? RetryAfter, string Body) _answer = (200, null, "ok");

    JsonNode Json => JsonNode.Parse(_requests[0].Body)!;

    [Fact]
    public async Task Slack_gets_plain_text_within_its_limit()
    {
        Assert.Null(await SendAsync(AlertChannel.Slack));
        var section = Json["blocks"]![0]!["text"]!;
        Assert.Equal("plain_text", $"{section["type"]}");
        Assert.InRange($"{section["text"]}".Length, 2_500, 3_000);
        Assert.Matches(@"Remedy: remedy\n\n\d+ more", $"{section["text"]}");
        Assert.Contains("&lt;!channel&gt;", $"{Json["text"]}");
    }

    [Fact]
    public async Task Discord_gets_one_code_block_without_mentions_and_must_confirm_it()
    {
        Assert.Null(await SendAsync(AlertChannel.Discord));
        Assert.Matches("^```\n[^`]{1500,1992}\n```$", $"{Json["content"]}");
        Assert.Empty(Json["allowed_mentions"]!["parse"]!.AsArray());
        Assert.Equal("?thread_id=1&wait=true", _requests[0].Query);
    }

    [Theory]
    [InlineData("/api", 200, "/api/v10")]
    [InlineData("/api/v6", 200, "/api/v10")]
    [InlineData("/api/v11", 404, "/api/v11")]
    [InlineData("/api", 404, "/api/v10 /api")]
    public async Task Discord_is_asked_in_a_version_that_counts_seconds(string api, int status, string asked)
    {
        _answer = (status, null, "");
        await Ports.SendAsync(new("ops", AlertChannel.Discord, $"{Url}{api}/webhooks/1/a"), Large, default);
        Assert.Equal(asked.Split(' ').Select(one => $"{one}/webhooks/1/a"), _paths);
    }

    [Fact]
    public async Task Ntfy_gets_its_token_and_no_more_than_fits_a_message()
    {
        Assert.Null(await SendAsync(AlertChannel.Ntfy));
        var (_, headers, body) = _requests[0];
        Assert.InRange(Encoding.UTF8.GetByteCount(body), 3_500, 4_096);
        Assert.Equal($"Basic {Convert.ToBase64String(":tk@1"u8)}", headers["Authorization"]);
        Assert.DoesNotContain("=?", headers["X-Title"]);
    }

    [Fact]
    public async Task A_webhook_gets_all_events_with_a_signature()
    {
        Assert.Null(await SendAsync(AlertChannel.Webhook));
        var (_, headers, body) = _requests[0];
        var mac = HMACSHA256.HashData("key"u8, Encoding.UTF8.GetBytes($"{headers["x-quil-timestamp"]}.{body}"));
        Assert.Equal($"sha256={Convert.ToHexStringLower(mac)}", headers["x-quil-signature"]);
        Assert.Equal(("1-2", Markup), ($"{Json["id"]}", $"{Json["events"]![99]!["message"]}"));
    }

    [Theory]
    [InlineData("slack", 429, "30", "rate_limited", "429 (rate_limited)", 30_000)]
    [InlineData("slack", 410, null, "channel_is_archived", "410 (channel_is_archived)", 0)]
    [InlineData("discord", 429, null, """{"retry_after":64.5}""", "429", 64_500)]
    [InlineData("discord", 404, null, """{"code":10015}""", "404 (10015)", 0)]
    [InlineData("slack", 404, null, "no page /canary", "404", 0)]
    [InlineData("heartbeat", 307, null, "", "307", 0)]
    [InlineData("heartbeat", 200, null, "OK (not found)", "not found the check", 0)]
    [InlineData("heartbeat", 200, null, "OK (rate limited)", "rate limit", 0)]
    [InlineData("heartbeat", 200, null, """{"ok":false,"msg":"canary"}""", "reports a failure", 0)]
    public async Task A_refusal_has_the_code_and_the_pause_but_not_the_URL(
        string kind, int status, string? retryAfter, string body, string error, long pause)
    {
        _answer = (status, retryAfter, body);
        var failure = await SendAsync(kind);
        Assert.Contains(error, failure!.Error);
        Assert.DoesNotContain("canary", failure.Error);
        Assert.Equal((pause, 1), (failure.RetryAfterMs, _requests.Count));
    }

    protected override string Respond(HttpContext http, string body)
    {
        var headers = http.Request.Headers.ToDictionary(one => one.Key, one => $"{one.Value}");
        _paths.Add(http.Request.Path);
        _requests.Add(($"{http.Request.QueryString}", headers, body));
        (http.Response.StatusCode, http.Response.Headers.RetryAfter) = (_answer.Status, _answer.RetryAfter);
        http.Response.Headers.Location = "/elsewhere";
        return _answer.Body;
    }

    Task<SendFailure?> SendAsync(string kind) => Ports.SendAsync(
        new("ops", kind, $"{Url.Replace("//", "//:tk%401@")}/canary?thread_id=1") { SigningKey = "key" },
        Large, default);
}
