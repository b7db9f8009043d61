using System.Security.Cryptography;
using System.Text;

namespace QuilActors.Sandbox;

/// <summary>One archive of an image.</summary>
/// <param name="Key">Parts with equal keys have equal content.</param>
/// <param name="Write">Writes it as a tar archive.</param>
sealed record ImagePart(string Key, Action<Stream> Write);

/// <summary>Divides an image into archives: one for each layer, as far as their number and sizes allow.</summary>
static class ImageParts
{
    public const int LayersMax = 16;

    // Below the limits of an object and of an archive, which also has the parents of its first file.
    const long BytesMax = 4L << 30, FilesMax = IProcessSandbox.FilesMax - 2_000;

    public static List<ImagePart> Of(ImageTree tree, List<(string Digest, long Bytes)> layers, CancellationToken cancel)
    {
        List<ImagePart> parts =
        [
            .. from run in Runs(layers.Select(layer => layer.Bytes).DefaultIfEmpty())
               from files in Divide(tree.List(run.First, run.Last), BytesMax, FilesMax)
               let history = layers.Take(run.Last + 1).Select(layer => layer.Digest)
               select new ImagePart(KeyOf([.. history, $"{tree.OwnerForRoot}", .. files.Select(file => file.Path)]),
                   tar => tree.Write(files, tar, cancel)),
        ];
        return parts.Count <= IProcessSandbox.ArchivesMax ? parts : throw new InvalidDataException(
            $"it needs more than {IProcessSandbox.ArchivesMax} archives of {BytesMax >> 30} GiB; use a volume");
    }

    /// <summary>Hard links count once.</summary>
    public static long SizeOf(IEnumerable<ImageFile> files) => files.Select(file => file.Entry)
        .Distinct<ArchiveEntry>(ReferenceEqualityComparer.Instance).Sum(entry => entry.Length);

    public static IEnumerable<List<ImageFile>> Divide(List<ImageFile> files, long bytesMax, long filesMax)
    {
        var (part, bytes) = (new List<ImageFile>(), 0L);
        var stored = new HashSet<ArchiveEntry>(ReferenceEqualityComparer.Instance);
        foreach (var file in files)
        {
            var added = stored.Contains(file.Entry) ? 0 : file.Entry.Length;
            if (part.Count >= filesMax || (bytes > 0 && bytes + added > bytesMax))
            {
                yield return part;
                (part, bytes) = ([], 0);
                stored.Clear();
                for (var parent = file.Parent; parent is not null; parent = parent.Parent)
                    part.Insert(0, parent);
            }
            part.Add(file);
            bytes += stored.Add(file.Entry) ? file.Entry.Length : 0;
        }
        if (part.Count > 0)
            yield return part;
    }

    /// <summary>Joins the smallest neighbors. Sizes are rounded, so that an edit rarely changes the choice.</summary>
    static List<(int First, int Last, long Bytes)> Runs(IEnumerable<long> sizes)
    {
        var runs = sizes.Select((bytes, layer) => (First: layer, Last: layer, Bytes: bytes)).ToList();
        while (runs.Count > LayersMax)
        {
            var at = Enumerable.Range(0, runs.Count - 1).MinBy(one => long.Log2(runs[one].Bytes + runs[one + 1].Bytes));
            runs[at] = (runs[at].First, runs[at + 1].Last, runs[at].Bytes + runs[at + 1].Bytes);
            runs.RemoveAt(at + 1);
        }
        return runs;
    }

    static string KeyOf(string[] words)
        => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', words))));
}
