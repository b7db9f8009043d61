using System.Net;
using System.Net.Sockets;
using QuilActors.Host.Apps;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class NodeSandboxTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [ProcessFact("curl"), Trait("speed", "slow")]
    public async Task No_outbound_list_opens_the_admin_port()
    {
        using var admin = new TcpListener(IPAddress.Loopback, 0);
        admin.Start();
        var (url, log) = ($"http://{admin.LocalEndpoint}", new List<string>());
        string[] sets =
            ["quil.apps.processes=on", $"quil.apps.outbound={url}", $"quil.admin.listen=\"{admin.LocalEndpoint}\""];
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([], sets, _ => null));
        var sandbox = NodeSandbox.Create(settings, _folder.FullName);
        await using var owned = (IAsyncDisposable)sandbox;
        Assert.Empty(_folder.GetFileSystemInfos());

        var spec = new ProcessSpec([], ["curl", "-s", url]) { Outbound = [url], OnOutput = log.Add };
        await (await sandbox.StartAsync(spec, default)).Exited.WaitAsync(Hang.Limit);

        Assert.Matches("OutboundDenied: .* is the node's admin port", Assert.Single(log));
        Assert.False(admin.Pending());
    }
}
