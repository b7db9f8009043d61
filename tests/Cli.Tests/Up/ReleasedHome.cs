using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Cluster;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Routes;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>A temporary copy of a home in tests/Samples, with the answers that were recorded for it.</summary>
sealed class ReleasedHome : IDisposable
{
    ReleasedHome(Stream archive)
    {
        TarFile.ExtractToDirectory(archive, Folder, overwriteFiles: false);
        Expected = JsonNode.Parse(File.ReadAllText(PathOf("expected.json")))!;
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public JsonNode Expected { get; }

    public static ReleasedHome Second(string name)
    {
        using var packed = Join(Path.Combine(AppContext.BaseDirectory, "SecondRelease"), name + ".tar.br.*");
        using var archive = new BrotliStream(packed, CompressionMode.Decompress);
        return new ReleasedHome(archive);
    }

    public static ReleasedHome Third(string name = "account") => Gunzip("ThirdRelease", name);

    public static ReleasedHome Fourth() => Gunzip("FourthRelease", "account");

    public static ReleasedHome Fifth() => Gunzip("FifthRelease", "home");

    public static ReleasedHome Sixth() => Gunzip("SixthRelease", "home");

    public static ReleasedHome Seventh() => Gunzip("SeventhRelease", "home");

    static MemoryStream Join(string folder, string parts)
        => new([.. Directory.GetFiles(folder, parts).Order(StringComparer.Ordinal).SelectMany(File.ReadAllBytes)]);

    static ReleasedHome Gunzip(string release, string name)
    {
        using var packed = Join(Checkout.PathOf($"tests/Samples/{release}"), name + ".tar.gz*");
        using var archive = new GZipStream(packed, CompressionMode.Decompress);
        return new ReleasedHome(archive);
    }

    public string PathOf(string relative) => Path.Combine(Folder, relative);

    public void Dispose() => Directory.Delete(Folder, recursive: true);

    /// <summary>Starts the nodes, checks all recorded answers, and then runs <paramref name="more"/>.</summary>
    /// <param name="first">Precedes the checks.</param>
    public async Task RunAsync(string[] settings, Func<DevnetLayout, Task> more, Func<Task>? first = null)
    {
        var layout = RealNodes.FreeLayout(Folder, Directory.GetDirectories(Folder, "n?").Length);
        DevnetSetup.Prepare(layout);
        using var devnet = new Devnet(layout, allowWrite: false, settings);
        using var sampler = new NodeSampler(devnet.Nodes);
        try
        {
            devnet.Start();
            await RealNodes.WaitForFrames(sampler, (ulong)Expected["head"]!, RunningNetwork.Patience);
            await (first?.Invoke() ?? Task.CompletedTask);
            await CheckAsync(layout);
            await more(layout);
        }
        finally
        {
            await Task.WhenAll(devnet.Nodes.Select(node => node.KillAsync(CancellationToken.None)));
        }
    }

    /// <summary>Checks all recorded answers of the running nodes.</summary>
    public async Task CheckAsync(DevnetLayout layout)
    {
        foreach (var one in Expected["admin"]!.AsArray())
        {
            var answer = await AskAsync($"n{one!["node"]}", $"{one["path"]}", one["body"]);
            JsonAssert.Contains(one["answer"], JsonNode.Parse(answer), $"{one["path"]}");
        }
        foreach (var one in Expected["texts"]?.AsArray() ?? [])
            await AskAsync("n1", $"{one!["path"]}", one["body"], awaited: $"{one["text"]}");
        foreach (var node in layout.Nodes)
        {
            await CheckStatementsAsync(node);
            await CheckObjectsAsync(node, AccessKey.Read(layout.AccessKeyFile));
        }
    }

    /// <summary>Raises the level of a running network, makes its members holders, and waits until they have released
    /// the blocks that they had.</summary>
    public static async Task UpgradeAndStripeAsync(DevnetLayout layout)
    {
        await QuilAsync("upgrade", "finish");
        foreach (var node in layout.Nodes)
            await QuilAsync("storage", "add", node.Name);
        await QuilAsync("storage", "code", $"{layout.NodeCount - 1}/{layout.NodeCount}");
        await QuilAsync("storage", "status", "--wait");
        foreach (var node in layout.Nodes)
        {
            using var admin = AdminClient.ForSocket(node.AdminSocket, RunningNetwork.Patience);
            await Eventually.ReadAsync(() => admin.CallAsync(DiskRoutes.GetUsage, default),
                disk => disk.StoredBlocks <= disk.OtherBlocks);
        }

        Task QuilAsync(params string[] arguments) => RealNodes.Quil(layout.Home, [.. arguments, "--timeout", "180"])
            .WaitAsync(RunningNetwork.Patience);
    }

    /// <summary>Repeats an admin request while the node is unavailable, or its answer lacks the awaited text.</summary>
    public async Task<string> AskAsync(string node, string path, JsonNode? body = null, string awaited = "")
    {
        using var http = new HttpClient(UnixSocketHandler.To(PathOf($"{node}/quil.sock")));
        using var limit = new CancellationTokenSource(RunningNetwork.Patience);
        using var tick = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        var url = new Uri("http://localhost/api/v1/" + path);
        while (true)
        {
            using var content = new StringContent($"{body}", Encoding.UTF8, "application/json");
            using var response = await (body is null ? http.GetAsync(url) : http.PostAsync(url, content));
            var text = await response.Content.ReadAsStringAsync();
            if (response.IsSuccessStatusCode && text.Contains(awaited, StringComparison.Ordinal))
                return text;
            Assert.True((int)response.StatusCode is 200 or 503 or 504 && !limit.IsCancellationRequested,
                $"{node} {path}: {text}");
            await tick.WaitForNextTickAsync();
        }
    }

    public static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    async Task CheckStatementsAsync(NodeLayout node)
    {
        var lines = (await AskAsync(node.Name, "graphs?format=nq")).TrimEnd().Split('\n');
        Assert.Equal((int)Expected["statements"]!["count"]!, lines.Length);
        Assert.Equal((string?)Expected["statements"]!["sha256"],
            HashOf(Encoding.UTF8.GetBytes(string.Join('\n', lines.Order(StringComparer.Ordinal)))));
    }

    public async Task CheckObjectsAsync(NodeLayout node, AccessKey root)
    {
        foreach (var one in Expected["s3"]!.AsArray())
        {
            var (url, file) = ($"{node.GatewayUrl}/{one!["target"]}", PathOf("download"));
            var key = one["key"] is { } user ? new AccessKey($"{user[0]}", $"{user[1]}") : root;
            var isRead = await S3Curl.RunAsync([], key, "--retry", "5", "-o", file, url) is not null;
            Assert.Equal((url, (string?)one["sha256"]), (url, isRead ? HashOf(File.ReadAllBytes(file)) : null));
        }
    }
}
