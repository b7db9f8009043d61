using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>The user's pulled and merged images. Its blobs lie as in an OCI layout. Several commands can share it,
/// since files appear by rename. Nothing is synced, so readers treat a damaged file as missing.</summary>
sealed class ImageCache : IDisposable
{
    const string Unfinished = ".part";

    /// <summary>Another command may be about to read a file that was used within this time.</summary>
    static readonly TimeSpan InUse = TimeSpan.FromHours(1);

    readonly bool _isTemporary;

    /// <param name="folder">If it is null or read-only, a temporary one is used.</param>
    public ImageCache(string? folder)
    {
        _isTemporary = folder is null || !UserCache.TryCreate(folder);
        Root = _isTemporary ? Directory.CreateTempSubdirectory("quil-images-").FullName : folder!;
    }

    public string Root { get; }

    public long BytesMax { get; init; } = 10L << 30;

    public static string KeyOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)));

    public string PathOf(string digest) => Path.Join(Root, new ImageJson.Descriptor(digest).Path);

    /// <summary>Whether the blob is there and whole. This counts as a use.</summary>
    public bool Has(string digest)
    {
        using var blob = TryOpen(PathOf(digest));
        return blob is not null && ImageFiles.Matches(blob, digest);
    }

    public Scratch NewFile() => new(Path.Join(Root, $"{Guid.NewGuid():N}{Unfinished}"));

    public T? Recall<T>(string key) where T : class
    {
        try
        {
            using var note = TryOpen(NoteOf(key));
            return note is null ? null : JsonSerializer.Deserialize<T>(note);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public void Remember<T>(string key, T value)
    {
        using var note = NewFile();
        File.WriteAllText(note.Path, JsonSerializer.Serialize(value));
        note.MoveTo(NoteOf(key));
    }

    /// <summary>Evicts the least recently used files, and those that a killed command left.</summary>
    public void Dispose()
    {
        try
        {
            if (_isTemporary)
            {
                Directory.Delete(Root, recursive: true);
                return;
            }
            var bytes = 0L;
            var files = new DirectoryInfo(Root).GetFiles("*", SearchOption.AllDirectories);
            foreach (var file in files.OrderByDescending(static one => one.LastWriteTimeUtc))
            {
                bytes += Math.Max(file.Length, FileTree.BlockBytes);
                var isUnwanted = bytes > BytesMax || file.Extension == Unfinished;
                if (isUnwanted && DateTime.UtcNow - file.LastWriteTimeUtc > InUse)
                    file.Delete();
            }
        }
        catch (Exception e) when (FileTree.IsFileError(e))
        {
            // Another command evicts at the same time. That must not hide the outcome of the deploy.
        }
    }

    static FileStream? TryOpen(string path)
    {
        try
        {
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            return File.OpenRead(path);
        }
        catch (Exception e) when (FileTree.IsFileError(e))
        {
            return null;
        }
    }

    string NoteOf(string key) => Path.Join(Root, "notes", KeyOf(key));

    /// <summary>A path whose file is deleted unless it has been moved.</summary>
    public sealed record Scratch(string Path) : IDisposable
    {
        public void MoveTo(string target)
        {
            new FileInfo(target).Directory!.Create();
            File.Move(Path, target, overwrite: true);
        }

        public void Dispose() => File.Delete(Path);
    }
}
