using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Cluster;
using QuilActors.Cli.Tests.Stripes;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Accounts;

[Trait("speed", "slow")]
public sealed class AccountRestoreTests(AccountRestoreTests.RestoredAccount account)
    : IClassFixture<AccountRestoreTests.RestoredAccount>
{
    [Fact]
    public async Task The_phrase_restores_everything_without_the_member_and_two_holders_and_supersedes_the_old_home()
    {
        var (old, restored) = (account.Old, account.Restored);
        Assert.Equal(account.Description, await DescribeAsync(restored));
        await CheckServicesAsync(restored, Path.Combine(old.Home, "cipher"));
        await CheckSupersededAsync(old);
        var url = restored.Layout.Nodes[0].GatewayUrl + "/plain/large";
        foreach (var key in (AccessKey[])[account.Stored.Reader, AccessKey.Read(old.Layout.AccessKeyFile)])
            Assert.Equal(account.Stored.Large, await S3Curl.RunAsync([], key, url));
    }

    [ProcessFact(NotesApp.Needs, FilesApp.Needs)]
    public Task The_phrase_restores_process_apps_with_their_databases_and_history()
        => account.CheckProcessApps!(account.Restored);

    static async Task<(string Large, AccessKey Reader)> FillAsync(RunningNetwork network)
    {
        var (file, large) = (Path.Combine(network.Home, "file"), new Random(1).GetHexString(2_500_000));
        foreach (var command in (string[])["storage code 2/4", "fs mb plain", "fs mb docs", "fs versioning docs on",
            "queue create jobs", "queue send jobs waiting", "kms create vault"])
            await network.MustAsync(command.Split(' '));
        foreach (var (path, text) in ((string, string)[])
            [("plain/large", large), ("plain/empty", ""), ("docs/a", "one"), ("docs/a", "two")])
        {
            await File.WriteAllTextAsync(file, text);
            await network.MustAsync("fs", "cp", file, "fs://" + path);
        }
        await network.MustAsync("fs", "rm", "docs/a");
        await network.MustAsync("kms", "encrypt", "vault", file, "--out", Path.Combine(network.Home, "cipher"));
        await network.MustAsync("hg", "update", "INSERT DATA { <urn:ada> <urn:born> 1815 }");
        await new TestApp(network, "site").Configure("site.folder = public").Write("public/index.html", "hello")
            .DeployAsync();
        var user = JsonNode.Parse(
            await network.MustAsync("access", "create", "reader", "--allow", "s3:GetObject", "-o", "json"))!;
        return (large, new AccessKey($"{user["accessKeyId"]}", $"{user["secretAccessKey"]}"));
    }

    static async Task<List<string>> DescribeAsync(RunningNetwork network)
    {
        var versions = await network.MustAsync("fs", "versions", "docs/a", "-o", "json");
        var oldest = $"{JsonNode.Parse(versions)!["items"]!.AsArray()[^1]!["version"]}";
        Assert.Equal("one", await S3Curl.RunAsync([], AccessKey.Read(network.Layout.AccessKeyFile),
            $"{network.Layout.Nodes[0].GatewayUrl}/docs/a?versionId={oldest}"));
        var key = await network.MustAsync("kms", "show", "vault");
        return [versions, key, await network.MustAsync("fs", "ls", "plain")];
    }

    static async Task CheckServicesAsync(RunningNetwork network, string cipher)
    {
        Assert.Matches("1815", await network.MustAsync("hg", "query", "SELECT ?year { <urn:ada> <urn:born> ?year }"));
        Assert.Matches("waiting", await network.MustAsync("queue", "recv", "jobs"));
        await network.MustAsync("kms", "decrypt", cipher, "--out", cipher + ".txt");
        Assert.Equal("two", await File.ReadAllTextAsync(cipher + ".txt"));
        await using var app = new TestApp(network, "site");
        Assert.Equal("hello", await app.GetAsync());
    }

    static async Task CheckSupersededAsync(HolderNetwork old)
    {
        await old.RestartAsync("n1");
        await Eventually.ReadAsync(async () => (await old.RunAsync("", "account", "status")).Output,
            static text => text.Contains("(superseded)", StringComparison.Ordinal));
        await old.WaitAsync(static status => status.Fence is not null);
        Assert.Equal(ExitCode.Conflict, (await old.RunAsync("", "fs", "rm", "plain/large")).Exit);
        Assert.Equal(ExitCode.Conflict, (await old.RunAsync("", "account", "backup", "--force")).Exit);
        await old.WaitAsync(static status
            => status.Problems.Any(static problem => problem.Contains("restored", StringComparison.Ordinal)));
    }

    /// <summary>An account that has lost its member and two of four holders, and was restored from its phrase.
    /// </summary>
    public sealed class RestoredAccount : IAsyncLifetime
    {
        internal HolderNetwork Old { get; private set; } = null!;

        internal SingleNodeNetwork Restored { get; } = new();

        internal (string Large, AccessKey Reader) Stored { get; private set; }

        /// <summary>What the old member answered.</summary>
        internal List<string> Description { get; private set; } = [];

        /// <summary>Null where process apps cannot run, and their test is skipped.</summary>
        internal Func<RunningNetwork, Task>? CheckProcessApps { get; private set; }

        public async Task InitializeAsync()
        {
            Old = await HolderNetwork.StartAsync(holders: 4);
            Stored = await FillAsync(Old);
            if (ProcessFactAttribute.SkipReason(NotesApp.Needs, FilesApp.Needs) is null)
                CheckProcessApps = await NotesApp.FillAsync(Old);
            Description = await DescribeAsync(Old);
            var phrase = await Old.MustAsync("account", "phrase");
            var backup = JsonNode.Parse(await Old.MustAsync("account", "backup", "-o", "json"))!;
            string[] restore = ["account", "restore", "--holder", $"{backup["restoreFrom"]![0]}"];
            Assert.Equal(ExitCode.Ok, (await Old.RunAsync(phrase, [.. restore, "--dry-run"])).Exit);
            foreach (var name in (string[])["n1", "h3", "h4"])
                await Old.KillAsync(name);

            var (exit, output, error) = await Restored.RunAsync(phrase, restore);
            Assert.True(exit == ExitCode.Ok, error);
            Assert.Matches(@"epoch\s+1\b", output);
            await Restored.InitializeAsync();
            await Eventually.ReadAsync(() => Restored.RunAsync("", "status"),
                static run => run.Output.Contains("quil backup resume", StringComparison.Ordinal));
            Assert.Matches(@"(?m)^site\s.*\bdisabled\b", await Restored.MustAsync("app", "ls"));
            await Restored.MustAsync("backup", "resume");
        }

        public async Task DisposeAsync()
        {
            if (Old is not null)
                await Old.DisposeAsync();
            if (Restored.Devnet is not null)
                await Restored.DisposeAsync();
        }
    }
}
