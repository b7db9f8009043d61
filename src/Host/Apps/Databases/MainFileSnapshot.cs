using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Databases;

namespace QuilActors.Host.Apps;

/// <summary>Reads a main file as it is now, with copy-on-write for the app's checkpoints. Thread-safe.</summary>
/// <param name="expected">The hashes of its pages.</param>
sealed class MainFileSnapshot(SafeFileHandle file, PageHashes expected)
{
    const int PreservedBytesMax = 64 << 20;

    readonly Dictionary<int, byte[]> _preserved = [];
    int _lastRead;

    int PageSize => expected.Image.PageSize;

    int PageCount => expected.Image.PageCount;

    public PageReader Open()
    {
        var hashes = new PageHashes();
        hashes.Resize(PageSize, PageCount);
        return new(hashes, [.. Enumerable.Range(1, PageCount)], Read);
    }

    /// <summary>Copies the unread pages that a checkpoint would overwrite or cut off.</summary>
    /// <returns>False if they are too many for now.</returns>
    public bool TryPreserve(IEnumerable<int> overwritten, int newPageCount)
    {
        lock (_preserved)
        {
            var needed = overwritten.Union(Enumerable.Range(newPageCount + 1, Math.Max(0, PageCount - newPageCount)))
                .Where(number => number > _lastRead && number <= PageCount && !_preserved.ContainsKey(number)).ToList();
            if (needed.Count + _preserved.Count > PreservedBytesMax / PageSize)
                return false;
            needed.ForEach(number => SqliteFormat.ReadPage(file, number, _preserved[number] = new byte[PageSize]));
            return true;
        }
    }

    void Read(int number, Span<byte> page)
    {
        lock (_preserved)
        {
            if (_preserved.Remove(_lastRead = number, out var copy))
                copy.CopyTo(page);
            else
                SqliteFormat.ReadPage(file, number, page);
        }
        expected.Verify(number, page);
    }
}
