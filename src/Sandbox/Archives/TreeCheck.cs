using System.Buffers;
using System.Text;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <param name="Next">Where the next slice begins; 0 after the last.</param>
/// <param name="Cost">The bytes that were read, with a minimum for each file.</param>
sealed record TreeChecked(bool IsDamaged, long Next, long Cost);

/// <summary>Compares an unpacked archive, or a slice of it, with its <see cref="TreeSums"/>.</summary>
/// <param name="From">A position in the file of the checksums.</param>
sealed record TreeCheck(string Folder, long From = 0, long CostMax = long.MaxValue)
{
    /// <summary>An empty file beside a folder, by which any process tells the cache of damage.</summary>
    public const string DamageSuffix = ".damaged";

    public const string Finding = "this node's disk has returned wrong bytes for the app's unpacked files";

    const int FileCostMin = 16 << 10, PathBytesMax = 4_095;

    /// <summary>ENOENT, EIO, ENOTDIR, EISDIR, ELOOP, EBADMSG and EUCLEAN. Other errors say nothing about the disk.
    /// </summary>
    static readonly int[] DamageErrors = [2, 5, 20, 21, 40, 74, 117];

    /// <summary>Call this before copying from a file or folder, if that may be in an unpacked archive.</summary>
    /// <exception cref="Refusal">It is damaged, and is unpacked again before the next start.</exception>
    public static void RequireIntact(string source)
    {
        var names = Path.GetFullPath(source).Split('/');
        // The outermost one, since an archive may contain any names.
        var folder = Enumerable.Range(1, names.Length).Select(depth => string.Join('/', names[..depth]))
            .FirstOrDefault(static one => OperatingSystem.IsLinux() && ArchiveCache.IsKey(Path.GetFileName(one))
                && File.Exists(one + TreeSums.Suffix));
        if (folder is null || !new TreeCheck(folder).Run(Path.GetRelativePath(folder, source)).IsDamaged)
            return;
        File.WriteAllBytes(folder + DamageSuffix, []);
        throw Refuse();
    }

    public static Refusal Refuse() => new(Refusal.Unavailable, $"{Finding}; the next start unpacks them again");

    /// <summary>It blocks, and needs the right to read all files.</summary>
    /// <param name="within">Only this file or folder of the archive.</param>
    public TreeChecked Run(string within = ".")
    {
        var (buffer, cost) = (ArrayPool<byte>.Shared.Rent(TreeSums.PartBytes), 0L);
        try
        {
            using var reader = new BinaryReader(File.OpenRead(Folder + TreeSums.Suffix));
            reader.BaseStream.Position = From;
            while (PartSum.Read(reader) is { } part)
            {
                if (within == "." ? part.Kind == EntryKind.HardLink : !FileTree.Contains(within, part.Path))
                    continue;
                if (!IsIntact(part, buffer.AsSpan(0, part.Length)))
                    return new(IsDamaged: true, 0, cost);
                if ((cost += Math.Max(part.Length, FileCostMin)) >= CostMax)
                    return new(IsDamaged: false, reader.BaseStream.Position, cost);
            }
            return new(IsDamaged: reader.BaseStream.Position != reader.BaseStream.Length, 0, cost);
        }
        catch (Exception fault) when (fault is EndOfStreamException or FileNotFoundException or FormatException
            or ArgumentException || DamageErrors.Contains(fault.HResult))
        {
            return new(IsDamaged: true, 0, cost);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    bool IsIntact(PartSum part, Span<byte> content)
    {
        var path = Path.Join(Folder, part.Path);
        if (Encoding.UTF8.GetByteCount(path) > PathBytesMax)
            return true;
        if (part.Kind == EntryKind.SymbolicLink)
            return new FileInfo(path).LinkTarget is { } target && TreeSums.Of(target) == part.Sum;
        using var file = RawFiles.OpenRead(path);
        return RandomAccess.GetLength(file) == part.Size
            && RandomAccess.Read(file, content, part.Offset) == content.Length && Checksum.Of(content) == part.Sum;
    }
}
