using System.Net;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Stripes;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>The ways to open a released sample of one member and three holders.</summary>
sealed class StoredAccount(Func<ReleasedHome> unpack)
{
    public Task CheckInPlaceAsync() => CheckAsync(restore: null);

    public Task CheckBackupAsync()
        => CheckAsync((stored, home, _) => RealNodes.Quil(home, "backup", "restore", stored.PathOf("backup")));

    public Task CheckPhraseAsync() => CheckAsync(async (stored, home, holders) =>
    {
        using var error = new StringWriter();
        using var phrase = new StringReader($"{stored.Expected["phrase"]}");
        var addresses = holders.Select(one
            => $"--holder={Multiaddr.Tcp(IPAddress.Loopback, (ushort)one.P2pPort, NodeKeys.PeerOf(one.KeyFile))}");
        var exit = await CommandTree.RunAsync(new CliContext(TextWriter.Null, error, _ => null) { Input = phrase },
            ["account", "restore", "--home", home, "--timeout", "180", .. addresses]);
        Assert.True(exit == ExitCode.Ok, error.ToString());
    });

    /// <param name="restore">Fills an empty home while the stored holders run; null keeps the stored home.</param>
    async Task CheckAsync(Func<ReleasedHome, string, IReadOnlyList<NodeLayout>, Task>? restore)
    {
        using ReleasedHome stored = unpack(), home = unpack();
        var layout = RealNodes.FreeLayout(home.Folder, 1);
        var holders = LocalHolders.Prepare(new(stored.Folder, 1, layout.BasePort), null, null, e => throw e);
        using var devnet = new Devnet(layout, allowWrite: false, Devnet.WithProcesses([]), holders)
        {
            StartTimeout = Hang.Limit,
        };
        try
        {
            foreach (var holder in devnet.Holders)
                await devnet.RestartAsync(holder, default);
            if (restore is not null)
            {
                Directory.Delete(home.Folder, recursive: true);
                Directory.CreateDirectory(home.Folder);
                await restore(stored, home.Folder, holders);
            }
            DevnetSetup.Prepare(layout);
            await devnet.RestartAsync(devnet.Nodes[0], default);
            await new HolderRegistration(devnet).RunAsync(default);
            using var admin = AdminClient.ForSocket(layout.Nodes[0].AdminSocket, Hang.Limit);
            await Eventually.ReadAsync(new StorageClient(admin, default).StatusAsync,
                status => status.Holders.Count(one => one.State == HolderCondition.Healthy) == 3);
            await QuilAsync("backup", "resume");
            await home.CheckAsync(layout);
            if (restore is null)
            {
                await QuilAsync("upgrade", "finish");
                await home.CheckAsync(layout);
                await QuilAsync("audit", "verify");
            }
            await QuilAsync("account", "backup");
            await QuilAsync("storage", "check", "--read-all");
        }
        finally
        {
            await Task.WhenAll(devnet.Nodes.Concat(devnet.Holders).Select(node => node.KillAsync(default)));
        }

        Task QuilAsync(params string[] words)
            => RealNodes.Quil(home.Folder, [.. words, "--timeout", "180"]).WaitAsync(Hang.Limit);
    }
}
