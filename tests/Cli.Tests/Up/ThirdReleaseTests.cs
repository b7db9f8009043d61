using System.Net;
using QuilActors.Actors.Shards;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Stripes;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Peers;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Everything that the third release stored can be read. See tests/Samples/ThirdRelease.</summary>
[Trait("speed", "slow")]
public sealed class ThirdReleaseTests
{
    const string Tools = "type npm curl";

    [ClientFact(Tools)]
    public Task Its_home_continues_and_is_upgraded() => CheckAsync(restore: null);

    [ClientFact(Tools)]
    public Task Its_backup_is_restored()
        => CheckAsync((stored, home, _) => RealNodes.Quil(home, "backup", "restore", stored.PathOf("backup")));

    [ClientFact(Tools)]
    public Task Its_phrase_and_holders_restore_the_account() => CheckAsync(async (stored, home, holders) =>
    {
        using var error = new StringWriter();
        using var phrase = new StringReader($"{stored.Expected["phrase"]}");
        var addresses = holders.Select(one
            => $"--holder={Multiaddr.Tcp(IPAddress.Loopback, (ushort)one.P2pPort, NodeKeys.PeerOf(one.KeyFile))}");
        var exit = await CommandTree.RunAsync(new CliContext(TextWriter.Null, error, _ => null) { Input = phrase },
            ["account", "restore", "--home", home, "--timeout", "180", .. addresses]);
        Assert.True(exit == ExitCode.Ok, error.ToString());
    });

    [Fact]
    public async Task Its_journal_has_the_services_the_job_and_the_open_upload()
    {
        using var home = ReleasedHome.Third();
        var records = await ReleasedJournal.ReadAsync(home.PathOf("n1/data/journal.db"));
        ReleasedJournal.CheckServices(home, records);

        var (codec, expected) = (new BatchCodec(), home.Expected["upload"]!);
        var bodies = records.Where(record => record.Manifest == codec.Manifest)
            .SelectMany(record => ((Batch)codec.Decode(record.Payload)).Ops).Select(op => op.Body).OfType<AddAtom>()
            .ToLookup(add => add.Content.TypeIri, add => add.Content.Body);
        var upload = Assert.Single(bodies[UploadAtoms.UploadType].Select(body => UploadBody.Read(body.Span)!),
            one => one.Template.Name == $"{expected["Key"]}");
        var part = Assert.Single(
            bodies[UploadAtoms.PartType].Select(body => PartBody.Read(body.Span)!), one => one.File == upload.File);
        Assert.Equal(((ulong)expected["Size"]!, $"{expected["ETag"]}"), (part.Attempt.Size, $"\"{part.Md5:x32}\""));
    }

    /// <param name="restore">Fills an empty home while the stored holders run; null keeps the stored home.</param>
    static async Task CheckAsync(Func<ReleasedHome, string, IReadOnlyList<NodeLayout>, Task>? restore)
    {
        using ReleasedHome stored = ReleasedHome.Third(), home = ReleasedHome.Third();
        var layout = RealNodes.FreeLayout(home.Folder, 1);
        var holders = LocalHolders.Prepare(new(stored.Folder, 1, layout.BasePort), null, null, e => throw e);
        using var devnet = new Devnet(layout, allowWrite: false, [], holders) { StartTimeout = Hang.Limit };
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
            await home.CheckAsync(layout);
            if (restore is null)
            {
                await QuilAsync("upgrade", "finish");
                await home.CheckAsync(layout);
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
