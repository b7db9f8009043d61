using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Alerts;

/// <summary>Updates address records through Cloudflare's API. It has no transactions, so a name loses a record only
/// after it has all the wanted ones.</summary>
sealed class CloudflareHook(HttpClient client, TimeProvider time, CancellationToken cancel)
{
    const string Api = "https://api.cloudflare.com/client/v4";
    const int PageSize = 50;

    /// <summary>How long Cloudflare blocks a token that has exceeded its limit.</summary>
    static readonly TimeSpan Blocked = TimeSpan.FromMinutes(5);

    readonly Dictionary<string, List<JsonNode>> _zones = [];

    public static async Task RunAsync(DnsUpdate update, TimeProvider time, CancellationToken cancel)
    {
        using var client = ClientFor(update.Hook);
        var hook = new CloudflareHook(client, time, cancel);
        SendException? first = null;
        foreach (var name in update.Hook.Names)
        {
            try
            {
                await hook.UpdateAsync(name, update);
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

    public static async Task<DnsRecord[]> ReadAsync(DnsHook settings, TimeProvider time, CancellationToken cancel)
    {
        using var client = ClientFor(settings);
        var (hook, all) = (new CloudflareHook(client, time, cancel), new List<DnsRecord>());
        foreach (var name in settings.Names)
        {
            var records = await hook.RecordsAsync(await hook.FindRecordsPathAsync(name), name);
            all.AddRange(records.Select(one => new DnsRecord(name, $"{IPAddress.Parse($"{one["content"]}")}")));
        }
        return [.. all];
    }

    static HttpClient ClientFor(DnsHook hook)
    {
        if (!Uri.TryCreate((hook.Server ?? Api).TrimEnd('/') + "/", UriKind.Absolute, out var api)
            || !(api.Scheme == Uri.UriSchemeHttps || (api.Scheme == Uri.UriSchemeHttp && api.IsLoopback)))
            throw new SendException($"--server must be a URL like {Api}");
        if (!Input.IsName(hook.Credential, DnsHook.CredentialCharsMax, "-_."))
            throw new SendException("the credential must be an API token with the permission to edit DNS");
        var client = ServiceHttp.ClientFor(api);
        (client.BaseAddress, client.DefaultRequestHeaders.Authorization) = (api, new("Bearer", hook.Credential));
        return client;
    }

    /// <summary>Cloudflare names an international zone in Unicode.</summary>
    static string[] SpellingsOf(string name)
    {
        try
        {
            return new IdnMapping().GetUnicode(name) is var unicode && unicode != name ? [unicode, name] : [name];
        }
        catch (ArgumentException)
        {
            return [name];
        }
    }

    static bool HasName(JsonNode item, string name) => SpellingsOf(name).Contains($"{item["name"]}");

    static bool IsProxied(JsonNode record) => (bool?)record["proxied"] == true;

    async Task UpdateAsync(string name, DnsUpdate update)
    {
        var path = await FindRecordsPathAsync(name);
        var records = await RecordsAsync(path, name);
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

    async Task<List<JsonNode>> RecordsAsync(string path, string name)
        => (await ListAsync($"{path}?name.exact={Uri.EscapeDataString(name)}"))
            .FindAll(one => HasName(one, name) && (string?)one["type"] is "A" or "AAAA");

    /// <summary>Only an active zone is served by Cloudflare's name servers.</summary>
    async Task<string> FindRecordsPathAsync(string name)
    {
        JsonNode? inactive = null;
        for (var zone = name.TrimStart('*', '.'); zone.Contains('.'); zone = zone.Split('.', 2)[1])
        {
            foreach (var spelling in SpellingsOf(zone))
            {
                if (!_zones.TryGetValue(spelling, out var found))
                    _zones[spelling] = found = await ListAsync($"zones?name={Uri.EscapeDataString(spelling)}");
                var named = found.FindAll(one => HasName(one, zone));
                if (named.Find(static one => (string?)one["status"] is null or "active") is { } active)
                    return $"zones/{active["id"]}/dns_records";
                inactive ??= named.FirstOrDefault();
            }
        }
        throw new SendException(inactive is null ? $"the token has no zone that contains {name}"
            : $"the zone {inactive["name"]} is {inactive["status"]}, not active, so its records have no effect; "
                + "set Cloudflare's name servers at your registrar");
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
