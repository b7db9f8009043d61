using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>The one rule for what a site publishes. It leaves out keys, code for a server, and the files that the
/// project ignores, unless a build has written them. A line <c>!PATH</c> in .quilignore overrules it.</summary>
sealed partial class SiteFilter
{
    const int NamedMax = 8, KeyBytesMax = 32 << 10;

    static readonly IgnoreRules Private = new(
    [
        "*.env", "*.key", "*.pem", "*.p12", "*.pfx", "*.ppk", "*.jks", "id_rsa", "id_dsa", "id_ecdsa", "id_ed25519",
        "*.php", "*.phtml", "*.asp", "*.aspx", "*.jsp", "*.cgi", "*.php.dist", "*.php.old", "*.bak", "*.dump",
        "*.sql.gz", "error_log", "secrets.json", "secrets.y*ml", "credentials.json",
    ]);

    /// <summary>What a project's own folder has beside its pages.</summary>
    static readonly IgnoreRules Tooling = new(
    [
        "/dockerfile*", "/containerfile", "/compose.y*ml", "/docker-compose*", "/procfile", "/package.json",
        "/package-lock.json",
    ]);

    readonly AppProject _project;
    readonly IgnoreRules _own;

    /// <summary>Each is null if it does not apply.</summary>
    readonly Func<string, bool>? _isListed, _isIgnoredByGit;

    public SiteFilter(AppProject project)
    {
        (_project, _own) = (project, IgnoreRules.In(project.Source, IgnoreRules.FileName));
        var git = project.IsCommit ? null : new GitIgnore(project.Source);
        _isListed = UnlessOutput(path => _own.Covers(path, isFolder: false));
        _isIgnoredByGit = git is null ? null : UnlessOutput(path => git.Covers(path, isFolder: false));
    }

    string Site => _project.Manifest.Site!.Folder!;

    bool IsOwnFolder => Site is "" or ".";

    string IndexPage => IsOwnFolder ? SiteOutput.Index : $"{Site}/{SiteOutput.Index}";

    [GeneratedRegex("""\b(src|href)\s*=\s*["']?(?<url>[^"'\s>?#:]+)(?![^"'\s>?#])""", RegexOptions.IgnoreCase)]
    private static partial Regex LocalLink();

    /// <summary>Removes from an app's files those of its site that are not served, and names them.</summary>
    /// <exception cref="CliException">The site would not work without a file that Git ignores.</exception>
    public void Apply(List<(string Path, FileInfo File)> files, Action<string> say)
    {
        var site = files.FindAll(one => ProjectFiles.IsWithin(one.Path, Site) && one.Path != _project.Manifest.Main
            && _own.Decide(one.Path, isFolder: false) != false);
        var unbuilt = site.Where(one => !_project.HasBuilt(one.Path, one.File)).Select(one => one.Path).ToList();
        var listed = unbuilt.FindAll(path => _isListed?.Invoke(path) == true);
        var ignored = unbuilt.Except(listed).Where(path => _isIgnoredByGit?.Invoke(path) == true && !IsInKept(path))
            .ToList();
        var secret = site.Where(one => IsPrivate(one.Path, one.File)).Select(one => one.Path).Except(listed).ToList();
        HashSet<string> omitted = [.. listed, .. ignored, .. secret];
        files.RemoveAll(one => omitted.Contains(one.Path));
        if (ignored is [_, ..] && ignored.Intersect(NeededBy(files)).FirstOrDefault() is { } needed)
        {
            throw new CliException(ExitCode.Usage, "Settings",
                $"the site needs {needed}, but {GitIgnore.FileName} lists it, and no build has written it",
                $"to publish it, add the line !{needed} to {IgnoreRules.FileName}");
        }
        if (secret.Union(ignored).ToList() is [var first, ..] all)
        {
            var more = all.Count > NamedMax ? $" and {all.Count - NamedMax} more" : "";
            say($"not served: {string.Join(", ", all.Take(NamedMax))}{more}; "
                + $"to publish one, add a line such as !{first} to {IgnoreRules.FileName}");
        }
    }

    /// <summary>A page, a script or a style may show a key as an example.</summary>
    static bool HasPrivateKey(string path, FileInfo file) => file.Length is > 0 and <= KeyBytesMax
        && Path.GetExtension(path) is not (".html" or ".htm" or ".md" or ".js" or ".mjs" or ".map" or ".css" or ".xml")
        && File.ReadAllBytes(file.FullName).AsSpan().IndexOf("PRIVATE KEY-----"u8) >= 0;

    /// <summary>If the rules ignore the first page of a site in a subfolder, that whole folder is a build's output.
    /// </summary>
    Func<string, bool>? UnlessOutput(Func<string, bool> covers) => !IsOwnFolder && covers(IndexPage) ? null : covers;

    bool IsInKept(string path) => path.LastIndexOf('/') is > 0 and var slash
        && (_own.Decide(path[..slash], isFolder: true) == false || IsInKept(path[..slash]));

    /// <summary>An app's code may import the project's own files.</summary>
    bool IsPrivate(string path, FileInfo file) => path.ToLowerInvariant() is var lower
        && (Private.Omits(lower, isFolder: false) || HasPrivateKey(lower, file)
            || (_project.Manifest.Main is null && Tooling.Omits(lower, isFolder: false)));

    /// <summary>The first page, and the files that any page refers to.</summary>
    IEnumerable<string> NeededBy(List<(string Path, FileInfo File)> files)
    {
        var root = new SourceFolder(_project.Folder);
        return (from page in files
                where Path.GetExtension(page.Path) == ".html" && page.File.Length > 0
                from link in LocalLink().Matches(File.ReadAllText(page.File.FullName))
                let url = Uri.UnescapeDataString(link.Groups["url"].Value)
                where !url.Contains('\0')
                let path = url[0] == '/' ? $"./{Site}{url}" : $"./{page.Path}/../{url}"
                select root.Relative(root.Folder(path).Root)).Append(IndexPage);
    }
}
