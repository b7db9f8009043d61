using System.Text;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>Encrypts the working copies of databases that no app is using. Deleting one could lose the data, since its
/// log may have damage that nobody has found yet. While an encrypted copy exists, it counts and its folder does not.
/// </summary>
/// <param name="root">Has a file for each copy, with the name of that copy's folder.</param>
/// <param name="spareBytes">The disk space that a second copy may take for a moment.</param>
sealed class EncryptedCopies(string root, StorageKey key, Func<long> spareBytes, Action<string> warn)
{
    public const string FolderName = "encrypted";

    const int ChunkBytes = 64 << 10;

    public DiskFaults? DiskFaults { get; init; }

    public IEnumerable<string> Files => Directory.Exists(root) ? Directory.GetFiles(root) : [];

    /// <returns>Zero if the folder has no encrypted copy.</returns>
    public long SizeOf(string folder) => new FileInfo(PathOf(folder)) is { Exists: true } stored ? stored.Length : 0;

    public void EncryptAll(string databases)
    {
        foreach (var folder in Directory.Exists(databases) ? Directory.GetDirectories(databases) : [])
            Encrypt(folder);
    }

    /// <summary>Replaces the folder, unless its log is known to be damaged: the operator then needs the plain file.
    /// </summary>
    public void Encrypt(string folder)
    {
        if (LastCopies.IsMarked(folder) || !Directory.Exists(folder))
            return;
        try
        {
            if (!File.Exists(PathOf(folder)))
                Store(folder);
            FileTree.Delete(folder);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            warn($"{folder} stays in plain text, as it cannot be encrypted: {fault.Message}; "
                + "delete it if `quil fs check` finds no damage");
        }
    }

    /// <summary>Puts the copy back, if there is one. One that is damaged or does not fit gives way to a restore.
    /// </summary>
    public void Decrypt(string folder)
    {
        if (new FileInfo(PathOf(folder)) is not { Exists: true } stored)
            return;
        DatabaseFiles.Empty(folder);
        var fits = stored.Length <= spareBytes();
        if (!fits && LastCopies.IsMarked(folder))
            throw DatabaseException.DiskFull();
        if (fits && !TryLoad(folder))
        {
            DiskFaults?.Note("the encrypted copy of a database");
            DatabaseFiles.Empty(folder);
        }
        stored.Delete();
    }

    static byte[] ContextOf(string folder, string name, long length, long offset) => Encoding.UTF8.GetBytes(
        FormattableString.Invariant($"qa/database-copy/v1/{Path.GetFileName(folder)}/{name}/{length}/{offset}"));

    /// <summary>A link or any other special file counts as empty.</summary>
    static long LengthOf(string folder, string name)
        => SharedFile.StampOf(Path.Combine(folder, name)) is { IsRegular: true } stamp ? stamp.Bytes : 0;

    string PathOf(string folder) => Path.Combine(root, Path.GetFileName(folder));

    void Store(string folder)
    {
        DatabaseFiles.Unlock(folder);
        if (LengthOf(folder, DatabaseFile.Name) == 0)
            return;
        if (DatabaseFile.WithJournals.Sum(name => LengthOf(folder, name)) > spareBytes())
            throw new IOException("the disk is full");
        Directory.CreateDirectory(root);
        AtomicFile.Replace(PathOf(folder), stream =>
        {
            using var writer = new BinaryWriter(stream, Encoding.UTF8, leaveOpen: true);
            foreach (var name in DatabaseFile.WithJournals)
                Write(writer, folder, name);
        }, isSecret: true);
    }

    /// <summary>Writes the file's length, and then each encrypted chunk after its own length.</summary>
    void Write(BinaryWriter writer, string folder, string name)
    {
        var (length, buffer) = (LengthOf(folder, name), new byte[ChunkBytes]);
        writer.Write(length);
        if (length == 0)
            return;
        using var file = new SharedFile(Path.Combine(folder, name));
        for (var offset = 0L; offset < length; offset += ChunkBytes)
        {
            var chunk = buffer.AsSpan(0, RandomAccess.Read(file.Handle, buffer, offset));
            var record = key.Encrypt(chunk, ContextOf(folder, name, length, offset));
            writer.Write(record.Length);
            writer.Write(record);
        }
    }

    bool TryLoad(string folder)
    {
        try
        {
            using var reader = new BinaryReader(File.OpenRead(PathOf(folder)));
            return DatabaseFile.WithJournals.All(name => TryRead(reader, folder, name));
        }
        catch (IOException) when (!LastCopies.IsMarked(folder))
        {
            return false;
        }
    }

    bool TryRead(BinaryReader reader, string folder, string name)
    {
        var length = reader.ReadInt64();
        if (length == 0)
            return true;
        using var file = File.OpenHandle(Path.Combine(folder, name), FileMode.CreateNew, FileAccess.Write);
        for (var offset = 0L; offset < length; offset += ChunkBytes)
        {
            if (reader.ReadInt32() is not (> 0 and < 2 * ChunkBytes and var size)
                || key.Decrypt(reader.ReadBytes(size), ContextOf(folder, name, length, offset)) is not { } chunk)
                return false;
            RandomAccess.Write(file, chunk, offset);
        }
        return true;
    }
}
