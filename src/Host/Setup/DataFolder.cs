using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Indexes;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Setup;

/// <summary>The owner-only folder that holds a node's journal and blobs.</summary>
static class DataFolder
{
    public const string JournalFile = "journal.db";

    public static string BlobsOf(string data) => Path.Combine(data, "blobs");

    public static string CertificatesOf(string data) => Path.Combine(data, "certificates");

    /// <exception cref="IOException">The folder is locked by another process or cannot be read.</exception>
    public static BlobFolder OpenBlobs(string data) => new(BlobsOf(data), new BlobDisk());

    /// <param name="key">Null if the node's data is not encrypted.</param>
    internal static IndexStore OpenIndexes(string data, StorageKey? key) => new(
        new ScratchFile(data) { Cipher = key is null ? null : FileCipher.Ephemeral() },
        new IndexFolder(Path.Combine(data, "index", "objects"), key));

    /// <summary>Creates the folder or restricts it to its owner. Call it before writing anything there.</summary>
    public static void Make(string data)
    {
        OwnerOnly.MakeFolder(data);
        OwnerOnly.TryClose(data);
    }

    /// <summary>Restricts the folder and its contents to the owner, since contents may be copied or mounted
    /// elsewhere.</summary>
    /// <returns>False if other users still have access to any of it.</returns>
    public static bool TryRestrict(string data)
        => OwnerOnly.TryClose(data) & TryRestrictJournal(Path.Combine(data, JournalFile))
            & TryRestrictJournal(Path.Combine(data, KeySlotFile.Name)) & OwnerOnly.TryCloseFolders(BlobsOf(data));

    /// <summary>Restricts a SQLite file and its companion files to the owner.</summary>
    public static bool TryRestrictJournal(string file)
        => Directory.GetFiles(Path.GetDirectoryName(Path.GetFullPath(file))!, Path.GetFileName(file) + "*")
            .Aggregate(true, (closed, path) => OwnerOnly.TryClose(path) & closed);
}
