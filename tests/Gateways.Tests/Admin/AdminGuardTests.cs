using System.Globalization;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.Admin;

/// <summary>A caller without token gets nothing of the node, however the path is written.</summary>
[Collection("net")]
public class AdminGuardTests
{
    static readonly string[] _open =
    [
        "GET /livez", "GET /readyz", "GET /healthz", "GET /metrics", "GET /api/v1/session", "POST /api/v1/session",
        "DELETE /api/v1/session",
    ];

    /// <summary>Spellings that a router may take for the same path.</summary>
    static IEnumerable<string> Spellings(string path)
    {
        yield return path;
        yield return path.ToUpperInvariant();
        yield return CultureInfo.InvariantCulture.TextInfo.ToTitleCase(path);
        yield return path + "/";
        yield return path + "?token=";
        yield return "/" + path;
        yield return "/." + path;
        yield return "/x/.." + path;
        yield return "/%61" + path[2..];
        yield return "/%41" + path[2..].ToUpperInvariant();
        yield return path.Replace("/v1", "%2Fv1", StringComparison.Ordinal);
        yield return "http://127.0.0.1" + path.ToUpperInvariant();
    }

    [Fact]
    public async Task Every_route_refuses_a_caller_without_token_in_any_spelling()
    {
        await using var server = await AdminServer.StartAsync(allowWrite: true);
        using var client = new RawClient(server.Url);
        var routes = server.Routes.Where(route => !_open.Contains($"{route.Method} {route.Path}")).ToArray();
        Assert.True(routes.Length > 30, $"{routes.Length} routes");
        foreach (var (method, path) in routes)
        {
            foreach (var spelling in Spellings(path))
            {
                var answer = await client.TalkAsync(
                    $"{method} {spelling} HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n"
                    + "Content-Length: 0\r\n\r\n", []);
                Assert.True(answer.StartsWith("HTTP/1.1 401 ", StringComparison.Ordinal),
                    $"{method} {spelling}: {answer.Split('\r')[0]}");
            }
        }
    }

    [Fact]
    public async Task What_is_open_answers_without_token()
    {
        await using var server = await AdminServer.StartAsync();
        using var client = new HttpClient { BaseAddress = server.Url };
        foreach (var path in _open.Where(line => line.StartsWith("GET ", StringComparison.Ordinal)))
        {
            using var answer = await client.GetAsync(path[4..]);
            Assert.True((int)answer.StatusCode is 200 or 503, $"{path}: {answer.StatusCode}");
        }
    }
}
