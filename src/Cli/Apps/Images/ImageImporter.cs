using System.Diagnostics;
using System.Text.Json;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>An image that is ready for a manifest.</summary>
/// <param name="Config">Without a choice of port.</param>
/// <param name="File">The archive's path on this machine, until the importer is disposed.</param>
/// <param name="Pinned">The name with its digest; null unless it is from a registry.</param>
sealed record ImportedImage(ImageConfig Config, AppFile Archive, string File, string? Pinned = null)
{
    /// <summary>The exposed TCP ports.</summary>
    public int[] Ports => [.. Config.Ports ?? []];
}

/// <summary>Pulls, builds or reads images, and merges the layers of each into one archive. It does that once for an
/// unchanged image.</summary>
/// <param name="platform">The members', as in <see cref="ProcessSupport"/>; null for this processor's.</param>
sealed class ImageImporter(Func<string, string?> environment, string? platform, Action<string> say) : IDisposable
{
    /// <summary>Must change whenever <see cref="ImageReader"/> gives another result for the same image.</summary>
    const int MergeVersion = 1;

    readonly ImageCache _cache = new(ImageCache.FolderOf(environment));
    readonly Dictionary<string, ImportedImage> _imported = [];

    public ProgressLine? Progress { get; init; }

    public TimeSpan Backoff { get; init; } = TimeSpan.FromSeconds(1);

    public static ImageImporter For(CliContext context, ParseResult parsed, string? platform, Action<string> say)
        => new(context.Environment, platform, say) { Progress = new(context, parsed) };

    /// <exception cref="CliException">It is missing, damaged or too large, or its build failed.</exception>
    public async Task<ImportedImage> ImportAsync(ImageSource source, CancellationToken cancel)
    {
        var wanted = ImagePlatform.FromDocker(source.Platform) ?? platform ?? ImagePlatform.Native;
        try
        {
            // Services that name the same tag get the same image, even if the tag moves meanwhile.
            var key = JsonSerializer.Serialize<object>(source);
            return _imported[key] = _imported.GetValueOrDefault(key) ?? source switch
            {
                ImageSource.Registry(var name) => await PullAsync(name, wanted, cancel),
                ImageSource.Build build => await BuildAsync(build, wanted, cancel),
                ImageSource.Archive(var path) => Read(new(path) { Platform = wanted }, cancel),
                _ => throw new UnreachableException(),
            };
        }
        catch (Refusal invalid)
        {
            throw new CliException(ExitCode.Usage, invalid.Code, invalid.Message);
        }
        catch (Exception e) when (FileTree.IsFileError(e))
        {
            throw new CliException(ExitCode.Failed, "NoFile", $"cannot store an image: {e.Message}",
                $"check the permissions and the free space of {_cache.Root} (XDG_CACHE_HOME)");
        }
    }

    public void Dispose() => _cache.Dispose();

    static string KeyOf(ImageLocation image) => $"merged {MergeVersion} {ImageReader.Identify(image)}";

    async Task<ImportedImage> PullAsync(string text, string wanted, CancellationToken cancel)
    {
        var name = ImageName.TryParse(text) ?? throw new CliException(ExitCode.Usage, "Usage",
            $"'{text}' is not the name of an image", "write [REGISTRY/]NAME[:TAG][@DIGEST], with NAME in lower case");
        var address = RegistryAddress.Of(name.Registry, environment(RegistryAddress.MirrorVariable));
        var logins = new RegistryLogins(environment, name.Repository, say);
        using var registry = new RegistryClient(name, address, logins) { Backoff = Backoff };
        var pull = new ImagePull(name, registry, _cache, say);
        try
        {
            var digest = await pull.PinAsync(cancel);
            if (name.Digest is null)
                say($"{name} is {digest}");
            var (manifest, layers) = await pull.DescribeAsync(digest, wanted, cancel);
            var location = new ImageLocation(_cache.Root) { Name = $"{name}", Index = manifest.Path };
            var key = KeyOf(location);
            if (Cached(key) is not { } image)
            {
                await pull.FetchLayersAsync(layers, Show, cancel);
                Progress?.Clear();
                image = Merge(location, key, cancel);
            }
            return image with { Pinned = $"{name with { Digest = digest }}" };
        }
        catch (InvalidDataException e)
        {
            throw new Refusal(ImageReader.InvalidImage, $"cannot pull {name}: {e.Message}");
        }
        finally
        {
            Progress?.Clear();
        }

        void Show(long done, long total)
            => Progress?.Show(() => $"{ProgressLine.Bar(done, total)} {name}, {Units.Bytes(done)}");
    }

    async Task<ImportedImage> BuildAsync(ImageSource.Build build, string wanted, CancellationToken cancel)
    {
        using var saved = _cache.NewFile();
        await new DockerfileBuilder(environment, _cache, say).BuildAsync(build, wanted, saved.Path, cancel);
        return Read(new(saved.Path) { Name = build.Context, Platform = wanted }, cancel);
    }

    ImportedImage Read(ImageLocation location, CancellationToken cancel)
    {
        var key = KeyOf(location);
        return Cached(key) ?? Merge(location, key, cancel);
    }

    ImportedImage? Cached(string key)
        => _cache.Recall<ImportedImage>(key) is { Archive.Sha256: { } hash } image && _cache.Has($"sha256:{hash}")
            ? image with { File = _cache.PathOf($"sha256:{hash}") } : null;

    ImportedImage Merge(ImageLocation location, string key, CancellationToken cancel)
    {
        say($"merging the layers of {location.Name}");
        using var scratch = _cache.NewFile();
        ImageConfig? config = null;
        var archive = TarPacker.Compress(scratch.Path, tar => config = ImageReader.Flatten(location, tar, cancel));
        var image = new ImportedImage(config!,
            archive with { Path = $"image-{archive.Sha256[..12]}.tar.gz" }, _cache.PathOf($"sha256:{archive.Sha256}"));
        scratch.MoveTo(image.File);
        _cache.Remember(key, image);
        return image;
    }
}
