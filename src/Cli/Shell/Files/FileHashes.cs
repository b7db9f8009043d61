using System.Buffers;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using QuilActors.Crypto.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Shell;

/// <summary>The SHA-256 hashes of one folder's files. As with Git's index, a file is read again only if its
/// <see cref="FileStatus"/> differs, which it also does after an edit that keeps the size and the modification time.
/// Thread-safe.</summary>
sealed class FileHashes
{
    const string BootFile = "/proc/sys/kernel/random/boot_id";
    const int BufferBytes = 128 << 10;
    const long Millisecond = 1_000_000, Second = 1_000 * Millisecond;

    /// <summary>A write sets the time before it copies the bytes, which a slow disk takes at 10 MB/s.</summary>
    const long NanosecondsPerByte = 100;

    readonly ConcurrentDictionary<string, Known> _known = new(StringComparer.Ordinal);
    readonly ConcurrentDictionary<ulong, bool> _showsChanges = [];

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>A power failure can lose a file's content and keep its times, so no hash outlasts a boot.</summary>
    static string Boot => File.Exists(BootFile) ? File.ReadAllText(BootFile) : "";

    public static FileHashes Read(BinaryReader reader)
    {
        var (hashes, isSameBoot) = (new FileHashes(), reader.ReadString() == Boot);
        for (var left = reader.ReadInt32(); left > 0; left--)
        {
            var path = reader.ReadString();
            var known = new Known(reader.ReadValue<FileStatus>(), reader.ReadValue<Bytes32>());
            if (isSameBoot)
                hashes._known[path] = known;
        }
        return hashes;
    }

    /// <summary>Leaves out the files that nobody has asked for since <see cref="Read"/>.</summary>
    public void Write(BinaryWriter writer)
    {
        var used = _known.Where(static one => one.Value.IsUsed).ToList();
        writer.Write(Boot);
        writer.Write(used.Count);
        foreach (var (path, known) in used)
        {
            writer.Write(path);
            writer.WriteValue(known.Status);
            writer.WriteValue(known.Hash);
        }
    }

    /// <param name="file">One without a length is not opened, since it may be a named pipe.</param>
    public Bytes32 Of(TreeEntry file) => Of(file, Compute);

    /// <param name="compute">Reads the file. It must be the same function whenever the path is the same.</param>
    public Bytes32 Of(TreeEntry file, Func<TreeEntry, Bytes32> compute)
    {
        if (Find(file) is { } known)
            return known;
        var mayRemember = IsSettled(file);
        var hash = compute(file);
        if (mayRemember)
            _known[file.Path] = new(file.Status!.Value, hash) { IsUsed = true };
        return hash;
    }

    /// <returns>Null if the file would have to be read.</returns>
    public Bytes32? Find(TreeEntry file)
    {
        if (!_known.TryGetValue(file.Path, out var known) || known.Status != file.Status)
            return null;
        known.IsUsed = true;
        return known.Hash;
    }

    /// <summary>Reads the file in any case.</summary>
    public static Bytes32 Compute(TreeEntry file)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        if (file.Length > 0)
        {
            using var content = File.OpenHandle(file.FullName, share: FileShare.ReadWrite);
            using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
            for (var at = 0L; RandomAccess.Read(content, buffer.Memory.Span, at) is > 0 and var count; at += count)
                hash.AppendData(buffer.Memory.Span[..count]);
        }
        return new(hash.GetHashAndReset());
    }

    /// <summary>A second write within one tick of the file system's clock would leave the status as it is.</summary>
    bool IsSettled(TreeEntry file)
    {
        if (file.Status is not { Changed: > 0 } status)
            return false;
        var tick = status.Changed % Second == 0 ? 2 * Second : 50 * Millisecond;
        return (FileStatus.NanosecondsOf(Time.GetUtcNow()) - status.Changed - tick) / NanosecondsPerByte > status.Bytes
            && _showsChanges.GetOrAdd(status.Device, static (_, path) => FileStatus.ShowsChanges(path), file.FullName);
    }

    sealed class Known(FileStatus status, Bytes32 hash)
    {
        public FileStatus Status => status;

        public Bytes32 Hash => hash;

        public bool IsUsed { get; set; }
    }
}
