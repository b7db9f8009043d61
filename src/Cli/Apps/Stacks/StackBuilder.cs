using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Pulls or builds the images of services, and packs their files.</summary>
/// <param name="openImporter">Is called for the first image, since most apps have none.</param>
sealed class StackBuilder(Func<ImageImporter> openImporter, BuildFolder folder, Action<string> say) : IDisposable
{
    readonly Dictionary<string, (string Title, string Path)> _files = [];
    ImageImporter? _importer;

    /// <summary>The archives on this machine, by hash.</summary>
    public IReadOnlyDictionary<string, (string Title, string Path)> Files => _files;

    /// <summary>Completes the draft of an app that consists of one image.</summary>
    public async Task<ProcessBuild> ImportAppAsync(ProcessProject project, ImageSource source, CancellationToken cancel)
    {
        var draft = project.Draft;
        var image = await ImportAsync(source, draft.Name, cancel);
        var port = ImagePort.Choose(image.Ports, project.Manifest.Vars.GetValueOrDefault("PORT"), say);
        var config = image.Config with { Port = port };
        return draft with
        {
            ImageReference = image.Pinned ?? draft.ImageReference,
            Process = draft.Process with { Web = null, Image = config, Archives = image.Archives },
        };
    }

    /// <summary>Replaces the services of a build. The node adds the add-ons that it has already.</summary>
    public async Task<ProcessBuild> AddServicesAsync(
        ProcessBuild build, IEnumerable<PlannedService> planned, CancellationToken cancel)
    {
        var services = new List<StackService>();
        foreach (var service in planned)
        {
            var image = await ImportAsync(service.Image, service.Name, cancel);
            services.Add(service.Draft() with
            {
                Image = RedisRule.WithDataVolume(service.Settings, image.Config),
                Digest = image.Pinned?.Split('@')[^1],
                Archives = image.Archives,
                Mounts = [.. service.Mounts.Select(mount => Pack(mount, cancel))],
            });
        }
        var stack = services is [] ? null : (build.Process.Stack ?? new([])) with { Services = services };
        return build with { Process = build.Process with { Stack = stack } };
    }

    public void Dispose() => _importer?.Dispose();

    public async Task<ImportedImage> ImportAsync(ImageSource source, string service, CancellationToken cancel)
    {
        var image = await (_importer ??= openImporter()).ImportAsync(source, cancel);
        foreach (var (at, archive) in image.Archives.Index())
        {
            var part = image.Archives is [_] ? "" : $", layer {at + 1} of {image.Archives.Length}";
            _files.TryAdd(archive.Sha256, ($"the image of {service}{part}", image.Files[at]));
        }
        return image;
    }

    ServiceMount Pack(PlannedMount planned, CancellationToken cancel)
    {
        if (planned.Files is not { } files)
            return planned.Mount;
        try
        {
            var path = folder.PathOf($"bind-{_files.Count}.tar.gz");
            var archive = TarPacker.Pack(files.Source, files.Entries, path, cancel);
            _files.TryAdd(archive.Sha256, (planned.Origin!, path));
            // The name depends on nothing else in the stack, because a changed service restarts.
            return planned.Mount with { Archive = archive with { Path = $"files-{archive.Sha256[..12]}.tar.gz" } };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Failed, "NoFile", $"cannot pack {planned.Origin}: {e.Message}",
                $"check the permissions of its files, and the free space in {Path.GetTempPath()} (TMPDIR)");
        }
    }
}
