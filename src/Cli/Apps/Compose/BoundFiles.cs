using System.Text;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The file or folder that a bind ships. Links within it are shipped as links, never followed.</summary>
/// <param name="Entries">With their paths in the archive.</param>
sealed record BoundFiles(SourceFolder Source, IReadOnlyList<TreeEntry> Entries)
{
    const int ShebangBytesMax = 256;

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

    /// <summary>The name of the first script whose #! line ends in CR; null if there is none.</summary>
    public string? FindScriptWithCrlf() => Entries
        .Where(static entry => entry.Length > 0 && entry.Info.Extension is "" or ".sh" or ".cgi")
        .FirstOrDefault(static entry => FirstLineOf(entry.Info.FullName) is ['#', '!', .., '\r'])?.Info.Name;

    static string FirstLineOf(string file)
    {
        using var reader = new BinaryReader(File.OpenRead(file));
        return Encoding.Latin1.GetString(reader.ReadBytes(ShebangBytesMax)).Split('\n')[0];
    }

    /// <summary>Keeps <c>chmod 777</c>, for a server that switches its user. Other modes vary with the umask. On
    /// Windows nobody can set that mode, so every folder has it.</summary>
    static TreeEntry WithMode(TreeEntry entry) => entry with
    {
        IsShared = entry.IsFolder
            && (OperatingSystem.IsWindows() || entry.Info.UnixFileMode.HasFlag(UnixFileMode.OtherWrite)),
    };
}
