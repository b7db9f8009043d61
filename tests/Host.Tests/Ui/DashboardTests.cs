using System.Diagnostics;
using System.Text.Json;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Host.Listeners;

namespace QuilActors.Host.Tests.Ui;

/// <summary>The real pages in headless Chromium against the real servers over a fake node.</summary>
[Collection("net")]
public class DashboardTests
{
    [ChromiumFact]
    [Trait("speed", "slow")]
    public async Task The_pages_show_live_numbers_and_nothing_foreign_runs()
    {
        await using var running = await RunningNode.StartAsync();
        const string Key = "<img src=x onerror=alert(1)>";
        running.Node.Files.Answer(new CreateBucket("docs"));
        var begun = (UploadBegun)running.Node.Files.Answer(
            new BeginUpload("docs", Key, "text/plain", new Dictionary<string, string>()));
        running.Node.Files.Answer(new CompleteUpload(begun.UploadId, new byte[16], 0));
        var result = await DriveAsync(running);
        Assert.Empty(result.GetProperty("errors").EnumerateArray().Select(error => error.GetString()));
        Assert.Contains("that quil dashboard prints", result.GetProperty("closed").GetString(),
            StringComparison.Ordinal);
        Assert.Equal("2", result.GetProperty("before").GetString());
        Assert.Equal("3", result.GetProperty("after").GetString());
        Assert.Equal(Key, result.GetProperty("key").GetString());
        Assert.Equal(0, result.GetProperty("images").GetInt32());
        Assert.Equal(2, result.GetProperty("peers").GetInt32());
        Assert.Matches(@"^0\.\d s$", result.GetProperty("left").GetString());
        Assert.Contains("x emission 0.1000 QUIL", result.GetProperty("formula").GetString(), StringComparison.Ordinal);
        Assert.Contains("/user/admin", result.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.DoesNotContain("token", result.GetProperty("address").GetString(), StringComparison.Ordinal);
        Assert.NotEmpty(result.GetProperty("traced").GetString()!);
        Assert.Equal("per second", result.GetProperty("sorted").GetString());
        Assert.StartsWith("/user/", result.GetProperty("busiest").GetString(), StringComparison.Ordinal);
        Assert.StartsWith("Unhandled/user/net", result.GetProperty("letter").GetString(), StringComparison.Ordinal);
        Assert.Contains("only a restart", result.GetProperty("stopping").GetString(), StringComparison.Ordinal);
        Assert.InRange(result.GetProperty("actors").GetInt32(), 7, 100);
        Assert.Equal(0, result.GetProperty("linksBefore").GetInt32());
        Assert.Equal("n1", result.GetProperty("nameOfBusy").GetString());
        AssertChain(result);
        Assert.Equal(
        [
            "m1 | leader | network, worker | 3 | – | 5 % | 130.0 MiB | – | 10.0.0.1:8602",
            "<img src=x onerror=alert(2)> | standby | network, worker | – | – | 0 % | 130.0 MiB | 0 ms"
                + " | 10.0.0.2:8602",
            "m3 | unreachable | network, worker | – | – | – | – | 7.5 s | 10.0.0.3:8602",
        ], result.GetProperty("machines").EnumerateArray().Select(row => row.GetString()));
        Assert.Equal(["shard 1,3 | m3 | <img src=x onerror=alert(2)>", "the node | m3 | m1"],
            result.GetProperty("moves").EnumerateArray().Select(row => row.GetString()));
        Assert.InRange(result.GetProperty("tooWide").GetInt32(), int.MinValue, 0);
        Assert.Equal([running.Server.AdminUrl.Authority], result.GetProperty("requests").EnumerateArray()
            .Select(host => host.GetString()).Distinct());
        // Four a second at the most: a busy machine only makes them rarer.
        Assert.InRange(result.GetProperty("twentyUpdates").GetDouble(), 4_000, double.MaxValue);
    }

    static void AssertChain(JsonElement result)
    {
        string[] Texts(string name) => [.. result.GetProperty(name).EnumerateArray().Select(text => text.GetString()!)];
        Assert.Equal(2, Texts("leaders").Length);
        Assert.EndsWith("after 1 s", Texts("leaders")[0], StringComparison.Ordinal);
        Assert.EndsWith("first1\u00a0020 ms", result.GetProperty("rounds").GetString(), StringComparison.Ordinal);
        Assert.StartsWith("Finality is delayed: 2 of 3 members vote and 3 are needed",
            result.GetProperty("verdict").GetString(), StringComparison.Ordinal);
        Assert.InRange(result.GetProperty("dots").GetInt32(), 3, 5);
        Assert.Equal(["0", "1"], Texts("fork")[1..3]);
        Assert.Contains("accrued0.0333", result.GetProperty("payment").GetString(), StringComparison.Ordinal);
        Assert.Equal(
        [
            "member | 8 | next | 5", "silent or replaced, unreachable | 40 | – | 5",
            "wants to join, unreachable Admit | – | – | 0",
        ], Texts("members"));
        Assert.Equal("shard 3: healthy, 20.0 MiB, 40 atoms, 3 holders, 1 lags", result.GetProperty("tile").GetString());
        Assert.Contains("20.0 MiB in 20\u00a0480 chunks",
            result.GetProperty("shard").GetString(), StringComparison.Ordinal);
        Assert.Contains("stops serving data", result.GetProperty("leaving").GetString(), StringComparison.Ordinal);
        Assert.StartsWith("Assumed: 64 GiB", result.GetProperty("assumed").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_built_page_a_page_says_so_and_unknown_files_are_missing()
    {
        await using var running = await RunningNode.StartAsync();
        using var http = new HttpClient { BaseAddress = running.Server.AdminUrl };
        foreach (var path in new[] { "/", "/actors" })
        {
            using var page = await http.GetAsync(path);
            Assert.Equal(200, (int)page.StatusCode);
            Assert.Contains(Dashboard.IsBuilt ? "id=\"app\"" : "dashboard was not built",
                await page.Content.ReadAsStringAsync(), StringComparison.Ordinal);
            Assert.Equal("default-src 'self'; frame-ancestors 'none'",
                page.Headers.GetValues("Content-Security-Policy").Single());
        }
        Assert.Equal(404, (int)(await http.GetAsync("/none.js")).StatusCode);
        Assert.Equal(404, (int)(await http.GetAsync("/..%2f..%2fetc/passwd.txt")).StatusCode);
        Assert.Equal(405, (int)(await http.PostAsync("/", null)).StatusCode);
    }

    static async Task<JsonElement> DriveAsync(RunningNode running)
    {
        var start = new ProcessStartInfo("node")
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in (string[])[
            ChromiumFactAttribute.Script, ChromiumFactAttribute.Playwright, ChromiumFactAttribute.Browser!,
            $"{running.Server.AdminUrl}#token={await AdminServer.OneTimeTokenAsync(running.Server.AdminUrl)}",
            Environment.GetEnvironmentVariable("QUIL_PICTURES") ?? ""])
            start.ArgumentList.Add(argument);
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        var last = "";
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            last = line;
            if (line == "advance")
                running.Node.Advance();
        }
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, await errors);
        return JsonElement.Parse(last);
    }
}
