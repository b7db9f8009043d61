using System.Diagnostics;
using System.Runtime.InteropServices;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Trait("speed", "slow")]
public sealed class AppDevTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [JavaScriptFact]
    public Task Edits_are_deployed_and_a_broken_one_leaves_the_last_version_running() => EditAsync(
        "main = a.js, http.public = true", "export default { fetch: () => new Response(BODY) }", "GET /: Ok", 2);

    [ProcessFact("node")]
    public async Task A_server_is_public_follows_edits_and_stops_before_its_node()
    {
        var log = await EditAsync("process.web = node a.js",
            "require('http').createServer((_, r) => { console.log('served'); r.end(BODY) }).listen(8080)",
            "] served", 3);

        Assert.Contains("waiting for apps to stop: a", log);
    }

    /// <param name="logged">What a request adds to the log.</param>
    /// <param name="nextVersion">A failed rollout uses up a number.</param>
    /// <returns>The node's log.</returns>
    async Task<string> EditAsync(string settings, string script, string logged, int nextVersion)
    {
        async Task RespondWithAsync(string expression)
        {
            // The watcher ignores logs, so it never sees a half-written script.
            var draft = Path.Combine(_folder, "draft.log");
            await File.WriteAllTextAsync(draft, script.Replace("BODY", expression));
            File.Move(draft, Path.Combine(_folder, "a.js"), overwrite: true);
        }

        var node = RealNodes.FreeLayout(_folder, 1).Nodes[0];
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        (http.BaseAddress, http.DefaultRequestHeaders.Host) = (new($"http://127.0.0.1:{node.AppsPort}"), "a.localhost");
        await File.WriteAllTextAsync(Path.Combine(_folder, "app.conf"), $"name = a, {settings}");
        await RespondWithAsync("'one'");
        var program = Path.Combine(AppContext.BaseDirectory, "quil.dll");
        using var dev = Process.Start(new ProcessStartInfo(
            "sh", ["-c", $"exec dotnet \"$0\" app dev --base-port {node.GatewayPort} 2>&1", program])
        { WorkingDirectory = _folder, RedirectStandardOutput = true })!;
        try
        {
            var home = await ReadAfterAsync(dev, "--home ");
            await ReadAfterAsync(dev, "version 1, on 1 of 1 node");
            await RespondWithAsync("'broken");
            await ReadAfterAsync(dev, "a.js:1");
            Assert.Equal("one", await http.GetStringAsync("/"));
            await ReadAfterAsync(dev, logged);
            await RespondWithAsync("'two'");
            await ReadAfterAsync(dev, $"version {nextVersion}, on");
            Assert.Equal("two", await http.GetStringAsync("/"));

            using var log = new StreamReader(new FileStream(
                Path.Combine(home, Path.GetRelativePath(_folder, node.LogFile)), FileMode.Open, FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete));
            dev.Signal(PosixSignal.SIGTERM);
            await dev.WaitForExitAsync().WaitAsync(Hang.Limit);
            Assert.Equal((0, false), (dev.ExitCode, Directory.Exists(home)));
            return await log.ReadToEndAsync();
        }
        finally
        {
            dev.Kill(entireProcessTree: true);
        }
    }

    /// <summary>Reads up to a line that contains the text, and returns the rest of that line.</summary>
    static async Task<string> ReadAfterAsync(Process dev, string text)
    {
        using var limit = new CancellationTokenSource(Hang.Limit);
        await using var late = limit.Token.Register(() => dev.Kill(entireProcessTree: true));
        var skipped = new List<string>();
        while (await dev.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.Split(text, 2) is [_, var rest])
                return rest;
            skipped.Add(line);
        }
        throw new InvalidOperationException($"no line contains '{text}':\n{string.Join('\n', skipped)}");
    }
}
