using System.Diagnostics;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using QuilActors.Protocols.Files;

namespace QuilActors.Sandbox;

/// <summary>The files of an image's folder or archive. Its streams can seek, and are closed with it.</summary>
sealed class ImageFiles(string source) : IDisposable
{
    public const int JsonBytesMax = 4 << 20;

    const int LinksMax = 8, SpaceCheckBytes = 16 << 20;

    readonly List<Stream> _open = [];
    long _uncheckedBytes;

    /// <summary>For decompressed layers.</summary>
    public string TempFolder { get; init; } = Path.GetTempPath();

    Dictionary<string, ArchiveEntry> Entries => field ??= ArchiveEntry.ReadTar(Expand(Own(File.OpenRead(source))))
        .GroupBy(entry => entry.Path).ToDictionary(same => same.Key, same => same.Last());

    public bool Has(string path)
        => Directory.Exists(source) ? File.Exists(Path.Join(source, path)) : Entries.ContainsKey(path);

    /// <summary>Verifies a file whose name is a digest, as in <c>blobs/sha256/HEX</c> or <c>HEX.json</c>.</summary>
    public Stream Open(string path)
    {
        path = ArchiveEntry.Normalize(path);
        var content = Find(path, LinksMax);
        if (path.Split('/') is ["blobs", var algorithm, var hex])
            Verify(content, $"{algorithm}:{hex}", path);
        else if (path.Replace("sha256:", "").Split('.') is [{ Length: 64 } name, .. ([] or ["json"])])
            Verify(content, $"sha256:{name}", path);
        content.Position = 0;
        return content;
    }

    public T ReadJson<T>(string path) where T : class
    {
        var content = Open(path);
        try
        {
            return (content.Length > JsonBytesMax ? null : JsonSerializer.Deserialize<T>(content, ImageJson.Options))
                ?? throw new JsonException("it is null or too large");
        }
        catch (JsonException fault)
        {
            throw new InvalidDataException($"{path} is invalid: {fault.Message}");
        }
    }

    /// <summary>An uncompressed tar archive.</summary>
    public Stream OpenLayer(string path, string digest)
    {
        var layer = Expand(Open(path));
        Verify(layer, digest, path);
        return layer;
    }

    public static bool Matches(Stream content, string digest)
    {
        content.Position = 0;
        var actual = digest.StartsWith("sha512:", StringComparison.Ordinal)
            ? "sha512:" + Convert.ToHexStringLower(SHA512.HashData(content))
            : "sha256:" + Convert.ToHexStringLower(SHA256.HashData(content));
        content.Position = 0;
        return actual == digest;
    }

    public void Dispose() => _open.ForEach(stream => stream.Dispose());

    static void Verify(Stream content, string digest, string name)
    {
        if (!Matches(content, digest))
            throw new InvalidDataException($"{name} does not match its digest; save the image again");
    }

    /// <summary>Decompresses to a temporary file, if the content is compressed.</summary>
    Stream Expand(Stream content) => ArchiveEntry.Magic(content) switch
    {
        [0x1F, 0x8B, ..] => Spool(new GZipStream(content, CompressionMode.Decompress, leaveOpen: true)),
        [0x28, 0xB5, 0x2F, 0xFD] or [>= 0x50 and <= 0x5F, 0x2A, 0x4D, 0x18]
            => Spool(new ZstandardStream(content, CompressionMode.Decompress, leaveOpen: true)),
        [0xFD, 0x37, 0x7A, 0x58] => ExpandXz(content),
        _ => content,
    };

    Stream Find(string path, int linksLeft)
    {
        if (!Has(path) || linksLeft == 0)
            throw new InvalidDataException($"{path} is missing; save the image again");
        if (Directory.Exists(source))
            return Own(File.OpenRead(Path.Join(source, path)));
        // Docker and skopeo store a layer once, and link to it from the folders of layers.
        return Entries[path] is { Kind: EntryKind.SymbolicLink or EntryKind.HardLink } link
            ? Find(link.LinkTarget.Replace("../", ""), linksLeft - 1) : Entries[path].Content;
    }

    FileStream ExpandXz(Stream content)
    {
        var program = Programs.Find("xz", Programs.SearchPath).FirstOrDefault()
            ?? throw new InvalidDataException("it is compressed with xz; install that program, or use gzip");
        using var input = CreateTemporary();
        content.CopyTo(input);
        input.Flush();
        using var process = Process.Start(
            new ProcessStartInfo(program, ["-dcqq", input.Name]) { RedirectStandardOutput = true })!;
        var expanded = Spool(process.StandardOutput.BaseStream);
        process.WaitForExit();
        return process.ExitCode == 0 ? expanded : throw new InvalidDataException("xz cannot decompress it");
    }

    FileStream Spool(Stream content)
    {
        using var owned = content;
        var (file, buffer) = (CreateTemporary(), new byte[1 << 16]);
        while (content.Read(buffer) is > 0 and var count)
        {
            if ((_uncheckedBytes += count) > SpaceCheckBytes)
                RequireSpace();
            file.Write(buffer, 0, count);
        }
        file.Position = 0;
        return file;
    }

    void RequireSpace()
    {
        _uncheckedBytes = 0;
        if (DiskPolicy.SpareBytes(DiskUse.NewData, FileTree.DiskOf(TempFolder)) < 0)
            throw new IOException($"its unpacked layers do not fit into {TempFolder}; free some space there");
    }

    FileStream CreateTemporary()
    {
        var options = new FileStreamOptions
        { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return Own(new FileStream(Path.Join(TempFolder, $"{Guid.NewGuid():N}.part"), options));
    }

    FileStream Own(FileStream stream)
    {
        _open.Add(stream);
        return stream;
    }
}
