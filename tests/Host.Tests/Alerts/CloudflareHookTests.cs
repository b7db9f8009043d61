using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Tests.Alerts;

/// <summary>The mock follows Cloudflare's API reference, with pages of two records.</summary>
public sealed class CloudflareHookTests : MockService
{
    const string Name = "*.apps.example.org";
    const int PageSize = 2;

    readonly List<JsonObject> _records = [];
    readonly List<JsonObject> _zones = [new() { ["id"] = "z", ["name"] = "example.org", ["status"] = "active" }];
    int _ids, _writes, _callsLeft = int.MaxValue;
    bool _mayWrite = true;

    public CloudflareHookTests()
    {
        Add("TXT", Name, "192.0.2.1");
        Add("A", "mail.example.org", "192.0.2.1");
        Add("MX", Name, "mail.example.org");
        Add("A", Name, "192.0.2.1");
    }

    string Addresses => string.Join(' ', _records
        .Where(one => $"{one["name"]}" == Name && $"{one["type"]}"[0] == 'A').Select(one => $"{one["content"]}"));

    [Fact]
    public async Task It_reads_all_pages_and_changes_only_the_records_that_it_was_given()
    {
        Add("A", Name, "198.51.100.7");
        Add("A", Name, "192.0.2.2");
        Assert.Null(await RunAsync());
        Assert.Equal("198.51.100.7 192.0.2.2 2001:db8::2", Addresses);
        Assert.Equal([300, 300, 300, 300, 60, 60], _records.Select(one => (int)one["ttl"]!));
        _writes = 0;
        Assert.Null(await RunAsync());
        Assert.Equal(0, _writes);
    }

    [Fact]
    public async Task A_rate_limit_at_any_request_leaves_an_address_and_a_later_run_completes_the_change()
    {
        _records[^1]["proxied"] = true;
        for (var allowed = _callsLeft = 0; await RunAsync() is { } failure; _callsLeft = ++allowed)
        {
            Assert.Equal((120_000, -1), (failure.RetryAfterMs, _callsLeft));
            Assert.NotEmpty(Addresses);
        }
        Assert.Equal("192.0.2.2 2001:db8::2", Addresses);
        Assert.True((bool)_records[^1]["proxied"]!);
    }

    [Fact]
    public async Task A_trial_finds_a_token_that_may_only_read_even_if_the_records_are_right()
    {
        Assert.Null(await RunAsync());
        _mayWrite = false;
        Assert.Contains("403: refused (10000)", (await RunAsync(isTrial: true))!.Error);
    }

    [Fact]
    public async Task Only_an_active_zone_is_used()
    {
        _zones.Add(new() { ["id"] = "other", ["name"] = "apps.example.org", ["status"] = "pending" });
        Assert.Null(await RunAsync());
        _zones.RemoveAt(0);
        Assert.Contains("apps.example.org is pending", (await RunAsync())!.Error);
    }

    [Fact]
    public async Task An_international_zone_is_found_and_its_address_records_are_read()
    {
        const string International = "*.xn--bcher-kva.test";
        _zones[0]["name"] = "bücher.test";
        Add("AAAA", International, "2001:DB8:0::7");
        Add("TXT", International, "text");
        var hook = new DnsHook(DnsHook.Cloudflare, [International], 60, "token") { Server = $"{Url}/client/v4" };
        Assert.Equal([new(International, "2001:db8::7")], (await Ports.ReadDnsAsync(hook, default))!);
        Assert.Null(await Ports.ReadDnsAsync(hook with { Credential = "wrong" }, default));
    }

    protected override string Respond(HttpContext http, string body)
    {
        var (request, sent) = (http.Request, body == "" ? null : JsonNode.Parse(body)!.AsObject());
        if (--_callsLeft < 0)
        {
            http.Response.Headers.RetryAfter = "120";
            return Refuse(http, 429, 971);
        }
        _writes += request.Method == "GET" ? 0 : 1;
        if (request.Headers.Authorization != "Bearer token" || !(_mayWrite || request.Method == "GET"))
            return Refuse(http, 403, 10000);
        if ((int?)sent?["ttl"] is > 1 and < 60)
            return Refuse(http, 400, 9021);
        switch (request.Method, request.Path.Value!.Split('/')[3..])
        {
            case ("GET", ["zones"]):
                return List(request, "name", _zones);
            case ("GET", ["zones", "z", "dns_records"]):
                return List(request, "name.exact", _records);
            case ("POST", ["zones", "z", "dns_records"]) when !Addresses.Split(' ').Contains($"{sent!["content"]}"):
                sent["id"] = $"{++_ids}";
                _records.Add(sent);
                break;
            case ("PATCH", ["zones", "z", "dns_records", var id]):
                _records.Single(one => $"{one["id"]}" == id)["ttl"] = (int)sent!["ttl"]!;
                break;
            case ("DELETE", ["zones", "z", "dns_records", var id]):
                _records.RemoveAll(one => $"{one["id"]}" == id);
                return $$$"""{"result":{"id":"{{{id}}}"}}""";
            default:
                return Refuse(http, 400, 81058);
        }
        return $$"""{"success":true,"errors":[],"result":{{sent}}}""";
    }

    static string Refuse(HttpContext http, int status, int code)
    {
        http.Response.StatusCode = status;
        return $$"""{"success":false,"errors":[{"code":{{code}},"message":"refused"}],"result":null}""";
    }

    static string List(HttpRequest request, string filter, List<JsonObject> items)
    {
        var pages = items.Where(one => $"{one["name"]}" == request.Query[filter]).Chunk(PageSize).ToList();
        var page = int.Parse(request.Query["page"]!, CultureInfo.InvariantCulture);
        return JsonSerializer.Serialize(new
        {
            success = true,
            result = pages.ElementAtOrDefault(page - 1) ?? [],
            result_info = new { page, per_page = PageSize, total_pages = pages.Count },
        });
    }

    void Add(string type, string name, string content) => _records.Add(
        new() { ["id"] = $"{++_ids}", ["type"] = type, ["name"] = name, ["content"] = content, ["ttl"] = 300 });

    Task<SendFailure?> RunAsync(bool isTrial = false)
    {
        var hook = new DnsHook(DnsHook.Cloudflare, [Name], 60, "token") { Server = $"{Url}/client/v4" };
        var update = new DnsUpdate(hook, ["192.0.2.2", "2001:db8::2"], ["192.0.2.1"]) { IsTrial = isTrial };
        return Ports.UpdateDnsAsync(update, default);
    }
}
