using System.Globalization;
using System.Text;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Where the stored bytes of a tar archive's sparse member belong. The rest of the file is zeros.</summary>
/// <param name="Runs">In the order of the file, which is also that of the archive.</param>
sealed record SparseMap(long FileBytes, SparseMap.Run[] Runs)
{
    public const int RunsMax = 1 << 16;

    const int DigitsMax = 18;

    public long StoredBytes => Runs is [.., var last] ? last.Stored + last.Length : 0;

    /// <param name="numbers">The offset and the length of each run.</param>
    public static SparseMap Of(long fileBytes, IEnumerable<long> numbers)
    {
        var (runs, end, stored, count) = (new List<Run>(), 0L, 0L, 0);
        foreach (var pair in numbers.Chunk(2))
        {
            if (++count > RunsMax)
                throw new InvalidDataException($"a sparse file has more than {RunsMax:N0} parts");
            if (pair is not [var offset, >= 0 and var length] || offset < end || offset > fileBytes
                || length > fileBytes - offset)
                throw Malformed();
            if (length > 0)
                runs.Add(new(offset, length, stored));
            (end, stored) = (offset + length, stored + length);
        }
        return fileBytes >= 0 ? new(fileBytes, [.. runs]) : throw Malformed();
    }

    public static long NumberOf(string? text)
        => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
            : throw Malformed();

    /// <summary>Reads the map of format 1.0, which fills the first blocks of the content: a line with the number of
    /// runs, and two lines for each.</summary>
    public static SparseMap ReadLines(Stream tar, long fileBytes, out long mapBytes)
    {
        var (block, read) = (new byte[TarHeaders.BlockBytes], 0L);
        var map = Of(fileBytes, Numbers(Next()));
        mapBytes = read + TarHeaders.PaddingOf(read).Length;
        return map;

        IEnumerable<long> Numbers(long runs)
        {
            for (var left = 2 * runs; left > 0; left--)
                yield return Next();
        }

        long Next()
        {
            for (var digits = new StringBuilder(); digits.Length <= DigitsMax;)
            {
                if (read % block.Length == 0)
                    tar.ReadExactly(block);
                var next = (char)block[read++ % block.Length];
                if (next == '\n')
                    return NumberOf(digits.ToString());
                digits.Append(next);
            }
            throw Malformed();
        }
    }

    public static InvalidDataException Malformed() => new("the map of a sparse file is malformed");

    /// <summary>The range that begins at a position of the file.</summary>
    /// <returns>Its place among the stored bytes, which is null for a hole, and its length.</returns>
    public (long? Stored, long Length) RangeAt(long position)
    {
        var (low, high) = (0, Runs.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = Runs[middle].Offset + Runs[middle].Length <= position ? (middle + 1, high) : (low, middle);
        }
        if (low == Runs.Length)
            return (null, FileBytes - position);
        var (offset, length, stored) = Runs[low];
        return position < offset ? (null, offset - position) : (stored + position - offset, offset + length - position);
    }

    /// <param name="Stored">The total length of the earlier runs.</param>
    public readonly record struct Run(long Offset, long Length, long Stored);
}
