using System.Text;
using System.Text.Json;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.Tests.Shared;
using Xunit.Abstractions;

namespace QuilActors.Cli.Tests.Stripes;

/// <summary>The life of one object on seven real holders with the code 4/6.</summary>
[Trait("speed", "slow")]
public sealed class HolderNetworkTests(ITestOutputHelper output) : IAsyncLifetime
{
    const string Bucket = "private-bucket", Key = "private-name", Url = $"fs://{Bucket}/{Key}";

    readonly byte[] _content = new SeededBytes(1).Next(Tier.Count(fast: 16, all: 16, soak: 256) << 20);
    HolderNetwork _net = null!;

    string LocalFile => Path.Combine(_net.Home, "object");

    /// <summary>Without a size, each holder offers the disk's free space as it last saw it. While others fill that
    /// disk, the holder that looked last would get no piece.</summary>
    public async Task InitializeAsync() => _net = await HolderNetwork.StartAsync(holderBytes: 1L << 30);

    public Task DisposeAsync() => _net?.DisposeAsync() ?? Task.CompletedTask;

    [Fact]
    public async Task An_object_moves_to_the_holders_and_survives_their_failures()
    {
        await StoreAsync();
        RequireNoSecrets();
        await DamageAsync("h1");
        await _net.WipeAsync("h2");
        await _net.MustAsync("storage", "check");
        await WaitUntilWholeAsync();
        await DrainAsync("h3");

        // Each of the remaining six has a piece of every stripe, so these reads need the repaired pieces.
        await _net.KillAsync("h4");
        await _net.KillAsync("h5");
        await ReadAsync();
        await _net.KillAsync("h6");
        Assert.NotEqual(ExitCode.Ok, (await _net.RunAsync("", "fs", "cp", Url, LocalFile)).Exit);
        await _net.RestartAsync("h4");
        await ReadAsync();
    }

    async Task StoreAsync()
    {
        await File.WriteAllBytesAsync(LocalFile, _content);
        await _net.MustAsync("fs", "mb", Bucket);
        await _net.MustAsync("fs", "cp", LocalFile, Url);
        await _net.MustAsync("storage", "code", "4/6");
        await WaitUntilWholeAsync();
        var blobs = Path.Combine(_net.Home, "n1", "data", "blobs");
        var left = await Eventually.ReadAsync(() => Task.FromResult(ShareIn(blobs)), static share => share < 0.05);
        var held = _net.Devnet.Holders.Sum(holder => ShareIn(holder.Layout.Folder));
        output.WriteLine($"{_content.Length >> 20} MiB: {held:0.000} times on holders, {left:0.000} at the member");
        Assert.InRange(held, 1.5, 1.6);
        await ReadAsync();
    }

    void RequireNoSecrets()
    {
        var key = SecretFile.ReadKey(_net.Layout.ClusterKeyFile);
        byte[][] secrets = [key, _content[..32],
            .. new[] { Bucket, Key, Convert.ToHexStringLower(key) }.Select(Encoding.UTF8.GetBytes)];
        foreach (var file in _net.Devnet.Holders.SelectMany(static holder => FilesIn(holder.Layout.Folder)))
        {
            var bytes = File.ReadAllBytes(file.FullName);
            Assert.DoesNotContain(secrets, secret => bytes.AsSpan().IndexOf(secret) >= 0);
        }
    }

    async Task DamageAsync(string holder)
    {
        var pieces = FilesIn(_net.PiecesOf(holder)).FindAll(static file => file.Length == ErasureCode.PieceBytesMax);
        Assert.NotEmpty(pieces);
        foreach (var piece in pieces)
            await File.WriteAllBytesAsync(piece.FullName, new byte[piece.Length]);
        await ReadAsync();
        await Eventually.TrueAsync(() => Task.FromResult(pieces.TrueForAll(piece
            => _net.Devnet.Holders.Any(other => HasIntact(other.Layout.Name, piece.Name)))));
        await WaitUntilWholeAsync();
    }

    async Task DrainAsync(string holder)
    {
        await _net.MustAsync("storage", "drain", holder);
        await _net.MustAsync("storage", "rm", holder);
        Assert.Equal(6, (await new HolderRegistration(_net.Devnet).RunAsync(CancellationToken.None)).Holders.Count);
        await UseTrashAsync(holder);
        await _net.KillAsync(holder);
        await WaitUntilWholeAsync();
    }

    async Task UseTrashAsync(string holder)
    {
        await Eventually.ReadAsync(() => AskAsync("status"), static view => view.TrashPieces > 0);
        Assert.Equal(ExitCode.Conflict,
            (await _net.RunAsync("", "holder", "trash", "empty", "--account", "other", "--node", holder)).Exit);
        Assert.True(await AskAsync("trash", "restore") is { TrashPieces: 0, UnlistedPieces: > 0 });
        Assert.Equal(0, (await AskAsync("prune")).UnlistedPieces);
        await Eventually.ReadAsync(() => AskAsync("status"), static view => view.TrashPieces > 0);
        Assert.Equal(0, (await AskAsync("trash", "empty")).TrashBytes);

        async Task<HolderProcessView> AskAsync(params string[] words) => JsonSerializer.Deserialize(
            await _net.MustAsync(["holder", .. words, "--node", holder, "-o", "json"]),
            HolderProcessJson.Default.HolderProcessView)!;
    }

    async Task ReadAsync()
    {
        File.Delete(LocalFile);
        await _net.MustAsync("fs", "cp", Url, LocalFile);
        Assert.True((await File.ReadAllBytesAsync(LocalFile)).AsSpan().SequenceEqual(_content));
        File.Delete(LocalFile);
    }

    Task<StorageStatusView> WaitUntilWholeAsync() => _net.WaitAsync(status => status.StripedBytes >= _content.Length
        && status is { UnstripedBytes: 0, DegradedStripes: 0, Weakest.Available: 6, Work: [] });

    bool HasIntact(string holder, string root)
    {
        try
        {
            var piece = File.ReadAllBytes(Path.Combine(_net.PiecesOf(holder), root[..2], root[2..4], root));
            return StripeCodec.RootOf(piece).ToString() == root;
        }
        catch (IOException)
        {
            return false;
        }
    }

    double ShareIn(string folder) => FilesIn(folder).Sum(static file => (double)file.Length) / _content.Length;

    static List<FileInfo> FilesIn(string folder) => [.. new DirectoryInfo(folder)
        .EnumerateFiles("*", SearchOption.AllDirectories)
        .Where(static file => file is { Exists: true, Length: > 0, Directory.Name: not "tmp" })];
}
