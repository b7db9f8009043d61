using System.Text.Json;
using static QuilActors.Sandbox.ImageJson;

namespace QuilActors.Sandbox;

/// <param name="Path">A folder or a tar archive.</param>
sealed record ImageLocation(string Path)
{
    /// <summary>For messages.</summary>
    public string Name { get; init; } = Path;

    /// <summary>The file of an OCI layout that lists or describes the image.</summary>
    public string Index { get; init; } = "index.json";

    /// <summary>Chooses among several images.</summary>
    public string Platform { get; init; } = ImagePlatform.Native;

    /// <inheritdoc cref="ImageFiles.TempFolder"/>
    public string TempFolder { get; init; } = System.IO.Path.GetTempPath();
}

/// <summary>Reads an OCI image layout or the output of <c>docker save</c>, as a folder or a tar archive.</summary>
static class ImageReader
{
    public const string InvalidImage = "InvalidImage";

    const string DockerIndex = "manifest.json";
    const int ManifestsMax = 256;

    /// <summary>Verifies an app's own image, and writes its file system as one reproducible tar archive, with owners.
    /// The image gets a port and a HOME.</summary>
    /// <param name="choosePort">Gets the exposed TCP ports.</param>
    /// <exception cref="Refusal">The image is missing, damaged, ambiguous or too large.</exception>
    public static ImageConfig Flatten(string source, Stream tar, Func<int[], int?> choosePort, CancellationToken cancel)
        => Build(new(source), (image, tree) => ImageSettings.ForApp(image, tree, choosePort), (tree, layers) =>
        {
            var files = tree.List(0, layers.Count);
            if (files.Count > IProcessSandbox.FilesMax || ImageParts.SizeOf(files) > IProcessSandbox.BytesMax)
            {
                throw new InvalidDataException($"it has more than {IProcessSandbox.BytesMax >> 30} GiB or "
                    + $"{IProcessSandbox.FilesMax:N0} files, the most for an archive in the plain layout; "
                    + "deploy it from a registry, or under a new name where volumes are available");
            }
            tree.Write(files, tar, cancel);
        }, cancel);

    /// <summary>Verifies the image, and divides it into archives for an overlay.</summary>
    /// <param name="store">Gets each part, the lowest first. A part can be written only during that call.</param>
    public static ImageConfig Split(ImageLocation location, Action<ImagePart> store, CancellationToken cancel)
        => Build(location, (image, _) => ImageSettings.Of(image),
            (tree, layers) => ImageParts.Of(tree, layers, cancel).ForEach(store), cancel);

    /// <summary>A text that is equal for images with the same files and settings. It needs no layer.</summary>
    public static string Identify(ImageLocation location)
        => Read(location, (_, _, image) => JsonSerializer.Serialize(image));

    static ImageConfig Build(
        ImageLocation location, Func<Configuration, ImageTree, ImageConfig> configure,
        Action<ImageTree, List<(string Digest, long Bytes)>> write, CancellationToken cancel)
        => Read(location, (files, parts, image) =>
        {
            var digests = image.RootFs?.Digests ?? [];
            if (digests.Length != parts.Layers.Length)
                throw new InvalidDataException($"it has {parts.Layers.Length} layers, but {digests.Length} digests");
            var (tree, layers) = (new ImageTree(), new List<(string, long)>());
            foreach (var (path, digest) in Items(parts.Layers).Zip(Items(digests)))
            {
                cancel.ThrowIfCancellationRequested();
                var layer = files.OpenLayer(path, digest);
                tree.Apply(layer);
                layers.Add((digest, layer.Length));
            }
            var config = configure(image, tree);
            tree.AddDirectory(config.WorkingDirectory);
            write(tree, layers);
            return config;
        });

    static T Read<T>(ImageLocation location, Func<ImageFiles, Parts, Configuration, T> read)
    {
        try
        {
            using var files = new ImageFiles(location.Path) { TempFolder = location.TempFolder };
            var (parts, image) = Choose(files, location);
            return read(files, parts, image);
        }
        catch (Exception fault) when (fault is InvalidDataException || FileTree.IsFileError(fault))
        {
            throw new Refusal(InvalidImage, $"cannot read the image {location.Name}: {fault.Message}");
        }
    }

    static (Parts, Configuration) Choose(ImageFiles files, ImageLocation location)
    {
        var listed = files.Has(location.Index) ? ListOci(files, location.Index)
            : files.Has(DockerIndex) ? Items(files.ReadJson<Parts[]>(DockerIndex))
            : throw new InvalidDataException($"it has no {location.Index} or {DockerIndex}; "
                + "create it with `docker save`, not `docker export`");
        var images = listed.DistinctBy(parts => parts.Config)
            .Select(parts => (Parts: parts, Config: files.ReadJson<Configuration>(parts.Config)))
            .Where(image => image.Config.Os == "linux").ToList();
        return images switch
        {
            [] => throw new InvalidDataException("it holds no image for Linux"),
            [var only] => only,
            _ when images.FindAll(image => image.Config.Platform == location.Platform) is [var match] => match,
            _ => throw new InvalidDataException($"it holds {images.Count} images; save only the one to deploy"),
        };
    }

    static IEnumerable<Parts> ListOci(ImageFiles files, string index)
    {
        var paths = new Queue<string>([index]);
        for (var count = 0; paths.TryDequeue(out var path); count++)
        {
            if (count > ManifestsMax)
                throw new InvalidDataException($"it has more than {ManifestsMax} manifests");
            var manifest = files.ReadJson<Manifest>(path);
            // Docker lists the platforms that it has not pulled too.
            foreach (var inner in Items(manifest.Manifests).Where(inner => path == index || files.Has(inner.Path)))
                paths.Enqueue(inner.Path);
            if (manifest.Config is { } config)
                yield return new(config.Path, [.. Items(manifest.Layers).Select(layer => layer.Path)]);
        }
    }
}
