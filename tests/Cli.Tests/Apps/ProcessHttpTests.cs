using System.Collections.Concurrent;
using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Cli.Tests.Up;
using QuilActors.Gateways.SigV4;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>What passes between clients, process apps and the services, through each of three nodes.</summary>
[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class ProcessHttpTests(RunningNetwork network)
{
    static readonly int[] Nodes = [0, 1, 2];
    static readonly HttpMessageInvoker Unbuffered = new(new SocketsHttpHandler { UseProxy = false });

    internal static string Server => SourceOf("streaming-server.mjs");

    [ProcessTheory("node")]
    [InlineData("off")]
    [InlineData("on")]
    public async Task Events_uploads_and_WebSockets_stream_and_a_redeploy_fails_no_request(string database)
    {
        await using var app = await TestApp.DeployServerAsync(
            network, $"streams-{database}", Server, $"database = {database}");
        foreach (var node in Nodes)
        {
            await UploadWithProgressAsync(app, node).WaitAsync(Hang.Limit);
            await EchoOnWebSocketsAsync(app, node).WaitAsync(Hang.Limit);
        }

        var versions = new ConcurrentDictionary<string, bool>();
        var deploys = RedeployAsync();
        await Task.WhenAll(Enumerable.Range(0, 6).Select(async client =>
        {
            // A large body is streamed, and a small one buffered.
            while (!deploys.IsCompleted)
                versions[await app.PostAsync("/version", new string('x', client % 2 * 20_000), client % 3)] = true;
        }).Append(deploys));
        Assert.Equal(["1", "2"], versions.Keys.Order());
        Assert.Equal(["2", "2", "2"], await Task.WhenAll(Nodes.Select(node => app.GetAsync("/version", node))));

        async Task RedeployAsync()
        {
            await app.Write("server.mjs", $"{Server}// changed").DeployAsync();
            Assert.NotEqual(ExitCode.Ok, (await app.Write("server.mjs", "throw 1").TryDeployAsync()).Exit);
        }
    }

    [ProcessFact("node")]
    public async Task Triggers_and_a_site_stand_beside_the_process()
    {
        await network.PostAdminAsync(
            "os/sqs/CreateQueue", new { QueueName = "hooked", Attributes = new { VisibilityTimeout = "1" } });
        await using var app = new TestApp(network, "hooked").WriteServer(Server, """
            site.folder = public
            triggers = [
              { queue = hooked, path = "/hooks/queue" }
              { topic = "hooked/+", path = "/hooks/a" }
              { topic = "hooked/+", path = "/hooks/b" }
            ]
            """).Write("public/index.html", "page").Write("public/404.html", "missing");
        await app.DeployAsync();
        foreach (var node in Nodes)
        {
            Assert.Equal(("page", "1"), (await app.GetAsync("/", node), await app.GetAsync("/version", node)));
            Assert.Equal("404 missing", await OutcomeAsync(app.SendAsync(HttpMethod.Get, "/none", null, node)));
            Assert.Matches("^403", await OutcomeAsync(app.SendAsync(HttpMethod.Post, "/hooks/a", null, node)));
            var call = await app.CommandAsync("invoke", "four", "--path", "/upload", "--node", $"n{node + 1}");
            Assert.Equal("4", (string?)call["body"]);
        }
        await network.MustAsync("queue", "send", "hooked", "twice");
        await network.PostAdminAsync("os/ipc/Publish", new { Topic = "hooked/1", Payload = "news"u8.ToArray() });
        var events = await Eventually.ReadAsync(() => app.GetAsync("/received"), all => all.Split('\n').Length >= 4);
        Assert.Equal(
        [
            "/hooks/a topic news 1", "/hooks/b topic news 1", "/hooks/queue queue twice 1",
            "/hooks/queue queue twice 2",
        ], events.Split('\n').Order());
    }

    [ProcessFact("node")]
    public async Task A_private_app_streams_only_an_unsigned_body()
    {
        await using var app = await TestApp.DeployServerAsync(network, "guarded", Server, "http.public = false");
        var (key, large) = (AccessKey.Read(network.Layout.AccessKeyFile), new byte[7 << 20]);
        foreach (var node in Nodes)
        {
            using var anonymous = await app.SendAsync(HttpMethod.Get, "/version", null, node);
            Assert.Equal(HttpStatusCode.Forbidden, anonymous.StatusCode);
            Assert.Matches("^200 (?!.*authorization)", await PostAsync(node, "/headers", []));
            Assert.Equal("200 100000", await PostAsync(node, "/upload", new byte[100_000]));
            Assert.Matches("^403 .*Signature", await PostAsync(node, "/upload", [1], new string('0', 64)));
            Assert.Matches("^413 .*UNSIGNED-PAYLOAD", await PostAsync(node, "/upload", large));
            Assert.Equal($"200 {large.Length}", await PostAsync(node, "/upload", large, "UNSIGNED-PAYLOAD"));
        }

        Task<string> PostAsync(int node, string path, byte[] body, string? hash = null)
        {
            const string Names = "host;x-amz-content-sha256;x-amz-date";
            var time = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
            hash ??= Convert.ToHexStringLower(SHA256.HashData(body));
            var lines = $"host:guarded.localhost\nx-amz-content-sha256:{hash}\nx-amz-date:{time}\n";
            var signature = new SigningKey(key.SecretAccessKey, new(time[..8], "us-east-1", "lambda"))
                .SignRequest(time, $"POST\n{path}\n\n{lines}\n{Names}\n{hash}");
            return OutcomeAsync(app.SendAsync(HttpMethod.Post, path, new ByteArrayContent(body), node,
                ("host", "guarded.localhost"), ("x-amz-date", time), ("x-amz-content-sha256", hash),
                ("authorization", $"{SigningKey.Algorithm} Credential={key.AccessKeyId}/{time[..8]}/us-east-1/"
                    + $"lambda/aws4_request, SignedHeaders={Names}, Signature={signature}")));
        }
    }

    [ProcessFact("node", "python3 -c 'import boto3'")]
    public async Task An_AWS_SDK_reaches_the_bound_resources_and_no_others_even_in_the_first_release_command()
    {
        await network.MustAsync("fs", "mb", "sdk-other");
        await network.PostAdminAsync("os/sqs/CreateQueue", new { QueueName = "sdk-other" });
        await network.PostAdminAsync("os/kms/CreateKey", new { AliasName = "alias/sdk-own" });
        await network.PostAdminAsync("os/kms/CreateKey", new { AliasName = "alias/sdk-other" });
        await using var app = new TestApp(network, "sdk").WriteServer(Server, $$"""
            process.release = python3 check.py
            database = on
            vars.NODE_KEY_FILE = "{{network.Layout.AccessKeyFile}}"
            bindings {
              FILES { bucket = sdk-files, prefix = "own/", write = true }
              JOBS { queue = sdk-jobs }
              VAULT { key = sdk-own }
            }
            """).Write("check.py", SourceOf("bound-resources.py"));
        await app.DeployAsync();
        var queued = await network.PostAdminAsync("os/sqs/PeekMessages", new { QueueUrl = "sdk-jobs" });
        Assert.Single(queued["Messages"]!.AsArray());
    }

    static string SourceOf(string file) => File.ReadAllText(Checkout.PathOf($"tests/Cli.Tests/Apps/{file}"));

    static async Task<string> OutcomeAsync(Task<HttpResponseMessage> sent)
    {
        using var response = await sent;
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }

    string AddressOf(int node) => $"127.0.0.1:{network.Layout.Nodes[node].AppsPort}";

    /// <summary>The upload ends only after an event has reported its beginning.</summary>
    async Task UploadWithProgressAsync(TestApp app, int node)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{AddressOf(node)}/progress");
        request.Headers.Host = $"{app.Name}.localhost";
        using var progress = await Unbuffered.SendAsync(request, default);
        using var events = new StreamReader(await progress.Content.ReadAsStreamAsync());
        var (body, megabyte) = (new Pipe(), new byte[1_000_000]);
        var upload = app.SendAsync(HttpMethod.Put, "/upload", new StreamContent(body.Reader.AsStream()), node);
        await body.Writer.WriteAsync(megabyte);
        Assert.Equal(("data: began", ""), (await events.ReadLineAsync(), await events.ReadLineAsync()));
        for (var sent = 1; sent < 50; sent++)
            await body.Writer.WriteAsync(megabyte);
        await body.Writer.CompleteAsync();
        Assert.Equal(("200 50000000", "data: ended"), (await OutcomeAsync(upload), await events.ReadLineAsync()));
    }

    async Task EchoOnWebSocketsAsync(TestApp app, int node)
    {
        var sockets = await Task.WhenAll(Enumerable.Range(0, 500).Select(async _ =>
        {
            var socket = new ClientWebSocket();
            socket.Options.SetRequestHeader("Host", $"{app.Name}.localhost");
            socket.Options.KeepAliveInterval = TimeSpan.Zero;
            await socket.ConnectAsync(new Uri($"ws://{AddressOf(node)}/"), Unbuffered, default);
            return socket;
        }));
        await Task.WhenAll(sockets.Select(async (socket, index) =>
        {
            using var owned = socket;
            var (sent, received) = (Encoding.ASCII.GetBytes($"{index:D3}"), new byte[3]);
            await socket.SendAsync(sent, WebSocketMessageType.Text, endOfMessage: true, default);
            await socket.ReceiveAsync(received, default);
            Assert.Equal(sent, received);
            await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, default);
        }));
    }
}
