using System.Formats.Tar;
using System.IO.Compression;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Finds the pages that a build has written.</summary>
static partial class SiteOutput
{
    public const string Index = "index.html";

    static readonly string[] Usual = ["dist", "build", "out", ".output/public", "_site", "site", "public", "www"];
    static readonly string[] HiddenOutputs = [".output", ".vitepress", ".vuepress"];

    [GeneratedRegex("""<script[^>]*\ssrc="/(?<base>[\w.-]+)/(?<file>[\w./-]+)" *""")]
    private static partial Regex Script();

    /// <param name="source">The project before its build.</param>
    /// <returns>A path within the built copy; null if it has no page.</returns>
    public static string? Find(SourceFolder source, SourceFolder built, ProjectKind kind)
    {
        var pages = built.Walk(static one => one.IsFolder && (one.Info.Name is NodeToolchain.Modules
                || (one.Info.Name[0] == '.' && !HiddenOutputs.Contains(one.Info.Name))))
            .Where(one => one.Info.Name == Index || one.Info.Name == kind.Fallback)
            .Select(static one => one.Path).ToList();
        var usual = pages.FindAll(page => Array.Exists(Usual, one => ProjectFiles.IsWithin(page, one)));
        // A laptop's folder may have the output of an earlier build.
        var found = pages.Where(page => !source.Has(page)).Union(usual)
            .OrderBy(page => source.Has(page) && page.StartsWith("public/", StringComparison.Ordinal))
            .ThenBy(page => !usual.Contains(page)).ThenBy(static page => page.Count('/')).FirstOrDefault();
        // Without a framework, a build may only compile the styles and scripts of the project's own page.
        return found is not null ? Path.GetDirectoryName(found)!.Replace('\\', '/') is [_, ..] folder ? folder : "."
            : kind.Fallback is null && built.Has(Index) ? "." : null;
    }

    /// <summary>The path below which the page expects its scripts, as on GitHub Pages; null for the root.</summary>
    public static string? BaseOf(SourceFolder site) => Script().Matches(site.Read(Index))
        .Select(static one => (Base: one.Groups["base"].Value, File: one.Groups["file"].Value))
        .FirstOrDefault(one => !site.Has($"{one.Base}/{one.File}") && site.Has(one.File)).Base;

    /// <summary>Unpacks the files of the app's folder from an image, and none of its links.</summary>
    public static void Unpack(ImportedImage image, SourceFolder target)
    {
        var prefix = $"{ProcessSpec.AppPath[1..]}/";
        foreach (var archive in image.Files)
        {
            using var gzip = new GZipStream(File.OpenRead(archive), CompressionMode.Decompress);
            using var tar = new TarReader(gzip);
            while (tar.GetNextEntry() is { } entry)
            {
                if (PathOf(entry.Name) is not { } path)
                    continue;
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile)
                    entry.ExtractToFile(path, overwrite: true);
                else if (entry.EntryType == TarEntryType.HardLink && PathOf(entry.LinkName) is { } first)
                    File.Copy(first, path, overwrite: true);
            }
        }

        string? PathOf(string name) => AppPaths.Normalize(name) is { } path
            && path.StartsWith(prefix, StringComparison.Ordinal) ? target.PathOf(path[prefix.Length..]) : null;
    }
}
