using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Npgsql;
using QuilActors.Actors.Migrations;
using QuilActors.Cli.Tests.Cluster;
using QuilActors.Host;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Lsm;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Everything that the second release stored can be read. See tests/Samples/SecondRelease.</summary>
[Trait("speed", "slow")]
public sealed class SecondReleaseTests
{
    const string Journal = "n1/data/journal.db";

    [Fact]
    public async Task Its_network_continues_from_snapshots_and_from_a_full_replay_and_is_upgraded_and_striped()
    {
        using var home = ReleasedHome.Second("sqlite");
        // n1 starts as it was stored. n2 must compute the same roots from its events alone.
        Directory.Delete(home.PathOf("n2/data/index"), recursive: true);
        var path = home.PathOf("n2/data/journal.db");
        var records = await ReleasedJournal.ReadAsync(path);
        Assert.NotEqual(0, records.RemoveAll(IsChainSnapshot));
        File.Delete(path);
        await using (var journal = StoppedJournal.Open(path))
            await journal.ImportAsync(records.ToAsyncEnumerable(), default);

        await home.RunAsync([], async layout =>
        {
            await CompleteUploadAsync(home, layout);
            var acls = await Task.WhenAll(layout.Nodes.Select(node
                => S3Curl.RunAsync([], AccessKey.Read(layout.AccessKeyFile), node.GatewayUrl + "/docs?acl=")));
            Assert.Contains("<Owner>", Assert.Single(acls.Distinct()), StringComparison.Ordinal);
            await ReleasedHome.UpgradeAndStripeAsync(layout);
            await home.CheckObjectsAsync(layout.Nodes[1], AccessKey.Read(layout.AccessKeyFile));
            await CheckNamesakeAsync(home, layout.Nodes[1].GatewayUrl + "/docs/packed");
            foreach (var (to, seenAs) in ((string, string)[])[("n1", "n2"), ("club", "club")])
            {
                await home.AskAsync("n2", "chat/send", new JsonObject { ["with"] = to, ["text"] = "upgraded" });
                await home.AskAsync("n1", $"chat/lines?with={seenAs}&after=0", awaited: "upgraded");
            }
        });
    }

    [PostgresFact]
    public async Task Its_node_continues_from_a_postgres_journal()
    {
        using var home = ReleasedHome.Second("postgres");
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        await using (var source = NpgsqlDataSource.Create(server.ConnectionString))
        await using (var command = source.CreateCommand(await File.ReadAllTextAsync(home.PathOf("journal.sql"))))
            await command.ExecuteNonQueryAsync();
        string[] settings =
        [
            "quil.journal.store=postgres", $"quil.journal.postgres.host={server.Folder}",
            $"quil.journal.postgres.user={PostgresServer.User}", "quil.journal.postgres.database=postgres",
        ];
        await home.RunAsync(settings, async layout =>
        {
            await CompleteUploadAsync(home, layout);
            await RealNodes.Quil(home.Folder, "journal", "verify");
        });
    }

    [Fact]
    public async Task Its_journal_has_the_snapshots_the_services_and_the_open_upload()
    {
        using var home = ReleasedHome.Second("sqlite");
        var records = await ReleasedJournal.ReadAsync(home.PathOf(Journal));
        Assert.Contains(records, IsChainSnapshot);
        Assert.Contains(records, record => record is { Manifest: "hg.past", IsSnapshot: true });
        Assert.Contains(records, record => record.Manifest == "hg.kept");
        ReleasedJournal.CheckServices(home, records);
        CheckUpload(home, records);
    }

    [Fact]
    public async Task Its_export_has_the_services_and_the_open_upload()
    {
        using var home = ReleasedHome.Second("postgres");
        await RealNodes.Quil(home.Folder,
            "journal", "import", home.PathOf("export.jsonl"), "--file", home.PathOf(Journal), "--allow-write");
        var records = await ReleasedJournal.ReadAsync(home.PathOf(Journal));
        ReleasedJournal.CheckServices(home, records);
        CheckUpload(home, records);
    }

