using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A file that a task reads or has written.</summary>
/// <param name="path">Relative: to the root for an input, and to <c>/out</c> for an output.</param>
sealed class TaskFile(string path, ReadOnlyMemory<byte> content)
{
    public const int PathBytesMax = 512, NameBytesMax = 255;

    // Shared files are part of many tasks, and are hashed once.
    readonly Lazy<Bytes32> _hash = new(() => new(SHA256.HashData(content.Span)));

    public string Path => path;

    public ReadOnlyMemory<byte> Content => content;

    /// <summary>Whether a path stays within its folder on every system, and can be part of a key.</summary>
    public static bool IsValidPath(string path) => Encoding.UTF8.GetByteCount(path) <= PathBytesMax
        && !path.Any(static letter => char.IsControl(letter) || letter is '\\' or '\uFFFE' or '\uFFFF')
        && path.Split('/').All(
            static name => name is not ("" or "." or "..") && Encoding.UTF8.GetByteCount(name) <= NameBytesMax);

    /// <summary>Finds a path that is invalid, occurs twice, or lies below another file.</summary>
    public static string? FindBadPath(IReadOnlyList<TaskFile> files)
    {
        var paths = new HashSet<string>(StringComparer.Ordinal);
        return (files.FirstOrDefault(file => !IsValidPath(file.Path) || !paths.Add(file.Path))
            ?? files.FirstOrDefault(file => FoldersOf(file.Path).Any(paths.Contains)))?.Path;
    }

    public static long BytesOf(IEnumerable<TaskFile> files) => files.Sum(static file => (long)file.Content.Length);

    /// <summary>Encodes something that contains files, in a buffer that need not grow.</summary>
    public static ReadOnlyMemory<byte> Encode(long contentBytes, int files, Action<CanonicalWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>(
            (int)contentBytes + (files * (PathBytesMax + 8)) + (4 * TaskLimits.ArgumentBytesMax));
        write(new(buffer));
        return buffer.WrittenMemory;
    }

    public static void WriteAll(CanonicalWriter writer, IReadOnlyList<TaskFile> files)
    {
        writer.Count(files.Count);
        foreach (var file in files)
        {
            writer.Text(file.Path);
            writer.Bytes(file.Content.Span);
        }
    }

    public static void WriteHashes(CanonicalWriter writer, IReadOnlyList<TaskFile> files)
    {
        writer.Count(files.Count);
        foreach (var file in files)
        {
            writer.Text(file.Path);
            writer.B32(file._hash.Value);
        }
    }

    /// <summary>Fails the reader if a path is bad.</summary>
    public static TaskFile[] ReadAll(ref CanonicalReader reader, int countMax)
    {
        var files = reader.List(countMax, itemBytesMin: 8,
            static (ref item) => new TaskFile(item.Text(PathBytesMax), item.Bytes(TaskLimits.DataBytesMax).ToArray()));
        if (FindBadPath(files) is not null)
            reader.Fail();
        return files;
    }

    static IEnumerable<string> FoldersOf(string path)
        => Enumerable.Range(0, path.Length).Where(index => path[index] == '/').Select(index => path[..index]);
}
