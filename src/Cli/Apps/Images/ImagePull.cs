using System.Security.Cryptography;
using QuilActors.Sandbox;
using static QuilActors.Sandbox.ImageJson;

namespace QuilActors.Cli.Apps;

/// <summary>Brings the parts of one image into the cache, and verifies each against its digest.</summary>
sealed class ImagePull(ImageName name, RegistryClient registry, ImageCache cache, Action<string> say)
{
    public const string Failed = "PullFailed";

    const int IndexDepthMax = 4, DownloadsMax = 2, ParallelMax = 3;

    /// <summary>The digest that the name stands for now. It is never cached: an earlier one could start an old
    /// program on data that a newer one has migrated.</summary>
    public async Task<string> PinAsync(CancellationToken cancel)
        => name.Digest ?? await registry.ResolveAsync(cancel) ?? await FetchTagAsync(cancel);

    /// <summary>Fetches the manifest and the configuration for a platform.</summary>
    public async Task<(Descriptor Manifest, Descriptor[] Layers)> DescribeAsync(
        string digest, string platform, CancellationToken cancel)
    {
        using var files = new ImageFiles(cache.Root);
        var next = new Descriptor(digest);
        for (var depth = 0; depth < IndexDepthMax; depth++)
        {
            await FetchAsync("manifests", next.Digest, ImageFiles.JsonBytesMax, show: null, cancel);
            var manifest = files.ReadJson<Manifest>(next.Path);
            if (manifest.Config is { } config)
            {
                await FetchAsync("blobs", config.Digest, ImageFiles.JsonBytesMax, show: null, cancel);
                return (next, Items(manifest.Layers));
            }
            next = Choose(Items(manifest.Manifests), platform);
        }
        throw new InvalidDataException($"its indexes are nested more than {IndexDepthMax} deep");
    }

    /// <param name="show">Gets the bytes so far, and the total.</param>
    public async Task FetchLayersAsync(Descriptor[] layers, Action<long, long> show, CancellationToken cancel)
    {
        layers = [.. layers.DistinctBy(static one => one.Digest)];
        var (done, total) = (new long[layers.Length], SizeOf(layers));
        var missing = SizeOf(layers.Where(one => !File.Exists(cache.PathOf(one.Digest))));
        if (missing > FileTree.FreeBytes(cache.Root))
            throw new IOException($"the disk has no room for the {Units.Bytes(missing)} of {name}");
        say($"pulling {name}, {Units.Bytes(total)}");
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        await Parallel.ForAsync(0, layers.Length, options, async (at, token) =>
        {
            await FetchAsync("blobs", layers[at].Digest, layers[at].Size, bytes => Show(at, bytes), token);
            Show(at, SizeOf([layers[at]]));
        });

        void Show(int layer, long bytes)
        {
            lock (done)
            {
                done[layer] = bytes;
                show(done.Sum(), total);
            }
        }
    }

    static long SizeOf(IEnumerable<Descriptor> layers) => layers.Sum(static one => Math.Clamp(one.Size, 0, 1L << 44));

    /// <summary>Of several variants of a processor, the oldest runs everywhere.</summary>
    static Descriptor Choose(Descriptor[] listed, string platform)
    {
        if (listed is [])
            throw new InvalidDataException("its manifest is neither OCI's nor Docker's version 2; push it again");
        var offered = listed.Select(static one => one.Platform).OfType<ImagePlatform>()
            .Where(static one => one.Os != "unknown").Select(static one => one.Name).Distinct();
        return listed.Where(one => one.Platform?.Name == platform)
            .MinBy(static one => one.Platform!.Variant ?? "", StringComparer.Ordinal)
            ?? Array.Find(listed, static one => one.Platform is null)
            ?? throw new InvalidDataException($"it exists for {string.Join(", ", offered)}, but not for {platform}");
    }

    async Task<string> FetchTagAsync(CancellationToken cancel)
    {
        using var content = new MemoryStream();
        await registry.DownloadAsync($"manifests/{name.Tag}", content, ImageFiles.JsonBytesMax, show: null, cancel);
        return $"sha256:{Convert.ToHexStringLower(SHA256.HashData(content.ToArray()))}";
    }

    async Task FetchAsync(string kind, string digest, long bytesMax, Action<long>? show, CancellationToken cancel)
    {
        if (!ImageName.IsDigest(digest))
            throw new InvalidDataException("its manifest has an invalid digest");
        for (var downloads = 0; !cache.Has(digest); downloads++)
        {
            if (downloads == DownloadsMax)
            {
                File.Delete(cache.PathOf(digest));
                throw new CliException(ExitCode.Integrity, Failed,
                    $"cannot pull {name}: the registry's copy of {digest} does not match that digest",
                    "push the image again, or use another mirror");
            }
            using var scratch = cache.NewFile();
            await using (var file = File.Create(scratch.Path))
                await registry.DownloadAsync($"{kind}/{digest}", file, bytesMax, show, cancel);
            scratch.MoveTo(cache.PathOf(digest));
        }
    }
}
