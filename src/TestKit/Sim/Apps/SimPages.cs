using System.Text;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for a SQLite file, as an app sees it: the first page has a list of records, and the others are
/// bulk data. Each change is a commit. A page is replaced, never changed.</summary>
sealed class SimPages
{
    public const int PageSize = 65_536;

    static readonly byte[] Zeros = new byte[PageSize];

    public List<byte[]> Pages { get; } = [];

    /// <summary>Separated by spaces, in the order of their commits.</summary>
    public string Records => Pages is [var first, ..] ? Encoding.UTF8.GetString(first.AsSpan().TrimEnd((byte)0)) : "";

    /// <summary>If set, reading the next commit fails with it.</summary>
    public Exception? Failure { get; set; }

    public void Append(string record) => Write(0, Encoding.UTF8.GetBytes($"{Records} {record}".TrimStart()));

    /// <summary>Replaces the bulk data with pages that begin with this many random bytes.</summary>
    public void Fill(int pages, int randomBytes, SimRandom random)
    {
        Resize(1 + pages);
        for (var index = 1; index <= pages; index++)
            Write(index, random.Bytes(randomBytes));
    }

    public void Write(int index, ReadOnlySpan<byte> content)
    {
        Resize(Math.Max(Pages.Count, index + 1));
        content.CopyTo(Pages[index] = new byte[PageSize]);
    }

    public void Resize(int count)
    {
        Pages.AddRange(Enumerable.Repeat(Zeros, Math.Max(0, count - Pages.Count)));
        Pages.RemoveRange(count, Pages.Count - count);
    }
}
