using System.Globalization;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Names an object that is not stored: the node makes it from the history, with the writes that give one
/// region of a file its present content. Dirty blocks that the disk has damaged become extents of it.</summary>
readonly record struct RebuildKey(long Inode, long From)
{
    /// <summary>It fits into one chunk.</summary>
    public const int RegionBytes = 4 << 20;

    const string Prefix = "rebuild/";

    public static long RegionOf(long offset) => offset & -RegionBytes;

    public static bool Is(string key) => key.StartsWith(Prefix, StringComparison.Ordinal);

    public static RebuildKey Parse(string key)
    {
        var numbers = key[Prefix.Length..].Split('/').Select(one => long.Parse(one, CultureInfo.InvariantCulture));
        return new(numbers.First(), numbers.ElementAt(1));
    }

    /// <param name="number">Keeps it apart from the content that the region had at an earlier fault.</param>
    public string Format(int number) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Inode}/{From}/{number}");
}
