using System.Text;
using System.Text.Json;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Selects and prepares the files of one version from its archive.</summary>
sealed class AppPackage(AppArchive archive, IGuestRunner runner)
{
    const int CodeFilesMax = 1_000;

    public List<AppContent> Contents { get; } = [];

    /// <summary>The code files by SHA-256.</summary>
    public Dictionary<string, byte[]> Code { get; } = [];

    /// <summary>Returns the manifest with the lists of its files.</summary>
    public async Task<AppManifest> BuildAsync(AppManifest manifest, CancellationToken cancel) => manifest with
    {
        Code = manifest is { IsWasm: true, Main: { } main } ? await AddCodeAsync(manifest, main, cancel) : [],
        Site = manifest.Site is { Folder: { } folder } site
            ? site with { Index = AddSite(folder, site.Fallback, cancel) } : manifest.Site,
        Function = manifest.Function is { } function && archive.Bytes is { } zip
            ? function with { Archive = Add("function.zip", zip) } : manifest.Function,
    };

    /// <summary>Files such as .env and .git/config must not be published by accident.</summary>
    static bool IsHidden(string path) => path.Split('/').Any(name => name is ['.', ..] and not ".well-known");

    static bool IsTypeScript(string path) => path.EndsWith(".ts", StringComparison.Ordinal);

    async Task<List<AppFile>> AddCodeAsync(AppManifest manifest, string main, CancellationToken cancel)
    {
        if (archive.Link is { } link)
            throw new Refusal(IGuestRunner.InvalidCode, link.Message);
        if (!archive.Has(main))
            throw Missing("main", main, "");
        var paths = manifest.IsJavaScript ? ModulePaths(main, manifest.Site?.Folder) : [main];
        var bytes = paths.Sum(archive.SizeOf);
        if (paths.Count > CodeFilesMax || bytes > AppLimits.CodeBytesMax)
        {
            throw new Refusal(Refusal.OverLimit, $"the code has {bytes} bytes in {paths.Count} files; the limits are "
                + $"{AppLimits.CodeBytesMax >> 20} MiB and {CodeFilesMax} files; bundle it, or move data to a bucket");
        }
        if (!manifest.IsJavaScript)
            return [AddCode(main, archive.Read(main))];

        var sources = paths.ConvertAll(path => (Path: path, Text: ReadText(path)));
        // The sources of a bundle are not run, so they are neither translated nor checked.
        if (!IsTypeScript(main) && !sources.Exists(one => ImportsTypeScript(one.Path, one.Text)))
            sources.RemoveAll(source => IsTypeScript(source.Path));
        var files = new List<AppFile>();
        foreach (var (path, text) in sources)
        {
            var script = IsTypeScript(path) ? await runner.StripTypesAsync(path, text, cancel) : text;
            files.Add(AddCode(path, Encoding.UTF8.GetBytes(script)));
        }
        return files;

        static bool ImportsTypeScript(string path, string text) => Path.GetExtension(path) is not (".ts" or ".json")
            && (text.Contains(".ts'", StringComparison.Ordinal) || text.Contains(".ts\"", StringComparison.Ordinal));
    }

    List<string> ModulePaths(string main, string? siteFolder)
    {
        // A bundler may write to a hidden folder, such as .output.
        var home = main[..(main.LastIndexOf('/') + 1)];
        return [.. archive.Paths.Where(path => path == main || IsModule(path))];

        bool IsModule(string path) => AppArchive.IsCode(path) && !path.Split('/').Contains("node_modules")
            && !IsHidden(path.StartsWith(home, StringComparison.Ordinal) ? path[home.Length..] : path)
            && (siteFolder is null || !path.StartsWith(AppPaths.PrefixOf(siteFolder), StringComparison.Ordinal));
    }

    string ReadText(string path) => TextFile.Read(archive.Read(path));

    AppFile AddSite(string folder, string? fallback, CancellationToken cancel)
    {
        var (prefix, index) = (AppPaths.PrefixOf(folder), new List<AppFile>());
        foreach (var path in archive.Paths.Where(path => path.StartsWith(prefix, StringComparison.Ordinal)
            && path != AppArchive.ConfPath && !IsHidden(path[prefix.Length..])))
        {
            cancel.ThrowIfCancellationRequested();
            var content = archive.Inspect(path);
            Contents.Add(content);
            index.Add(content.File with { Path = path[prefix.Length..] });
        }
        if (index.Count == 0)
            throw new Refusal(Refusal.Invalid, $"site.folder is '{folder}', but that folder is missing or empty");
        if (fallback is not null && !index.Exists(file => file.Path == fallback))
            throw Missing("site.fallback", fallback, prefix);
        return Add("site.json", JsonSerializer.SerializeToUtf8Bytes([.. index], AppJson.Default.AppFileArray));
    }

    AppFile AddCode(string path, byte[] content)
    {
        var file = Add(path, content);
        Code[file.Sha256] = content;
        return file;
    }

    AppFile Add(string path, byte[] content)
    {
        Contents.Add(AppContent.Of(path, content));
        return Contents[^1].File;
    }

    Refusal Missing(string key, string path, string prefix)
    {
        var similar = archive.Paths.FirstOrDefault(one => one != prefix + path
            && Path.GetFileName(one).Equals(Path.GetFileName(path), StringComparison.OrdinalIgnoreCase));
        return new(Refusal.Invalid, $"{key} is '{path}', but the app has no file {prefix}{path}"
            + (similar is null ? "" : $"; it has {similar}"));
    }
}
