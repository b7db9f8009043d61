using System.Formats.Tar;
using System.Net;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Host.Setup;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Everything that 0.5.0 stored can be read months later. See tests/Samples/FifthRelease.</summary>
[Trait("speed", "slow")]
public sealed class FifthReleaseTests : IDisposable
{
    readonly ReleasedHome _home = ReleasedHome.Fifth();

    public void Dispose() => _home.Dispose();

    [ProcessFact("npm", "curl", "python3")]
    public Task Its_home_continues() => _home.RunAsync([], async layout =>
    {
        await CheckVolumeAsync();
        await QuilAsync("upgrade", "finish");
        Assert.Equal(HttpStatusCode.Unauthorized, await LogInAsync(layout.Nodes[0], $"{_home.Expected["token"]}"));
        await _home.AskAsync("n1", "admin-tokens", awaited: "\"expired\":true");
        await _home.CheckAsync(layout);
        await CheckVolumeAsync();
        await QuilAsync("audit", "verify");
    });

    [ProcessFact("npm", "curl", "python3")]
    public async Task Its_scheduled_backup_is_restored()
    {
        using var stored = ReleasedHome.Fifth();
        var words = stored.PathOf("words");
        await File.WriteAllTextAsync(words, $"{stored.Expected["phrase"]}");
        File.SetUnixFileMode(words, UnixFileMode.UserRead);
        Directory.Delete(_home.Folder, recursive: true);
        Directory.CreateDirectory(_home.Folder);

        await QuilAsync("backup", "restore", stored.PathOf("scheduled"), "--phrase-file", words);

        _home.Expected["head"] = 0UL; // A restore begins a new chain.
        await _home.RunAsync([], _ => CheckVolumeAsync());
    }

    static async Task<HttpStatusCode> LogInAsync(NodeLayout node, string token)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        using var response = await http.GetAsync(new Uri(new Uri(node.AdminUrl), "/api/v1/caller"));
        return response.StatusCode;
    }

    async Task CheckVolumeAsync()
    {
        var folder = Directory.CreateDirectory(_home.PathOf(Path.GetRandomFileName())).FullName;
        await QuilAsync("app", "volume", "export", "shop", $"{folder}.tar");
        await TarFile.ExtractToDirectoryAsync($"{folder}.tar", folder, overwriteFiles: false);
        Assert.Equal(_home.Expected["orders"]!.AsArray().GetValues<string>(),
            await File.ReadAllLinesAsync($"{folder}/volumes/orders/orders"));
    }

    Task QuilAsync(params string[] words)
        => RealNodes.Quil(_home.Folder, [.. words, "--timeout", "180"]).WaitAsync(Hang.Limit);
}
