using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using QuilActors.Host.Setup;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Backup;

/// <summary>The table of contents of a backup folder.</summary>
/// <param name="Network">The filter of the genesis.</param>
/// <param name="DataFolders">The node or machine folders, such as <c>n2</c> or <c>n1/m1</c>, that get the blocks.
/// </param>
/// <param name="Notes">What was not there to back up.</param>
/// <param name="Losses">What was there but damaged.</param>
sealed partial record BackupManifest(
    string Format, DateTimeOffset Created, string Network, IReadOnlyList<string> DataFolders, long Blocks,
    IReadOnlyList<string> Notes, IReadOnlyList<string> Losses, IReadOnlyList<BackupEntry> Files)
{
    public const string CurrentFormat = "quilactors-backup/1", IncrementalFormat = "quilactors-backup/2";
    public const string FileName = "manifest.json", ChecksumName = "manifest.sha256";
    public const string HomePrefix = "home/", BlocksPrefix = "blocks/";
    public const string DamageHint = "use another copy of this backup, or an earlier one";

    /// <summary>In an incremental backup: a journal without the rows that it inherits from its layers.</summary>
    public const string ChangesName = "journal.changes.db";

    /// <summary>In an incremental backup: the hashes of the deleted blocks that its packs still have.</summary>
    public const string UnusedPath = BlocksPrefix + "unused.list";

    const int BytesMax = 64 << 20;
    const string Folder = @"(?!(?i:keys)(/|\z))[A-Za-z0-9][A-Za-z0-9_-]{0,63}(/m[0-9]{1,2})?";

    /// <summary>The size of the files that it took over from an earlier backup.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long ReusedBytes { get; init; }

    public static string LayerName(int number) => $"journal.{number}.db";

    /// <summary>Null if the backup has no journal of that node or machine.</summary>
    public BackupEntry? JournalOf(string folder) => DataFile(folder, Node.JournalFile) ?? DataFile(folder, ChangesName);

    /// <summary>The nodes whose journal is in the backup.</summary>
    public IReadOnlyList<string> Journals()
        => [.. Files.Where(static file => file.IsJournal).Select(file => file.Node!)];

    /// <summary>A file in the data folder of a node or machine; null if the backup lacks it.</summary>
    public BackupEntry? DataFile(string folder, string name)
        => Files.FirstOrDefault(file => file.Path == $"{HomePrefix}{folder}/data/{name}");

    public static bool IsNodeName(string name) => !name.Contains('/') && IsFolder(name);

    public static bool IsFolder(string path) => SafeFolder().IsMatch(path);

    /// <exception cref="SetupException">It is missing, damaged, of a newer format, or names a bad path.</exception>
    public static BackupManifest Read(string backup)
    {
        var (path, checksum) = (Path.Combine(backup, FileName), Path.Combine(backup, ChecksumName));
        foreach (var file in (string[])[path, checksum])
        {
            if (!BackupFiles.Reading(file, () => FilePresence.Exists(file))
                || new FileInfo(file) is not { LinkTarget: null, Length: > 0 and <= BytesMax })
                throw Damaged($"{file} is missing or damaged, so {backup} is not a complete backup");
        }
        var bytes = BackupFiles.Reading(path, () => File.ReadAllBytes(path));
        if (BackupFiles.Reading(checksum, () => File.ReadAllText(checksum)) != ChecksumOf(bytes))
            throw Damaged($"{path} does not match {ChecksumName}");
        try
        {
            var format = JsonSerializer.Deserialize(bytes, BackupJson.Default.BackupFormat)?.Format;
            if (format is not (CurrentFormat or IncrementalFormat))
            {
                throw new SetupException(
                    $"{backup} has the format '{format}'; this program reads up to '{IncrementalFormat}'",
                    "use the version of quil that created it, or a newer one");
            }
            return JsonSerializer.Deserialize(bytes, BackupJson.Default.BackupManifest)!.Checked(path);
        }
        catch (JsonException e)
        {
            throw Damaged($"{path} is not a manifest: {e.Message}");
        }
    }

    public void Write(string backup)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(this, BackupJson.Default.BackupManifest);
        SecretFile.Write(Path.Combine(backup, FileName), bytes);
        SecretFile.Write(Path.Combine(backup, ChecksumName), Encoding.ASCII.GetBytes(ChecksumOf(bytes)));
    }

    BackupManifest Checked(string path)
    {
        var seen = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var name in Files.Select(static file => file?.Path ?? ""))
        {
            if (!SafePath().IsMatch(name) || !seen.Add(name))
                throw Damaged($"{path} names an invalid or repeated path: '{name}'");
        }
        foreach (var folder in DataFolders)
        {
            if (!IsFolder(folder ?? ""))
                throw Damaged($"{path} names an invalid folder: '{folder}'");
        }
        if (Files.FirstOrDefault(file => file.IsJournal && !seen.Contains(file.SlotsPath)) is { } journal)
            throw Damaged($"{path} lists no key slots for {journal.Path}");
        return seen.Contains(HomePrefix + "genesis.json") ? this : throw Damaged($"{path} lists no genesis");
    }

    static string ChecksumOf(byte[] bytes) => $"{Convert.ToHexStringLower(SHA256.HashData(bytes))}  {FileName}\n";

    static SetupException Damaged(string cause) => new(cause, DamageHint, SetupFault.Damaged);

    [GeneratedRegex($@"\A{Folder}\z")]
    private static partial Regex SafeFolder();

    [GeneratedRegex($@"\A(blocks/[0-9]+\.pack|blocks/unused\.list"
        + $@"|home/{Folder}/data/(journal(\.changes|\.[0-9]+)?|keyslots)\.db"
        + $@"|home/(keys/|{Folder}/)?[a-z][a-z-]*\.(json|key|pem|conf|check|password))\z")]
    private static partial Regex SafePath();
}

/// <param name="Path">Relative to the backup, with forward slashes.</param>
sealed record BackupEntry(string Path, long Bytes, string Sha256)
{
    internal bool IsBlocks => Path.StartsWith(BackupManifest.BlocksPrefix, StringComparison.Ordinal);

    internal bool IsKey => Path.EndsWith(".key", StringComparison.Ordinal);

    internal bool IsPack => Path.EndsWith(".pack", StringComparison.Ordinal);

    internal string Folder => Path[..Path.LastIndexOf('/')];

    internal string Name => Path[(Path.LastIndexOf('/') + 1)..];

    internal bool IsJournal => Name is Host.Node.JournalFile or BackupManifest.ChangesName;

    /// <summary>A journal or one of its layers.</summary>
    internal bool HasRows => Name.Split('.') is ["journal", .., "db"];

    /// <summary>For a journal: the path of its key slots.</summary>
    internal string SlotsPath => $"{Folder}/{KeySlotFile.Name}";

    /// <summary>The node that the file belongs to; null for what all nodes share.</summary>
    internal string? Node => Path.Split('/') is [_, var name and not "keys", _, ..] ? name : null;
}

sealed record BackupFormat(string Format);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackupManifest))]
[JsonSerializable(typeof(BackupFormat))]
sealed partial class BackupJson : JsonSerializerContext;
