using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Stripes;
using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Stripes;

/// <summary>Four real processes in network namespaces. The holders h1 and h2 have no listener; h3 only relays for h1,
/// and the member relays for h2. With the code 1/2, each of the two stores the whole object.</summary>
[Trait("speed", "slow")]
public sealed class RelayedHolderTests : IDisposable
{
    const ushort RelayPort = 8338;
    const string Url = "fs://docs/object";

    readonly string _home = Directory.CreateTempSubdirectory("quil-test-").FullName;

    string LocalFile => Path.Combine(_home, "object");

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [MachinesFact]
    public async Task A_holder_without_a_listener_stores_and_serves_also_after_its_relay_restarts()
    {
        using var machines = new Machines(4);
        var layout = RealNodes.FreeLayout(_home, 1);
        DevnetSetup.Prepare(layout);
        NodeLayout[] all = [layout.Nodes[0], .. LocalHolders.Prepare(layout, 3, null, static e => throw e)];
        var ids = Array.ConvertAll(all, static node => NodeKeys.Read(node.Name, node.KeyFile).PeerId);
        Multiaddr RelayAt(int machine) => Multiaddr.Tcp(machines.Hosts[machine], RelayPort, ids[machine]);
        var serve = $"quil.p2p.relay.listen=\"0.0.0.0:{RelayPort}\"";
        string[][] sets =
        [
            [serve, "quil.storage.stripe-after=2s", "quil.storage.audit-interval=2s", "quil.files.gc.grace=1s"],
            ["quil.p2p.listen=off", $"quil.p2p.relays=\"{RelayAt(3)}\""],
            ["quil.p2p.listen=off", $"quil.p2p.relays=\"{RelayAt(0)}\""],
            [serve, $"quil.p2p.relay.allow=\"{ids[1]}\""],
        ];
        var nodes = all.Select((node, i) => new ChildNode(node, false, sets[i]) { On = machines.On(i) }).ToArray();
        try
        {
            Array.ForEach(nodes, static node => node.Start());
            await AddAsync("h1", RelayAt(3).ToCircuit().WithPeer(ids[1]));
            await AddAsync("h2", RelayAt(0).ToCircuit().WithPeer(ids[2]));
            var content = new SeededBytes(1).Next(Tier.Count(fast: 32, all: 32, soak: 256) << 20);
            await StoreAsync(all[0], content);

            await nodes[2].KillAsync(CancellationToken.None);
            await nodes[3].KillAsync(CancellationToken.None);
            Assert.NotEqual(ExitCode.Ok, (await RunAsync("fs", "cp", Url, LocalFile)).Exit);
            nodes[3].Start();
            await UntilOkAsync("fs", "cp", Url, LocalFile);
            Assert.True(File.ReadAllBytes(LocalFile).AsSpan().SequenceEqual(content));
        }
        finally
        {
            await Task.WhenAll(nodes.Select(static node => node.KillAsync(CancellationToken.None)));
            Array.ForEach(nodes, static node => node.Dispose());
        }
    }

    /// <summary>Also waits until the relay has granted the holder's reservation.</summary>
    async Task AddAsync(string name, Multiaddr address)
    {
        await UntilOkAsync("storage", "add", address.ToString());
        await Eventually.ReadAsync(() => RunAsync("holder", "status", "--node", name, "-o", "json"), status
            => status.Exit == ExitCode.Ok && status.Output.Contains(address.ToString(), StringComparison.Ordinal)
                && !HasProblem(status.Output));
    }

    /// <summary>Returns once the member has deleted its own copy.</summary>
    async Task StoreAsync(NodeLayout member, byte[] content)
    {
        await File.WriteAllBytesAsync(LocalFile, content);
        await UntilOkAsync("fs", "mb", "docs");
        await UntilOkAsync("fs", "cp", LocalFile, Url);
        await UntilOkAsync("storage", "code", "1/2");
        File.Delete(LocalFile);
        using var admin = AdminClient.ForSocket(member.AdminSocket, Hang.Limit);
        await Eventually.ReadAsync(() => new StorageClient(admin, CancellationToken.None).StatusAsync(),
            status => status.StripedBytes >= content.Length && status is { UnstripedBytes: 0, DegradedStripes: 0 });
        var blobs = new DirectoryInfo(Path.Combine(member.Folder, "data", "blobs"));
        await Eventually.TrueAsync(() => Task.FromResult(blobs.EnumerateFiles("*", SearchOption.AllDirectories)
            .Sum(static file => file.Exists ? file.Length : 0) < content.Length / 20));
    }

    static bool HasProblem(string json)
    {
        using var status = JsonDocument.Parse(json);
        return status.RootElement.TryGetProperty("problem", out var problem) && problem.GetString() is not null;
    }

    async Task UntilOkAsync(params string[] arguments)
        => await Eventually.ReadAsync(() => RunAsync(arguments), static result => result.Exit == ExitCode.Ok);

    async Task<(int Exit, string Output, string Error)> RunAsync(params string[] arguments)
    {
        using StringWriter output = new(), error = new();
        var context = new CliContext(output, error, name => name == "QUIL_HOME" ? _home : null);
        var exit = await CommandTree.RunAsync(context, [.. arguments, "--timeout", $"{Hang.Limit.TotalSeconds}"]);
        return (exit, output.ToString(), error.ToString());
    }
}
