using System.Diagnostics;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Trait("speed", "slow")]
public sealed class AppDevTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [JavaScriptFact]
    public async Task Edits_are_deployed_and_a_broken_one_leaves_the_last_version_running()
    {
        var node = RealNodes.FreeLayout(_folder, 1).Nodes[0];
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        (http.BaseAddress, http.DefaultRequestHeaders.Host) = (new($"http://127.0.0.1:{node.AppsPort}"), "a.localhost");
        await File.WriteAllTextAsync(Path.Combine(_folder, "app.conf"), "name = a, main = a.js, http.public = true");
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
            await ReadAfterAsync(dev, "GET /: Ok");
            await RespondWithAsync("'two'");
            await ReadAfterAsync(dev, "version 2, on");
            Assert.Equal("two", await http.GetStringAsync("/"));

            using var signal = Process.Start("sh", ["-c", $"kill {dev.Id}"]);
            await dev.WaitForExitAsync().WaitAsync(Hang.Limit);
            Assert.Equal((0, false), (dev.ExitCode, Directory.Exists(home)));
        }
        finally
        {
            dev.Kill(entireProcessTree: true);
        }
    }

    Task RespondWithAsync(string expression) => File.WriteAllTextAsync(
        Path.Combine(_folder, "a.js"), $"export default {{ fetch: () => new Response({expression}) }}");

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
