using System.IO.Enumeration;

namespace QuilActors.Cli.Apps;

/// <summary>Reads the files by which a project is recognized. Paths are relative to the folder.</summary>
sealed record SourceFolder(string Root)
{
    public string PathOf(string path) => Path.Combine(Root, path);

    /// <summary>Another folder, whose path may lead upwards.</summary>
    public SourceFolder Folder(string path) => new(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, Root)));

    /// <summary>The way to an absolute path, with forward slashes.</summary>
    public string Relative(string path) => Path.GetRelativePath(Root, path).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>The nearest comes first. The last is the root of the repository, if there is one.</summary>
    public IEnumerable<SourceFolder> Parents()
    {
        var folder = this;
        while (!Path.Exists(folder.PathOf(".git")) && Path.GetDirectoryName(folder.Root) is { } parent)
            yield return folder = new(parent);
    }

    public bool Has(string file) => File.Exists(PathOf(file));

    /// <summary>Decodes UTF-8, or what a byte order mark names. A missing file is empty.</summary>
    public string Read(string file) => Has(file) ? File.ReadAllText(PathOf(file)) : "";

    /// <summary>Writes a file in a top-level folder of a build's copy. It replaces links, which may lead to the
    /// developer's own files.</summary>
    public void Replace(string file, string text)
    {
        var folder = new FileInfo(PathOf(file)).Directory!;
        if (folder.LinkTarget is not null)
            File.Delete(folder.FullName);
        folder.Create();
        File.Delete(PathOf(file));
        File.WriteAllText(PathOf(file), text.ReplaceLineEndings("\n") + '\n');
    }

    /// <summary>The files whose names match in any case, in order. Hidden entries are skipped.</summary>
    /// <param name="depth">How many levels of subfolders to search.</param>
    public List<string> Find(string pattern, int depth = 0)
    {
        var options = new EnumerationOptions
        {
            MatchCasing = MatchCasing.CaseInsensitive,
            RecurseSubdirectories = depth > 0,
            MaxRecursionDepth = depth,
        };
        return [.. Directory.EnumerateFiles(Root, pattern, options)
            .Select(file => Path.GetRelativePath(Root, file).Replace(Path.DirectorySeparatorChar, '/'))
            .Order(StringComparer.Ordinal)];
    }

    /// <summary>Lists files, links and folders in a stable order, each folder before its contents. It follows no link.
    /// </summary>
    /// <param name="omits">An omitted folder is not entered.</param>
    public IEnumerable<TreeEntry> Walk(Func<TreeEntry, bool> omits) => Walk(ListBackwards(""), omits);

    /// <summary>The same for one entry and all that lies in it.</summary>
    public IEnumerable<TreeEntry> Walk(string path, Func<TreeEntry, bool> omits) => Walk([path], omits);

    /// <summary>A link's target in a form that stays valid when the folder moves; null if it lies outside.</summary>
    public string? RelativeTarget(TreeEntry link)
    {
        var parent = Path.GetDirectoryName(link.FullName)!;
        var target = Path.GetFullPath(link.LinkTarget!, parent);
        return Path.GetRelativePath(Root, target).Split(Path.DirectorySeparatorChar)[0] == ".." ? null
            : Path.IsPathRooted(link.LinkTarget) ? Path.GetRelativePath(parent, target) : link.LinkTarget;
    }

    IEnumerable<TreeEntry> Walk(List<string> paths, Func<TreeEntry, bool> omits)
    {
        var (root, pending) = (Path.GetFullPath(Root), new Stack<string>(paths));
        while (pending.TryPop(out var path))
        {
            var entry = new TreeEntry(path, Path.Join(root, path.Replace('/', Path.DirectorySeparatorChar)));
            if (omits(entry))
                continue;
            yield return entry;
            if (entry.IsFolder)
                ListBackwards($"{path}/").ForEach(pending.Push);
        }
    }

    List<string> ListBackwards(string prefix)
    {
        var everything = new EnumerationOptions { AttributesToSkip = 0, IgnoreInaccessible = false };
        List<string> paths = [.. new FileSystemEnumerable<string>(
            PathOf(prefix), (ref entry) => string.Concat(prefix, entry.FileName), everything)];
        paths.Sort(static (one, other) => string.CompareOrdinal(other, one));
        return paths;
    }
}
