using System.Diagnostics;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Routes;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Server;

/// <summary>A real node in a server's home, on loopback ports.</summary>
[Trait("speed", "slow")]
public sealed class RunningServerTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    string Home => Path.Combine(_folder, "home");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [ClientFact("type setpriv")]
    public async Task A_server_starts_in_an_unreadable_folder_applies_a_change_and_asks_before_it_opens_a_market()
    {
        var node = Prepare();
        using var process = StartInUnreadableFolder(node);
        var log = Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        try
        {
            await Eventually.TrueAsync(async () => process.HasExited || (await RunAsync("server settings")).Exit == 0);
            if (process.HasExited)
                Assert.Fail(string.Concat(await log));
            Assert.Equal(ExitCode.Usage, (await RunAsync("server set quil.apps.sandbox=off")).Exit);
            Assert.Matches("n1 +has its own quil.apps.disk;", (await RunAsync("server set quil.apps.calls=8")).Text);
            using var admin = AdminClient.ForSocket(node.AdminSocket, Hang.Limit);
            Assert.Contains((await admin.CallAsync(NodeRoutes.ListSettings, default)).Items,
                row => row is { Path: "quil.apps.calls", Value: "8" });
            await Eventually.ReadAsync(() => RunAsync("status"), status => status.Text.Contains("apps.disk differs"));
            Assert.Contains("last task success", (await RunAsync("actor state /user/settings-follower")).Text);
            await RestoreAsync();

            Assert.Contains("nothing was changed", (await RunAsync("market open --bond 1", answer: "n")).Text);
            Assert.DoesNotContain("not secure", (await RunAsync("status")).Text);
            await Eventually.ReadAsync(() => RunAsync("market status"), market => market.Exit == 0);
            Assert.Contains("add --yes", (await RunAsync("market open --bond 1")).Text);
            Assert.Matches("(?s)^warning: .*open, with a bond", (await RunAsync("market open --bond 1 --yes")).Text);
            await Eventually.ReadAsync(() => RunAsync("status"), status => status.Text.Contains("not secure"));
        }
        finally
        {
            process.Kill(entireProcessTree: true);
            await log;
            await process.WaitForExitAsync();
            await Tool.RunAsync("chmod", "-R", "700", Path.Combine(_folder, "closed"));
        }
    }

    async Task RestoreAsync()
    {
        var (target, words, restored) = ($"{_folder}/backups", $"{_folder}/words", $"{_folder}/restored");
        await File.WriteAllTextAsync(words, (await RunAsync("account phrase --quiet")).Text);
        await RealNodes.Quil(Home, "backup", "schedule", target);
        await RealNodes.Quil(Home, "backup", "now");
        await RealNodes.Quil(restored, "backup", "restore", target, "--phrase-file", words);
        Assert.Equal(["quil.apps.calls=8"], ServerSettings.Read(restored, ServerSettings.RestoredName)!.Sets);
    }

    /// <summary>Its CA is a closed port.</summary>
    NodeLayout Prepare()
    {
        var layout = RealNodes.FreeLayout(Home, 1);
        var node = layout.Nodes[0];
        DevnetSetup.Prepare(layout);
        (string Key, int Port)[] ports =
        [
            ("p2p.listen", node.P2pPort), ("apps.listen", node.AppsPort), ("apps.tls-listen", node.AppsTlsPort),
            ("admin.listen", node.AdminPort), ("admin.tls-listen", node.AdminTlsPort), ("mqtt.listen", node.MqttPort),
            ("gateway.listen", node.GatewayPort), ("gateway.tls.listen", node.TlsPort),
        ];
        var settings = new ServerSettings("a.localhost", "ops@a.example", new($"https://127.0.0.1:{node.MqttTlsPort}"),
            null, [.. ports.Select(one => $"quil.{one.Key}=127.0.0.1:{one.Port}"), "quil.mqtt.tls-listen=off"]);
        ServerHome.Configure(Home, node.Name, settings, []);
        return node;
    }

    Process StartInUnreadableFolder(NodeLayout node)
    {
        string[] limit = Environment.IsPrivilegedProcess
            ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];
        string[] arguments =
        [
            "-c", "chmod 0 .. . && exec \"$@\"", "sh", .. limit,
            "dotnet", Path.Combine(AppContext.BaseDirectory, "quil.dll"), "run", "--config", node.ConfigFile,
            "--set", "quil.apps.disk=2GiB",
        ];
        return Process.Start(new ProcessStartInfo("sh", arguments)
        {
            WorkingDirectory = Directory.CreateDirectory(Path.Combine(_folder, "closed", "inside")).FullName,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
    }

    /// <param name="answer">Null for a script.</param>
    async Task<(int Exit, string Text)> RunAsync(string command, string? answer = null)
    {
        using var text = new StringWriter();
        var context = new CliContext(text, text, name => name == "QUIL_HOME" ? Home : null)
        { Input = new StringReader(answer ?? ""), IsInteractive = answer is not null };
        return (await CommandTree.RunAsync(context, command.Split(' ')), text.ToString());
    }
}
