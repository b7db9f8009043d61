using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>An app on a shared network, deployed with the command line and called over HTTP. Disposing removes it.
/// </summary>
sealed class TestApp(RunningNetwork network, string name) : IAsyncDisposable
{
    readonly HttpClient _http = new(
        new SocketsHttpHandler { UseProxy = false, UseCookies = false, AllowAutoRedirect = false })
    { Timeout = Hang.Limit };

    public string Name => name;

    /// <summary>Null for the members.</summary>
    public string? Pool { get; init; }

    public string Folder { get; } = Path.Combine(network.Home, "sources", name);

    /// <summary>Deploys a public app that consists of one JavaScript module.</summary>
    /// <param name="settings">More lines of app.conf.</param>
    public static async Task<TestApp> DeployAsync(
        RunningNetwork network, string name, string script, string settings = "")
    {
        var app = new TestApp(network, name).WriteScript(script, settings);
        await app.DeployAsync();
        return app;
    }

    /// <summary>Deploys a public process app that consists of one Node.js module.</summary>
    /// <param name="settings">More lines of app.conf.</param>
    public static async Task<TestApp> DeployServerAsync(
        RunningNetwork network, string name, string script, string settings = "")
    {
        var app = new TestApp(network, name).WriteServer(script, settings);
        await app.DeployAsync();
        return app;
    }

    /// <summary>Runs <c>quil app new</c>, without deploying.</summary>
    public static async Task<TestApp> FromSampleAsync(RunningNetwork network, string name, string sample)
    {
        var app = new TestApp(network, name);
        await network.MustAsync("app", "new", app.Folder, "--from", sample);
        return app;
    }

    public TestApp WriteScript(string script, string settings = "")
        => Configure($"main = index.js\n{settings}").Write("index.js", script);

    public TestApp WriteServer(string script, string settings = "")
        => Configure($"process.web = node server.mjs\n{settings}").Write("server.mjs", script);

    /// <summary>Writes an app.conf with the app's name, public access and these lines.</summary>
    public TestApp Configure(string settings) => Write("app.conf", $"name = {name}\nhttp.public = true\n{settings}\n");

    public TestApp Write(string path, string text) => Write(path, System.Text.Encoding.UTF8.GetBytes(text));

    public TestApp Write(string path, byte[] content)
    {
        var file = new FileInfo(Path.Combine(Folder, path));
        file.Directory!.Create();
        File.WriteAllBytes(file.FullName, content);
        return this;
    }

    /// <summary>Deploys the folder and returns the version number.</summary>
    public async Task<int> DeployAsync(int node = 0)
    {
        var (exit, output, error) = await TryDeployAsync(node);
        Assert.True(exit == ExitCode.Ok, error);
        return (int)JsonNode.Parse(output)!["version"]!;
    }

    public Task<(int Exit, string Output, string Error)> TryDeployAsync(int node = 0)
        => network.RunAsync("", ["app", "deploy", Folder, "--node", network.Layout.Nodes[node].Name, "-o", "json",
            .. Pool is null ? [] : (string[])["--pool", Pool]]);

    /// <summary>Runs <c>quil app VERB NAME ARGUMENTS -o json</c>, which must succeed.</summary>
    /// <param name="verb">One or more words, such as <c>actor ls</c>.</param>
    public async Task<JsonNode> CommandAsync(string verb, params string[] arguments)
        => JsonNode.Parse(await network.MustAsync(["app", .. verb.Split(' '), name, .. arguments, "-o", "json"]))!;

    /// <summary>The indexes of the nodes that have a ready web instance.</summary>
    public async Task<int[]> WebNodesAsync(int node = 0) =>
    [
        .. from instance in (await CommandAsync("ps", "--node", network.Layout.Nodes[node].Name))["items"]!.AsArray()
           where $"{instance["name"]}".StartsWith("web.", StringComparison.Ordinal) && $"{instance["state"]}" == "ready"
           select network.Layout.Nodes.Index().Single(one => one.Item.Name == $"{instance["node"]}").Index,
    ];

    public async Task SetSecretAsync(string secret, string value)
    {
        var (exit, _, error) = await network.RunAsync(value, "app", "secret", "set", name, secret);
        Assert.True(exit == ExitCode.Ok, error);
    }

    public Task<string> LogsAsync(params string[] arguments) => network.MustAsync(["app", "logs", name, .. arguments]);

    public Task<string> WaitForLogAsync(string text)
        => Eventually.ReadAsync(() => LogsAsync("--since", "1h"), log => log.Contains(text, StringComparison.Ordinal));

    /// <summary>The address for a browser, which resolves such names by itself.</summary>
    public string Url(int node = 0) => $"http://{name}.localhost:{network.Layout.Nodes[node].AppsPort}";

    /// <summary>The body of a GET that must succeed.</summary>
    public Task<string> GetAsync(string path = "/", int node = 0) => TextAsync(HttpMethod.Get, path, null, node);

    /// <summary>The body of a POST that must succeed.</summary>
    public Task<string> PostAsync(string path, string body = "", int node = 0)
        => TextAsync(HttpMethod.Post, path, new StringContent(body), node);

    public async Task<HttpResponseMessage> SendAsync(
        HttpMethod method, string path, HttpContent? body = null, int node = 0,
        params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(
            method, $"http://127.0.0.1:{network.Layout.Nodes[node].AppsPort}{path}");
        request.Content = body;
        foreach (var (header, value) in headers)
            request.Headers.TryAddWithoutValidation(header, value);
        request.Headers.Host ??= new Uri(Url(node)).Authority;
        return await _http.SendAsync(request);
    }

    /// <summary>Checks what the first deploy has printed. It waits only briefly for the other nodes.</summary>
    public async Task AssertReachesAllNodesAsync(string printed)
    {
        Assert.Matches($"^{Name}, version 1, on [123] of 3 nodes: {Regex.Escape($"{Url()}")}\n$", printed);
        await Eventually.ReadAsync(
            () => network.MustAsync("app", "ls"), list => Regex.IsMatch(list, $"(?m)^{Name} .* 3/3 "));
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        await network.PrepareForCleanupAsync();
        // The result is ignored: the test may have removed the app, and an error here would hide the test's own.
        await network.RunAsync("", "app", "rm", name, "--purge");
    }

    async Task<string> TextAsync(HttpMethod method, string path, HttpContent? body, int node)
    {
        using var response = await SendAsync(method, path, body, node);
        var text = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode)
        {
            var log = await network.RunAsync("", "app", "logs", name, "--node", network.Layout.Nodes[node].Name);
            Assert.Fail($"{method} {path} returned {(int)response.StatusCode}: {text}\n{log.Output}");
        }
        return text;
    }
}
