using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The file or folder that a bind ships. Links within it are shipped as links, never followed.</summary>
/// <param name="Entries">With their paths in the archive.</param>
sealed record BoundFiles(SourceFolder Source, IReadOnlyList<TreeEntry> Entries)
{
    public long Bytes => Entries.Sum(static entry => entry.Length);

    public int Count => Entries.Count(static entry => !entry.IsFolder);

    /// <param name="path">Exists, and has no links.</param>
    public static BoundFiles List(string path, Func<TreeEntry, bool> omits)
    {
        var source = new SourceFolder(path);
        if (!Directory.Exists(path))
            return new(source, TarPacker.WithinLimits([new(ServiceMount.Content, new FileInfo(path))]));
        var below = TarPacker.WithinLimits(source.Walk(omits))
            .Select(static entry => entry with { Path = $"{ServiceMount.Content}/{entry.Path}" });
        return new(source, [.. below.Prepend(new(ServiceMount.Content, new DirectoryInfo(path))).Select(WithMode)]);
    }

    /// <summary>The name of the first file that has one of these names or extensions; null if there is none.</summary>
    public string? Find(params string[] kinds) => Entries.Where(static entry => entry.Length > 0)
        .Select(static entry => entry.Info.Name)
        .FirstOrDefault(name => kinds.Contains(name) || kinds.Contains(Path.GetExtension(name)));

    /// <summary>Keeps <c>chmod 777</c>, for a server that switches its user. Other modes vary with the umask.</summary>
    static TreeEntry WithMode(TreeEntry entry)
        => entry with { IsShared = entry.IsFolder && entry.Info.UnixFileMode.HasFlag(UnixFileMode.OtherWrite) };
}
