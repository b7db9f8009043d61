using System.Diagnostics;
using System.Text.Json.Nodes;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>Cloudflare's runtime, serving one bundle on a free loopback port without outbound access.</summary>
sealed class Workerd : IDisposable
{
    public const string Sources = "tests/Sandbox.Tests/JavaScript/Workers";

    /// <param name="folder">An installation of <see cref="Sources"/>.</param>
    public Workerd(string folder, string bundle)
    {
        var config = Path.Combine(folder, $"{bundle}.capnp");
        File.WriteAllText(config, $"""
            using Workerd = import "/workerd/workerd.capnp";
            const config :Workerd.Config = (
              services = [
                (name = "internet", network = (allow = [])),
                (name = "app", worker = (
                  modules = [(name = "app", esModule = embed "dist/{bundle}.js")], compatibilityDate = "2026-01-01"))],
              sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "app")]);
            """);
        var package = Directory.GetDirectories(Path.Combine(folder, "node_modules", "@cloudflare")).Single();
        var start = new ProcessStartInfo(Path.Combine(package, "bin", "workerd"), ["serve", config, "--control-fd=1"])
        {
            RedirectStandardOutput = true,
        };
        Process = Process.Start(start)!;
        var listening = Process.StandardOutput.ReadLine() ?? throw new InvalidOperationException("workerd ended");
        Url = new($"http://127.0.0.1:{JsonNode.Parse(listening)!["port"]}");
    }

    public static Lazy<string> Installation { get; } = new(() => NpmPackages.Install(Sources));

    public Process Process { get; }

    public Uri Url { get; }

    public void Dispose()
    {
        Process.Kill();
        Process.WaitForExit();
        Process.Dispose();
    }
}
