using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Alerts;

/// <summary>Sends messages to Slack, Discord, ntfy and webhooks, and requests heartbeat URLs. Each service gets the
/// text in a form that it does not interpret.</summary>
static partial class HttpChannels
{
    const int SlackSectionMax = 3_000, DiscordContentMax = 2_000, NtfyMessageMax = 4_096, WebhookTextMax = 64 << 10;
    const int DiscordSuppressEmbeds = 1 << 2, ErrorCodeCharsMax = 64;
    const string Fence = "```";

    /// <exception cref="SendException">The service has refused it.</exception>
    public static async Task SendAsync(
        AlertChannel channel, string network, AlertMessage message, TimeProvider time, CancellationToken cancel)
    {
        var url = new Uri(channel.Url);
        var versioned = channel.Kind == AlertChannel.Discord ? WithDiscordVersion(url) : url;
        try
        {
            await SendAsync(channel, versioned, network, message, time, cancel);
        }
        // A service that only imitates Discord may lack that version.
        catch (SendException e) when (versioned != url && e.Status == HttpStatusCode.NotFound)
        {
            await SendAsync(channel, url, network, message, time, cancel);
        }
    }

    static async Task SendAsync(
        AlertChannel channel, Uri url, string network, AlertMessage message, TimeProvider time,
        CancellationToken cancel)
    {
        using var request = channel.Kind switch
        {
            AlertChannel.Slack => Slack(url, network, message),
            AlertChannel.Discord => Discord(url, network, message),
            AlertChannel.Ntfy => Ntfy(url, network, message),
            AlertChannel.Webhook => Webhook(url, network, message, channel.SigningKey!, time.GetUtcNow()),
            _ => new HttpRequestMessage(HttpMethod.Get, url),
        };
        if (Uri.UnescapeDataString(url.UserInfo) is [_, ..] login)
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login)));
        using var client = ServiceHttp.ClientFor(url);
        using var response = await client.SendAsync(request, cancel);
        var body = Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancel));
        if (!response.IsSuccessStatusCode)
            throw FailureOf(channel, response, body, time);
        if (HiddenRefusal(channel, body.TrimStart()) is { } refusal)
            throw new SendException($"the service answered {(int)response.StatusCode}, but {refusal}");
    }

    /// <summary>Healthchecks.io, among others, reports success for a request that it has ignored.</summary>
    static string? HiddenRefusal(AlertChannel channel, string body)
        => body.StartsWith("OK (not found)", StringComparison.Ordinal)
            ? "it has not found the check; the URL is wrong, or no longer valid"
            : body.StartsWith("OK (rate limited)", StringComparison.Ordinal)
            ? "it has ignored the request; its rate limit is reached"
            : channel.Kind is AlertChannel.Heartbeat or AlertChannel.Slack
                && ServiceHttp.ObjectIn(body)?["ok"]?.GetValueKind() == JsonValueKind.False
            ? "its reply reports a failure; check the URL" : null;

    /// <summary>Without a version, and before version 8, Discord counts its pauses in milliseconds.</summary>
    static Uri WithDiscordVersion(Uri url) => new(url.GetLeftPart(UriPartial.Authority)
        + OldDiscordApi.Replace(url.PathAndQuery, "/api/v10/webhooks/"));

    [GeneratedRegex("^/api(/v[1-7])?/webhooks/")]
    static partial Regex OldDiscordApi { get; }

    static HttpRequestMessage Slack(Uri url, string network, AlertMessage message)
    {
        var text = new JsonObject
        {
            ["type"] = "plain_text",
            ["text"] = AlertText.Body(network, message, SlackSectionMax),
            ["emoji"] = false,
        };
        return Post(url, new JsonObject
        {
            ["text"] = AlertText.Title(network, message)
                .Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;"),
            ["mrkdwn"] = false,
            ["unfurl_links"] = false,
            ["unfurl_media"] = false,
            ["blocks"] = new JsonArray(new JsonObject { ["type"] = "section", ["text"] = text }),
        }.ToJsonString());
    }

    /// <summary>Without <c>wait</c>, Discord also confirms a message that it does not save.</summary>
    static HttpRequestMessage Discord(Uri url, string network, AlertMessage message)
    {
        var text = AlertText.Body(network, message, DiscordContentMax - (2 * (Fence.Length + 1))).Replace('`', '\'');
        var query = System.Web.HttpUtility.ParseQueryString(url.Query);
        query["wait"] = "true";
        return Post(new Uri($"{url.GetLeftPart(UriPartial.Path)}?{query}"), new JsonObject
        {
            ["content"] = $"{Fence}\n{text}\n{Fence}",
            ["allowed_mentions"] = new JsonObject { ["parse"] = new JsonArray() },
            ["flags"] = DiscordSuppressEmbeds,
        }.ToJsonString());
    }

    static HttpRequestMessage Ntfy(Uri url, string network, AlertMessage message) => new(HttpMethod.Post, url)
    {
        Content = new StringContent(AlertText.Body(network, message, NtfyMessageMax)),
        Headers =
        {
            { "X-Title", AlertText.Title(network, message) },
            { "X-Priority", message.Events.Any(static one => one.State == EventState.Opened) ? "high" : "default" },
        },
    };

    static HttpRequestMessage Webhook(Uri url, string network, AlertMessage message, string key, DateTimeOffset now)
    {
        var body = new WebhookBody(message.Id, network, AlertText.Body(network, message, WebhookTextMax),
            [.. message.Events.Select(NetworkEventView.Of)]);
        var json = JsonSerializer.Serialize(body, AlertViewJson.Default.WebhookBody);
        var seconds = now.ToUnixTimeSeconds();
        var signature = HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes($"{seconds}.{json}"));
        var request = Post(url, json);
        request.Headers.Add("x-quil-timestamp", $"{seconds}");
        request.Headers.Add("x-quil-signature", $"sha256={Convert.ToHexStringLower(signature)}");
        return request;
    }

    static HttpRequestMessage Post(Uri url, string json)
        => new(HttpMethod.Post, url) { Content = ServiceHttp.Json(json) };

    /// <summary>An error page may repeat the URL, so only the service's error code is quoted.</summary>
    static SendException FailureOf(AlertChannel channel, HttpResponseMessage response, string body, TimeProvider time)
    {
        var (status, json) = ((int)response.StatusCode, ServiceHttp.ObjectIn(body));
        var code = channel.Kind == AlertChannel.Slack ? body : $"{json?["code"]}";
        var advice = status switch
        {
            < 400 => "; redirects are not followed, so use the final URL",
            401 or 403 or 404 or 410 => "; the URL is wrong, or no longer valid",
            429 => "; its rate limit is reached",
            _ => "",
        };
        var seconds = json?["retry_after"] is JsonValue value && value.TryGetValue(out double asked) ? asked : 0;
        return new($"the service answered {status}{(Input.IsName(code, ErrorCodeCharsMax, "_") ? $" ({code})" : "")}"
            + advice, ServiceHttp.RetryAfter(response, time) ?? TimeSpan.FromSeconds(seconds))
        { Status = response.StatusCode };
    }
}
