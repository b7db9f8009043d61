using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Alerts;

/// <summary>Updates address records through Cloudflare's API. It has no transactions, so a name loses a record only
/// after it has all the wanted ones.</summary>
sealed class CloudflareHook(HttpClient client, DnsUpdate update, TimeProvider time, CancellationToken cancel)
{
    const string Api = "https://api.cloudflare.com/client/v4";
    const int PageSize = 50;

    /// <summary>How long Cloudflare blocks a token that has exceeded its limit.</summary>
    static readonly TimeSpan Blocked = TimeSpan.FromMinutes(5);

    readonly Dictionary<string, string?> _zones = [];

    public static async Task RunAsync(DnsUpdate update, TimeProvider time, CancellationToken cancel)
    {
        if (!Uri.TryCreate((update.Hook.Server ?? Api).TrimEnd('/') + "/", UriKind.Absolute, out var api)
            || !(api.Scheme == Uri.UriSchemeHttps || (api.Scheme == Uri.UriSchemeHttp && api.IsLoopback)))
            throw new SendException($"--server must be a URL like {Api}");
        if (!Input.IsName(update.Hook.Credential, DnsHook.CredentialCharsMax, "-_."))
            throw new SendException("the credential must be an API token with the permission to edit DNS");
        using var client = ServiceHttp.ClientFor(api);
        (client.BaseAddress, client.DefaultRequestHeaders.Authorization) = (api, new("Bearer", update.Hook.Credential));
        var hook = new CloudflareHook(client, update, time, cancel);
        SendException? first = null;
        foreach (var name in update.Hook.Names)
        {
            try
            {
                await hook.UpdateAsync(name);
            }
            // One name that was given up must not keep a dead server in the others.
            catch (SendException e) when (e.RetryAfter == default)
            {
                first ??= e;
            }
        }
        if (first is not null)
            throw first;
    }

    static bool IsProxied(JsonNode record) => (bool?)record["proxied"] == true;

    async Task UpdateAsync(string name)
    {
        var path = $"zones/{await FindZoneAsync(name)}/dns_records";
        var records = (await ListAsync($"{path}?name.exact={Uri.EscapeDataString(name)}"))
            .FindAll(one => (string?)one["name"] == name && (string?)one["type"] is "A" or "AAAA");
        var byAddress = records.ToLookup(static one => IPAddress.Parse($"{one["content"]}"));
        var isProxied = records.Exists(IsProxied);
        // A proxied record's TTL is always 1, which means automatic.
        var ttl = isProxied ? 1 : update.Hook.TtlSeconds;
        foreach (var address in update.Add.Select(IPAddress.Parse))
        {
            var wanted = new JsonObject
            {
                ["type"] = address.AddressFamily == AddressFamily.InterNetwork ? "A" : "AAAA",
                ["name"] = name,
                ["content"] = $"{address}",
                ["ttl"] = ttl,
            };
            if (byAddress[address].FirstOrDefault() is not { } present)
            {
                wanted["proxied"] = isProxied;
                await CallAsync(HttpMethod.Post, path, wanted);
            }
            else if (update.IsTrial || (int?)present["ttl"] != ttl)
                await CallAsync(HttpMethod.Patch, $"{path}/{present["id"]}", wanted);
        }
        foreach (var record in update.Remove.SelectMany(address => byAddress[IPAddress.Parse(address)]))
            await CallAsync(HttpMethod.Delete, $"{path}/{record["id"]}");
    }

    async Task<string> FindZoneAsync(string name)
    {
        for (var zone = name.TrimStart('*', '.'); zone.Contains('.'); zone = zone.Split('.', 2)[1])
        {
            if (!_zones.TryGetValue(zone, out var id))
            {
                var found = await ListAsync($"zones?name={zone}");
                _zones[zone] = id = (string?)found.Find(one => (string?)one["name"] == zone)?["id"];
            }
            if (id is not null)
                return id;
        }
        throw new SendException($"the token has no zone that contains {name}");
    }

    async Task<List<JsonNode>> ListAsync(string query)
    {
        var items = new List<JsonNode>();
        for (var (page, pages) = (1, 1); page <= pages; page++)
        {
            var answer = await CallAsync(HttpMethod.Get, $"{query}&per_page={PageSize}&page={page}");
            items.AddRange(answer["result"]!.AsArray().OfType<JsonNode>());
            pages = (int?)answer["result_info"]?["total_pages"] ?? 1;
        }
        return items;
    }

    async Task<JsonObject> CallAsync(HttpMethod method, string path, JsonObject? body = null)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Content = body is null ? null : ServiceHttp.Json(body.ToJsonString());
        using var response = await client.SendAsync(request, cancel);
        if (response.StatusCode == HttpStatusCode.TooManyRequests)
            throw new SendException("Cloudflare answered 429", ServiceHttp.RetryAfter(response, time) ?? Blocked);
        var answer = ServiceHttp.ObjectIn(await response.Content.ReadAsStringAsync(cancel));
        if (response.IsSuccessStatusCode && answer is not null && (bool?)answer["success"] != false)
            return answer;
        var cause = answer?["errors"] is JsonArray and [{ } first, ..] ? $": {first["message"]} ({first["code"]})" : "";
        throw new SendException($"Cloudflare answered {(int)response.StatusCode}{cause}");
    }
}
