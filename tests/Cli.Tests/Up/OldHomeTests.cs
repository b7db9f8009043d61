using System.Formats.Tar;
using System.Net;
using System.Text.Json.Nodes;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Everything that a release stored can be read months later.</summary>
public abstract class OldHomeTests : IDisposable
{
    readonly Func<ReleasedHome> _unpack;

    private protected OldHomeTests(Func<ReleasedHome> unpack) => (_unpack, Home) = (unpack, unpack());

    private protected ReleasedHome Home { get; }

    public void Dispose()
    {
        Home.Dispose();
        GC.SuppressFinalize(this);
    }

    [ProcessFact("npm", "curl", "python3")]
    public async Task Its_scheduled_backup_is_restored()
    {
        using var stored = _unpack();
        var words = stored.PathOf("words");
        await File.WriteAllTextAsync(words, $"{stored.Expected["phrase"]}");
        File.SetUnixFileMode(words, UnixFileMode.UserRead);
        Directory.Delete(Home.Folder, recursive: true);
        Directory.CreateDirectory(Home.Folder);

        await QuilAsync("backup", "restore", stored.PathOf("scheduled"), "--phrase-file", words);

        Home.Expected["head"] = 0UL; // A restore begins a new chain.
        await Home.RunAsync([], _ => CheckVolumeAsync(), first: () => QuilAsync("backup", "resume"));
    }

    static async Task<HttpStatusCode> LogInAsync(NodeLayout node, string token)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        using var response = await http.GetAsync(new Uri(new Uri(node.AdminUrl), "/api/v1/caller"));
        return response.StatusCode;
    }

    /// <summary>Opens the home in place, and checks it before and after <c>quil upgrade finish</c>.</summary>
    /// <param name="write">Changes the volume. It is called with "before" and with "after".</param>
    private protected Task ContinueAsync(
        Func<NodeLayout, string, Task>? write = null) => Home.RunAsync([], async layout =>
    {
        await CheckVolumeAsync();
        if (write is not null)
            await write(layout.Nodes[0], "before");
        await QuilAsync("upgrade", "finish");
        Assert.Equal(HttpStatusCode.Unauthorized, await LogInAsync(layout.Nodes[0], $"{Home.Expected["token"]}"));
        await Home.AskAsync("n1", "admin-tokens", awaited: "\"expired\":true");
        await Home.CheckAsync(layout);
        await CheckVolumeAsync();
        if (write is not null)
        {
            await write(layout.Nodes[0], "after");
            await CheckVolumeAsync();
        }
        await QuilAsync("audit", "verify");
    });

    /// <summary>Checks the orders of the stack <c>shop</c>, and adds one.</summary>
    private protected async Task OrderAsync(NodeLayout node, string order)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Host = "shop.localhost" } };
        var url = new Uri($"http://127.0.0.1:{node.AppsPort}/?{order}");
        var orders = Home.Expected["orders"]!.AsArray();

        var answer = await Eventually.ReadAsync(ListAsync, words => words is ["ok", ..]);
        Assert.Equal(orders.GetValues<string>(), answer[1..]);

        using var response = await http.PostAsync(url, null);
        response.EnsureSuccessStatusCode();
        orders.Add(JsonValue.Create(order));

        async Task<string[]> ListAsync()
        {
            using var listed = await http.GetAsync(url);
            return (await listed.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        }
    }

    async Task CheckVolumeAsync()
    {
        var folder = Directory.CreateDirectory(Home.PathOf(Path.GetRandomFileName())).FullName;
        await QuilAsync("app", "volume", "export", "shop", $"{folder}.tar");
        await TarFile.ExtractToDirectoryAsync($"{folder}.tar", folder, overwriteFiles: false);
        Assert.Equal(Home.Expected["orders"]!.AsArray().GetValues<string>(),
            (await File.ReadAllLinesAsync($"{folder}/volumes/orders/orders")).Where(line => line != ""));
        foreach (var (name, hash) in Home.Expected["files"]?.AsObject() ?? [])
            Assert.Equal($"{hash}", ReleasedHome.HashOf(await File.ReadAllBytesAsync($"{folder}/{name}")));
    }

    Task QuilAsync(params string[] words)
        => RealNodes.Quil(Home.Folder, [.. words, "--timeout", "180"]).WaitAsync(Hang.Limit);
}
