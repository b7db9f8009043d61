using System.IO.Compression;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Packs an app's settings, code and site into a zip file. Equal contents give equal bytes.</summary>
static class AppPacker
{
    static readonly DateTimeOffset EntryTime = new(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <returns>A temporary file that is deleted when it is closed.</returns>
    public static async Task<Stream> PackAsync(AppProject project, Action<string> warn, CancellationToken cancel)
    {
        FileStream? file = null;
        try
        {
            var files = Select(project, warn);
            file = new FileStream(Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, FileShare.None,
                bufferSize: 1 << 16, FileOptions.DeleteOnClose);
            await WriteAsync(file, project.Conf, files, cancel);
            file.Position = 0;
            (var zip, file) = (file, null);
            return zip;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw CannotPack(project, e);
        }
        finally
        {
            if (file is not null)
                await file.DisposeAsync();
        }
    }

    /// <summary>When each file of the app was last written.</summary>
    public static Dictionary<string, DateTime> TimesOf(AppProject project)
    {
        try
        {
            return List(project).ToDictionary(static one => one.Path, static one => one.File.LastWriteTimeUtc);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw CannotPack(project, e);
        }
    }

    static CliException CannotPack(AppProject project, Exception cause)
        => new(ExitCode.Failed, "NoFile", $"cannot pack {project.Folder}: {cause.Message}",
            $"check the permissions of its files, and the free space in {Path.GetTempPath()}");

    static List<(string Path, FileInfo File)> List(AppProject project, Action<string>? onSkippedLink = null) =>
    [
        .. new ProjectFiles(project.Folder, project.Manifest, onSkippedLink)
            .List(folder => MayNeedFolder(project.Manifest, folder))
            .Where(one => NeedsFile(project.Manifest, one.Path)),
    ];

    static List<(string Path, FileInfo File)> Select(AppProject project, Action<string> warn)
    {
        var manifest = project.Manifest;
        var files = List(project, link => warn($"quil: skipped the link {link}, whose target is not part of the app"));
        if (manifest.Site?.Folder is not null)
            new SiteFilter(project).Apply(files, warn);
        if (manifest.Main is { } main && !files.Exists(file => file.Path == main))
            throw Missing($"main = {main}, but {project.Folder} has no such file to upload");
        if (manifest.Site?.Folder is { } site && !files.Exists(file => ProjectFiles.IsWithin(file.Path, site)))
            throw Missing($"site.folder = {site}, but {project.Folder} has no files to upload there");
        var bytes = files.Sum(static file => file.File.Length);
        return bytes <= AppUpload.BytesMax ? files : throw new CliException(ExitCode.Usage, "TooLarge",
            $"the app has {Units.Bytes(bytes)}, but the limit is {Units.Bytes(AppUpload.BytesMax)}",
            "serve large files from a bucket, with site.bucket");
    }

    static bool MayNeedFolder(AppManifest manifest, string path)
        => manifest.IsJavaScript || ProjectFiles.IsWithin(manifest.Main, path)
            || ProjectFiles.IsWithin(manifest.Site?.Folder, path) || ProjectFiles.IsWithin(path, manifest.Site?.Folder);

    static bool NeedsFile(AppManifest manifest, string path) => path != AppConf.FileName && (path == manifest.Main
        || ProjectFiles.IsWithin(path, manifest.Site?.Folder) || manifest.IsJavaScript && AppUpload.IsCode(path));

    static CliException Missing(string message)
        => new(ExitCode.Usage, "NoFile", message, "correct the path in app.conf, or create it with a `build` command");

    static async Task WriteAsync(
        Stream target, byte[] conf, List<(string Path, FileInfo File)> files, CancellationToken cancel)
    {
        await using var zip = await ZipArchive.CreateAsync(target, ZipArchiveMode.Create, true, null, cancel);
        await AddAsync(zip, AppConf.FileName, new MemoryStream(conf), cancel);
        foreach (var (path, file) in files)
        {
            // Named pipes and sockets have no length either, and opening one would block or fail.
            await using var content = file.Length == 0 ? Stream.Null : file.OpenRead();
            await AddAsync(zip, path, content, cancel);
        }
    }

    static async Task AddAsync(ZipArchive zip, string path, Stream content, CancellationToken cancel)
    {
        var entry = zip.CreateEntry(path, CompressionLevel.Fastest);
        entry.LastWriteTime = EntryTime;
        await using var packed = await entry.OpenAsync(cancel);
        await content.CopyToAsync(packed, cancel);
    }
}
