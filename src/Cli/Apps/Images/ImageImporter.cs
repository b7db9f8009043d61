using System.Diagnostics;
using System.Text.Json;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>An image that is ready for a manifest.</summary>
/// <param name="Config">Without a choice of port.</param>
/// <param name="Archives">The lowest comes first.</param>
/// <param name="Files">Their paths on this machine, until the importer is disposed.</param>
/// <param name="Pinned">The name with its digest; null unless it is from a registry.</param>
sealed record ImportedImage(ImageConfig Config, AppFile[] Archives, string[] Files, string? Pinned = null)
{
    /// <summary>The exposed TCP ports.</summary>
    public int[] Ports => [.. Config.Ports ?? []];
}

/// <summary>Pulls, builds or reads images, and turns their layers into archives. It does that once for each.</summary>
/// <param name="platform">The members', as in <see cref="ProcessSupport"/>; null for this processor's.</param>
sealed class ImageImporter(Func<string, string?> environment, string? platform, Action<string> say) : IDisposable
{
    /// <summary>Must change whenever <see cref="ImageReader"/> gives another result for the same image.</summary>
    const int MergeVersion = 3;

    readonly ImageCache _cache = new(UserCache.FolderOf(environment, "images"));
    readonly Dictionary<string, ImportedImage> _imported = [];

    public ProgressLine? Progress { get; init; }

    public TimeSpan Backoff { get; init; } = TimeSpan.FromSeconds(1);

    public static ImageImporter For(CliContext context, ParseResult parsed, AppCheckView node, Action<string> say)
        => new(context.Environment, node.Platform, say) { Progress = new(context, parsed) };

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
            if (Cached(KeyOf(location)) is not { } image)
            {
                await pull.FetchLayersAsync(layers, Show, cancel);
                Progress?.Clear();
                image = Read(location, cancel);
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
        location = location with { TempFolder = _cache.Root };
        var key = KeyOf(location);
        return Cached(key) ?? Merge(location, key, cancel);
    }

    ImportedImage? Cached(string key)
        => _cache.Recall<ImportedImage>(key) is { Archives: { } archives } image && archives.All(IsCached)
            ? ImageOf(image.Config, archives) : null;

    bool IsCached(AppFile? archive) => archive is not null && _cache.Has($"sha256:{archive.Sha256}");

    string PathOf(AppFile archive) => _cache.PathOf($"sha256:{archive.Sha256}");

    ImportedImage ImageOf(ImageConfig config, AppFile[] parts) => new(config, parts, [.. parts.Select(PathOf)]);

    ImportedImage Merge(ImageLocation location, string key, CancellationToken cancel)
    {
        say($"packing the layers of {location.Name}");
        var archives = new List<AppFile>();
        var config = ImageReader.Split(location, Add, cancel);
        var image = ImageOf(config, [.. archives]);
        _cache.Remember(key, image);
        return image;

        void Add(ImagePart part)
        {
            var partKey = $"part {MergeVersion} {part.Key}";
            var archive = _cache.Recall<AppFile>(partKey) is { } old && IsCached(old) ? old : Compress(part.Write);
            _cache.Remember(partKey, archive);
            // An overlay takes a folder only once, and its uppermost place decides.
            archives.Remove(archive);
            archives.Add(archive);
        }
    }

    AppFile Compress(Action<Stream> write)
    {
        using var scratch = _cache.NewFile();
        var archive = TarPacker.Compress(scratch.Path, write);
        scratch.MoveTo(PathOf(archive));
        return archive with { Path = $"image-{archive.Sha256[..12]}.tar.gz" };
    }
}
