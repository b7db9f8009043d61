using System.Buffers;
using System.IO.Compression;
using System.Security.Cryptography;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Encryption;

namespace QuilActors.Gateways.Apps;

/// <summary>An untrusted zip file with an app's folder. Names and declared sizes are checked when it is opened, and no
/// entry is read beyond its declared size. Nothing is extracted to disk. Invalid input is a <see cref="Refusal"/>.
/// </summary>
sealed class AppArchive : IDisposable
{
    /// <summary>For the zip file, and for its files unpacked.</summary>
    public const long BytesMax = 2L << 30;

    public const int FilesMax = 50_000;

    public const string ConfPath = "app.conf";

    /// <summary>An archive may unpack to <see cref="SmallBytes"/> plus this many times its own size.</summary>
    const int RatioMax = 100;

    const int SmallBytes = 128 << 20, DirectoryBytesMax = 16 << 20, ConfBytesMax = 256 << 10, BufferBytes = 64 << 10;
    const int UnixTypeMask = 0xF000, UnixFile = 0x8000, UnixFolder = 0x4000, UnixLink = 0xA000;

    readonly Lock _gate = new();
    readonly ZipArchive _zip;
    readonly SortedDictionary<string, ZipArchiveEntry> _files = new(StringComparer.Ordinal);

    AppArchive(Stream zip, bool allowsLinks = false)
    {
        var tooMany = new Refusal(Refusal.OverLimit, $"the archive has too many files; the limit is {FilesMax}");
        // ZipArchive loads the whole central directory, whatever number of entries the archive declares.
        var source = new GuardedStream(zip, _gate) { Budget = (DirectoryBytesMax, tooMany) };
        try
        {
            _zip = new ZipArchive(source, ZipArchiveMode.Read);
            foreach (var entry in _zip.Entries)
                Add(entry);
        }
        catch (Exception fault) when (IsDamage(fault))
        {
            throw new Refusal(Refusal.Invalid, $"the archive is not a valid zip file: {fault.Message}");
        }
        source.Budget = null;
        if (Link is not null && !allowsLinks)
            throw Link;
        if (_files.Count > FilesMax)
            throw tooMany;
        RequireUnpackedSize(Math.Min(BytesMax, SmallBytes + (RatioMax * zip.Length)));
    }

    /// <summary>The zip file itself, if it was given as bytes.</summary>
    public byte[]? Bytes { get; private init; }

    /// <summary>The error for its first symbolic link, if any. Only a function's process can use links.</summary>
    public Refusal? Link { get; private set; }

    /// <summary>In ordinal order.</summary>
    public IEnumerable<string> Paths => _files.Keys;

    public static AppArchive Open(byte[] zip, bool allowsLinks = false)
        => new(new MemoryStream(zip, writable: false), allowsLinks) { Bytes = zip };