    /// <summary>A running node would hide a failure here, because it rebuilds these files from its journal.</summary>
    [Fact]
    public void Its_lsm_files_are_readable()
    {
        using var home = ReleasedHome.Second("sqlite");
        var manifests = new DirectoryInfo(home.PathOf("n1/data/index")).GetFiles("list", SearchOption.AllDirectories);
        Assert.NotEmpty(manifests);
        foreach (var manifest in manifests)
        {
            using var files = new LsmDirectory(manifest.DirectoryName!, () => Assert.Fail($"{manifest} is damaged"));
            var atoms = files.TakeFound()!.Atoms;
            Assert.NotEqual(0, atoms.StatementCount);
            Assert.Equal(atoms.Count, atoms.All().Count());
        }
    }

    /// <summary>A new user inherits nothing from a bucket policy that the release stored.</summary>
    static async Task CheckNamesakeAsync(ReleasedHome home, string url)
    {
        var user = new JsonObject { ["UserName"] = "Ada" };
        await RealNodes.Quil(home.Folder, "access", "rm", "Ada", "--timeout", "180");
        await home.AskAsync("n1", "os/iam/CreateUser", user);
        var made = JsonNode.Parse(await home.AskAsync("n1", "os/iam/CreateAccessKey", user))!["AccessKey"]!;
        var key = new AccessKey($"{made["AccessKeyId"]}", $"{made["SecretAccessKey"]}");
        Assert.Null(await S3Curl.RunAsync([], key, url));

        var bucket = JsonNode.Parse(await home.AskAsync("n1", "bucket?name=docs"))!;
        await File.WriteAllTextAsync(home.PathOf("policy"), $"{bucket["documents"]!["policy"]}");
        await RealNodes.Quil(home.Folder, "fs", "policy", "docs", "--file", home.PathOf("policy"), "--timeout", "180");
        Assert.NotNull(await S3Curl.RunAsync([], key, "--retry", "5", url));
        JsonAssert.Contains(bucket, JsonNode.Parse(await home.AskAsync("n2", "bucket?name=docs")), "bucket");
    }

    static bool IsChainSnapshot(JournalRecord record)
        => record.IsSnapshot && record.Id.StartsWith("chain/", StringComparison.Ordinal);

    static void CheckUpload(ReleasedHome home, List<JournalRecord> records)
    {
        var expected = home.Expected["upload"]!;
        var events = records.Where(record => record.Manifest == "os.upload")
            .Select(record => (UploadEvent)new UploadEventCodec().Decode(record.Payload))
            .Where(one => one.UploadId.ToString() == (string?)expected["UploadId"]).ToList();
        var opened = Assert.IsType<UploadEvent.Opened>(events[0]);
        var part = Assert.IsType<UploadEvent.PartKept>(Assert.Single(events.Skip(1)));
        Assert.Equal(($"{expected["Key"]}", (ulong)expected["Size"]!, $"{expected["ETag"]}".Trim('"')),
            (opened.Key, part.Size, Convert.ToHexStringLower(ETags.Bytes(part.Md5))));
    }

    /// <summary>The upload counts as abandoned by now, so this must precede the first sweep, ten minutes after the
    /// start.</summary>
    static async Task CompleteUploadAsync(ReleasedHome home, DevnetLayout layout)
    {
        var (upload, key) = (home.Expected["upload"]!, AccessKey.Read(layout.AccessKeyFile));
        var (path, file) = ($"/{upload["Bucket"]}/{upload["Key"]}", home.PathOf("completed"));
        var parts = $"<CompleteMultipartUpload><Part><PartNumber>{upload["PartNumber"]}</PartNumber>"
            + $"<ETag>{upload["ETag"]}</ETag></Part></CompleteMultipartUpload>";
        Assert.Contains("<CompleteMultipartUploadResult", await S3Curl.RunAsync([], key, "--retry", "5",
            "-H", "Content-Type: application/xml", "--data-binary", parts,
            $"{layout.Nodes[0].GatewayUrl}{path}?uploadId={upload["UploadId"]}"), StringComparison.Ordinal);
        Assert.NotNull(await S3Curl.RunAsync([], key, "--retry", "5", "-o", file, layout.Nodes[^1].GatewayUrl + path));
        Assert.Equal($"{upload["ETag"]}".Trim('"'), Convert.ToHexStringLower(MD5.HashData(File.ReadAllBytes(file))));
    }
}
