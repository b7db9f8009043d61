using System.Text;
using QuilActors.Crypto.Linux;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Sandbox;
using QuilActors.Sandbox.Volumes;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Apps;

/// <summary>Leaves no plain copy of a volume on a stopped node. Extents whose objects were read lately are dropped. All
/// other content is encrypted, into one file in the copy's folder. While that file exists, it counts and the others do
/// not.</summary>
/// <param name="spareBytes">The disk space that a second copy may take for a moment.</param>
sealed class EncryptedVolumes(StorageKey key, Func<long> spareBytes, Action<string> warn)
{
    const string FileName = "encrypted";
    const int ChunkBytes = 256 << 10;

    /// <summary>Is told of copies that stay plain on purpose.</summary>
    public Action<string>? OnNotice { get; init; }

    public DiskFaults? DiskFaults { get; init; }

    public static bool IsEncrypted(string folder) => File.Exists(Path.Join(folder, FileName));

    public static void WarnOfPlain(string volumes, Action<string> warn)
    {
        var folders = Directory.Exists(volumes) ? Directory.GetDirectories(volumes) : [];
        foreach (var folder in folders.Where(static one => Directory.EnumerateDirectories(one).Any()))
        {
            warn($"{folder} stays in plain text, as the stop took too long to encrypt it; "
                + "delete it if `quil fs check` finds no damage");
        }
    }

    /// <summary>It deletes the copies whose snapshots share no objects.</summary>
    /// <param name="isStarting">The node is about to use what a crash has left, so that stays as it is.</param>
    public void EncryptAll(string volumes, bool isStarting = false)
    {
        foreach (var folder in Directory.Exists(volumes) ? Directory.GetDirectories(volumes) : [])
        {
            try
            {
                // An interrupted attempt may have left a part of the result.
                File.Delete(Path.Join(folder, $"{FileName}.new"));
                var isProtected = new SetAsideContent(folder).IsProtected;
                // The operator needs a rescued archive in plain text.
                var staysPlain = LastCopies.IsMarked(folder) && !IsEncrypted(folder)
                    && (!isProtected || File.Exists(Path.Join(folder, LocalCopy.RescuedArchive)));
                if (staysPlain && !isStarting)
                    OnNotice?.Invoke($"{folder} stays in plain text, since its history is unreadable");
                if (!staysPlain && !(isStarting && isProtected))
                    Encrypt(folder);
            }
            catch (Exception fault) when (FileTree.IsFileError(fault))
            {
                warn($"{folder} stays in plain text, as it cannot be encrypted: {fault.Message}; "
                    + "delete it if `quil fs check` finds no damage");
            }
        }
        if (Directory.Exists(volumes) && Directory.GetDirectories(volumes) is [])
            FileTree.Delete(volumes);
    }

    /// <summary>Puts the files back. If they are damaged, the copy is left empty, and is restored.</summary>
    public void Decrypt(string folder)
    {
        if (new FileInfo(Path.Join(folder, FileName)) is not { Exists: true } stored)
            return;
        DeletePlain(folder);
        if (stored.Length > spareBytes())
            throw DatabaseException.DiskFull().FollowedBy($"; decrypting {stored} needs {stored.Length >> 20} MiB");
        if (TryLoad(folder))
        {
            new SetAsideContent(folder).Protect();
        }
        else
        {
            DiskFaults?.Note("the encrypted copy of a volume");
            DeletePlain(folder);
        }
        stored.Delete();
    }

    static byte[] ContextOf(string folder, long index) => Encoding.UTF8.GetBytes(
        FormattableString.Invariant($"qa/volume-copy/v1/{Path.GetFileName(folder)}/{index}"));

    static void DeletePlain(string folder)
    {
        foreach (var file in Directory.GetFiles(folder).Where(static one => Path.GetFileName(one) != FileName))
            File.Delete(file);
        foreach (var content in Directory.GetDirectories(folder))
            FileTree.Delete(content);
    }

    /// <summary>Each has the name of a file, an offset and bytes. Holes are left out.</summary>
    static IEnumerable<byte[]> RecordsOf(string folder, string[] files)
    {
        var buffer = new byte[ChunkBytes];
        foreach (var path in files)
        {
            using var file = File.OpenHandle(path);
            for (var offset = 0L; RawFiles.NextData(file, offset) is { } data;)
            {
                var length = RandomAccess.Read(file, buffer, data);
                offset = length > 0 ? data + length : throw new EndOfStreamException();
                yield return Fields.Join(writer =>
                {
                    writer.Text(Path.GetRelativePath(folder, path));
                    writer.I64(data);
                    writer.Bytes(buffer.AsSpan(0, length));
                });
            }
        }
    }

    static void Write(string folder, byte[] record)
    {
        var reader = new CanonicalReader(record);
        var (path, offset) = (Path.Join(folder, reader.Text(ChunkBytes)), reader.I64());
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
        RandomAccess.Write(file, reader.Bytes(ChunkBytes), offset);
    }

    void Encrypt(string folder)
    {
        var path = Path.Join(folder, FileName);
        if (!File.Exists(path) && new SetAsideContent(folder).IsProtected)
        {
            if (!LastCopies.IsMarked(folder))
                new LocalCopy(folder, isLogged: false).DropCache(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds());
            var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories);
            if (files.Sum(static one => Inodes.Allocation(one).Bytes) > spareBytes())
                throw new IOException("the disk is full");
            AtomicFile.Replace(path, stream => Store(stream, folder, files), isSecret: true);
        }
        if (File.Exists(path))
            DeletePlain(folder);
        else
            FileTree.Delete(folder);
    }

    /// <summary>Writes each encrypted record after its length. An empty one marks the end.</summary>
    void Store(Stream stream, string folder, string[] files)
    {
        using var writer = new BinaryWriter(stream, Encoding.UTF8, leaveOpen: true);
        foreach (var (index, record) in RecordsOf(folder, files).Append([]).Index())
        {
            var encrypted = key.Encrypt(record, ContextOf(folder, index));
            writer.Write(encrypted.Length);
            writer.Write(encrypted);
        }
    }

    bool TryLoad(string folder)
    {
        using var stored = File.OpenRead(Path.Join(folder, FileName));
        using var reader = new BinaryReader(stored);
        for (var index = 0L; stored.Length - stored.Position > sizeof(int); index++)
        {
            if (reader.ReadInt32() is not (> 0 and < 2 * ChunkBytes and var size)
                || key.Decrypt(reader.ReadBytes(size), ContextOf(folder, index)) is not { } record)
                return false;
            if (record is [])
            {
                // The checkpoint vouches for the content.
                RawFiles.SyncFileSystem(stored.SafeFileHandle);
                return true;
            }
            Write(folder, record);
        }
        return false;
    }
}