    /// <summary>Buffers the zip file on disk until the archive is disposed.</summary>
    public static async Task<AppArchive> ReadAsync(Stream zip, string tempFolder, CancellationToken cancel)
    {
        var file = new TemporaryFile(tempFolder);
        try
        {
            var buffer = new byte[BufferBytes];
            while (await zip.ReadAsync(buffer, cancel) is > 0 and var count)
            {
                if (file.Position + count > BytesMax)
                    throw TooLarge($"the archive has more than {BytesMax >> 20} MiB");
                if (DiskUsage.SpareOf(tempFolder) < count)
                    throw new Refusal(Refusal.Unavailable, "the node's disk has no room for the upload; free some");
                await file.WriteAsync(buffer.AsMemory(0, count), cancel);
            }
            return new AppArchive(file);
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    /// <summary>Whether a JavaScript app could import a file with this path.</summary>
    public static bool IsCode(string path) => Path.GetExtension(path) is ".js" or ".mjs" or ".cjs" or ".ts" or ".json"
        && !path.EndsWith(".d.ts", StringComparison.Ordinal) && Path.GetFileName(path) != "package-lock.json";

    public bool Has(string path) => _files.ContainsKey(path);

    public long SizeOf(string path) => _files[path].Length;

    /// <summary>The content of app.conf; null if there is none.</summary>
    public byte[]? ReadConf() => !Has(ConfPath) ? null : SizeOf(ConfPath) <= ConfBytesMax ? Read(ConfPath)
        : throw Input.Wrong(ConfPath, $"at most {ConfBytesMax >> 10} KiB");

    /// <summary>Reads a file whose size the caller has checked.</summary>
    public byte[] Read(string path)
    {
        var content = new byte[SizeOf(path)];
        using var output = new MemoryStream(content);
        Unpack(path, output.Write);
        return content;
    }

    /// <summary>Up to four bytes, which tell the file's format.</summary>
    public byte[] ReadMagic(string path)
    {
        byte[]? magic = null;
        Unpack(path, part => magic ??= part[..Math.Min(4, part.Length)].ToArray());
        return magic ?? [];
    }

    /// <summary>Verifies and hashes a file without keeping it in memory.</summary>
    public AppContent Inspect(string path)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Unpack(path, hash.AppendData);
        return new(new(path, Convert.ToHexStringLower(hash.GetHashAndReset()), SizeOf(path)), () => OpenFile(path));
    }

    public void Dispose() => _zip.Dispose();

    static bool IsDamage(Exception fault)
        => fault is InvalidDataException or NotSupportedException or ArgumentException or IOException;

    static Refusal TooLarge(string what) => new(Refusal.OverLimit, $"{what}; serve large files from a bucket");

    static Refusal Invalid(string path, string problem)
        => new(Refusal.Invalid, $"{AppPaths.Quote(path)} in the archive {problem}");

    void Add(ZipArchiveEntry entry)
    {
        var path = AppPaths.Normalize(entry.FullName) ?? throw Invalid(entry.FullName,
            $"must be a relative path of at most {AppPaths.CharsMax} characters, without .. or control characters");
        var type = (entry.ExternalAttributes >> 16) & UnixTypeMask;
        if (type is not (0 or UnixFile or UnixFolder))
        {
            var unsupported = Invalid(path, "is a link or a special file; replace it with a copy");
            Link = type == UnixLink ? Link ?? unsupported : throw unsupported;
        }
        if (type == UnixFolder || path.Length == 0 || entry.FullName[^1] is '/' or '\\')
            return;
        if (entry.IsEncrypted)
            throw Invalid(path, "is encrypted; create the zip file without a password");
        if (!_files.TryAdd(path, entry))
            throw Invalid(path, "appears twice");
    }

    void RequireUnpackedSize(long limit)
    {
        var left = limit;
        foreach (var entry in _files.Values)
        {
            // Entries can overlap, so their compressed sizes are not bounded by that of the archive.
            var size = Math.Max(entry.Length, entry.CompressedLength);
            if (entry.Length < 0 || size > left)
                throw TooLarge($"the archive unpacks to more than {limit >> 20} MiB, the limit for its size");
            left -= size;
        }
    }

    GuardedStream OpenFile(string path)
    {
        lock (_gate)
            return new(_files[path].Open(), _gate) { Budget = (SizeOf(path), Invalid(path, "is damaged")) };
    }

    void Unpack(string path, Action<ReadOnlySpan<byte>> write)
    {
        var (buffer, size) = (ArrayPool<byte>.Shared.Rent(BufferBytes), 0L);
        try
        {
            using var stream = OpenFile(path);
            while (stream.Read(buffer) is > 0 and var count)
            {
                write(buffer.AsSpan(0, count));
                size += count;
            }
        }
        catch (Exception fault) when (IsDamage(fault))
        {
            throw Invalid(path, $"is damaged, or cannot be unpacked: {fault.Message}");
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
        // The stream has verified the checksum.
        if (size != SizeOf(path))
            throw Invalid(path, "is damaged");
    }
}
