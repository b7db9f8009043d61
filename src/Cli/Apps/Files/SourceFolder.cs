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
    public IEnumerable<TreeEntry> Walk(Func<TreeEntry, bool> omits) => Walk("", omits);

    /// <summary>A link's target in a form that stays valid when the folder moves; null if it lies outside.</summary>
    public string? RelativeTarget(TreeEntry link)
    {
        var parent = Path.GetDirectoryName(link.Info.FullName)!;
        var target = Path.GetFullPath(link.LinkTarget!, parent);
        return Path.GetRelativePath(Root, target).Split(Path.DirectorySeparatorChar)[0] == ".." ? null
            : Path.IsPathRooted(link.LinkTarget) ? Path.GetRelativePath(parent, target) : link.LinkTarget;
    }

    IEnumerable<TreeEntry> Walk(string prefix, Func<TreeEntry, bool> omits)
        => new DirectoryInfo(PathOf(prefix)).GetFileSystemInfos().OrderBy(info => info.Name, StringComparer.Ordinal)
            .Select(info => new TreeEntry(prefix + info.Name, info)).Where(entry => !omits(entry))
            .SelectMany(entry => entry.IsFolder ? Walk($"{entry.Path}/", omits).Prepend(entry) : [entry]);
}

/// <param name="Path">Relative, with forward slashes.</param>
sealed record TreeEntry(string Path, FileSystemInfo Info)
{
    public string? LinkTarget { get; } = Info.LinkTarget;

    /// <summary>Whether it is a folder that is packed as writable by every user.</summary>
    public bool IsShared { get; init; }

    public bool IsFolder => Info is DirectoryInfo && LinkTarget is null;

    /// <summary>Also 0 for named pipes and sockets, which must not be opened.</summary>
    public long Length => Info is FileInfo file && LinkTarget is null ? file.Length : 0;
}
