using System.Text;
using MQTTnet;
using MQTTnet.Protocol;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Cluster;
using QuilActors.Cli.Tests.Up;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Shared.JournalTck;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Encryption;

/// <summary>Stores a marker through every service, on one node with SQLite and one with PostgreSQL. The first round,
/// without encryption, shows that the search can find it.</summary>
[Trait("speed", "slow")]
public sealed class MarkerTests
{
    const string Marker = "zq7xv4kwj9", Passphrase = "correct horse";

    const string Script = """
        export class Box {
          constructor(ctx) { this.storage = ctx.storage; }
          async keep(text) { await this.storage.put(text, text); }
        }
        export default {
          async fetch(request, env) {
            const text = await request.text();
            console.log(text);
            await env.BOXES.getByName(text).keep(text);
            return new Response('MARKER');
          },
        };
        """;

    [ProcessFact(NotesApp.Needs, FilesApp.Needs, "curl", "npm", "ls /usr/lib/postgresql/*/bin/initdb")]
    public async Task No_marker_is_in_a_data_folder_a_dump_or_a_backup()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        var network = new MixedNetwork(server);
        try
        {
            await network.InitializeAsync();
            var root = AccessKey.Read(network.Layout.AccessKeyFile);
            await StoreAsync(network, root, "old");
            // A kill leaves the write-ahead logs and the apps' files behind.
            await Task.WhenAll(network.Devnet.Nodes.Select(node => node.KillAsync(default)));
            var found = await SearchAsync(network, server);
            string[] places = ["n1/data/journal.db", "n1/data/index", "n2/data/index", "app.db", "dump", "base/",
                "backup/home/n1", "backup/home/n2"];
            Assert.All(places, place => Assert.Contains(found, file => file.Contains(place, StringComparison.Ordinal)));

            network.Configure("auto");
            await network.MustAsync("encryption", "enable");
            Assert.Empty(await SearchAsync(network, server));

            await network.MustAsync("encryption", "lock", "--passphrase-command", $"echo {Passphrase}");
            network.KeyLock.Verify(network.Layout.ClusterKeyFile);
            await Task.WhenAll(network.Devnet.Nodes.Select(node => network.Devnet.RestartAsync(node, default)));
            await Eventually.ReadAsync(() => network.RunAsync("", "queue", "ls"), run => run.Exit == 0);
            await StoreAsync(network, root, "new");
            await ReadAsync(network, root, "old");
            await ReadAsync(network, root, "new");
            Assert.All(await SearchAsync(network, server),
                file => Assert.Matches("data/apps/(databases|volumes)/", file));
            await Task.WhenAll(network.Devnet.Nodes.Select(node => node.StopAsync(Hang.Limit, Hang.Limit)));
            Assert.Empty(await SearchAsync(network, server));
        }
        finally
        {
            await network.DisposeAsync();
        }
    }

    static async Task StoreAsync(RunningNetwork network, AccessKey root, string round)
    {
        var text = Marker + round;
        string[][] commands =
        [
            ["fs", "mb", text], ["fs", "versioning", text, "on"],
            ["queue", "create", text], ["queue", "send", text, text], ["kms", "create", text],
            ["access", "create", text, "--allow", "s3:GetObject", "--on", $"arn:aws:s3:::{text}/*"],
            ["schedule", "create", text, "30 2 1 1 *", "--queue", text, "--message", text],
            ["lease", "acquire", text], ["task", "submit", text], ["chat", "send", "n2", text],
            ["hg", "update", $"INSERT DATA {{ <urn:{round}> <urn:{text}> '{text}' }}"],
            ["hg", "kv", "put", text, text], ["hg", "log", "append", text, text],
            ["hg", "query", "ASK { ?s ?p ?o }"], ["hg", "query", "ASK { ?s ?p ?o }", "--node", "n2"],
            ["queue", "create", $"{text}-deleted", "--node", "n2"], ["queue", "rm", $"{text}-deleted"],
        ];
        foreach (var command in commands)
            await network.MustAsync(command);

        var url = $"{network.Layout.Nodes[0].GatewayUrl}/{text}/{text}";
        string[] headers = ["-H", $"x-amz-meta-note: {text}", "-H", $"x-amz-tagging: {text}={text}"];
        Assert.NotNull(await S3Curl.RunAsync([], root, ["-X", "PUT", "--data-binary", text, .. headers, url]));
        Assert.NotNull(await S3Curl.RunAsync([], root, ["-X", "POST", .. headers, $"{url}-open?uploads="]));

        using var mqtt = new MqttClientFactory().CreateMqttClient();
        await mqtt.ConnectAsync(new MqttClientOptionsBuilder().WithClientId(text).WithSessionExpiryInterval(3_600)
            .WithTcpServer("127.0.0.1", network.Layout.Nodes[0].MqttPort).WithTimeout(Hang.Limit)
            .WithCredentials(root.AccessKeyId, root.SecretAccessKey).Build());
        await mqtt.SubscribeAsync(text, MqttQualityOfServiceLevel.AtLeastOnce);
        Assert.True((await mqtt.PublishStringAsync(text, text, MqttQualityOfServiceLevel.AtLeastOnce, true)).IsSuccess);

        var script = await TestApp.DeployAsync(network, $"script-{round}",
            Script.Replace("MARKER", text, StringComparison.Ordinal), "bindings.BOXES.actor = Box");
        await script.SetSecretAsync("SECRET", text);
        Assert.Equal(text, await script.PostAsync($"/{text}", text));
        Assert.Equal(text, await (await NotesApp.DeployAsync(network, $"notes-{round}")).GetAsync($"/{text}"));
        Assert.EndsWith(text, await (await FilesApp.DeployAsync(network, $"files-{round}")).GetAsync($"/{text}"));
    }

    static async Task ReadAsync(RunningNetwork network, AccessKey root, string round)
    {
        var text = Marker + round;
        string[][] commands =
        [
            ["queue", "peek", text], ["kms", "ls"], ["audit", "--resource", text, "-o", "json"],
            ["hg", "query", $"SELECT ?o {{ <urn:{round}> ?p ?o }}"],
            ["app", "logs", $"script-{round}", "--grep", text],
            ["app", "db", "shell", $"notes-{round}", "select * from notes"],
        ];
        foreach (var node in network.Layout.Nodes)
        {
            foreach (var command in commands)
                Assert.Contains(text, await network.MustAsync([.. command, "--node", node.Name]));
            Assert.Equal(text, await S3Curl.RunAsync([], root, $"{node.GatewayUrl}/{text}/{text}"));
            await network.MustAsync("journal", "verify", "--node", node.Name);
        }
        Assert.Matches(@"n2\s+\w+\s+intact\s+[1-9]", await network.MustAsync("audit", "verify"));
    }

    /// <summary>Searches the home with its logs, a new backup, and the database's dump and tables.</summary>
    static async Task<List<string>> SearchAsync(RunningNetwork network, PostgresServer server)
    {
        var backup = Path.Combine(network.Home, "backup");
        await network.MustAsync("backup", "create", backup, "--passphrase-command", $"echo {Passphrase}");
        string[] database = ["-h", server.Folder, "-U", PostgresServer.User, "-d", "postgres"];
        await Tool.RunAsync("psql", [.. database, "-c", "CHECKPOINT"]);
        var dump = await Tool.RunAsync("pg_dump", database);
        List<string> found =
        [
            .. (await Markers.FilesWithAsync(network.Home, Marker)).Where(file => file.Split('/')[0] != "sources"),
            .. (await Markers.FilesWithAsync(server.Folder, Marker)).Where(file => !file.Contains("pg_wal")),
        ];
        if (dump.Contains(Marker) || dump.Contains(Convert.ToHexStringLower(Encoding.ASCII.GetBytes(Marker))))
            found.Add("dump");
        Directory.Delete(backup, recursive: true);
        return found;
    }

    sealed class MixedNetwork(PostgresServer server) : RunningNetwork
    {
        public KeyLock KeyLock { get; } = new(() => Passphrase);

        protected override int NodeCount => 2;

        public void Configure(string mode)
        {
            foreach (var node in (string[])["n1", "n2"])
                File.AppendAllText(Path.Combine(Home, node, "node.conf"), $"quil.encryption.at-rest = {mode}\n");
        }

        internal override Devnet CreateDevnet(DevnetLayout layout)
        {
            Configure("off");
            File.AppendAllText(layout.Nodes[1].ConfigFile, $$"""
                quil.journal { store = postgres, postgres { host = "{{server.Folder}}", database = postgres } }

                """);
            KeyLock.Current = KeyLock;
            return new(layout, allowWrite: false, ["quil.audit.data-access=on"]) { StartTimeout = Hang.Limit };
        }
    }
}
