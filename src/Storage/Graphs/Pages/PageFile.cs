using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;

namespace QuilActors.Storage.Graphs.Pages;

/// <summary>Appends raw pages to a closed SQLite file without a log or auto-vacuum (see
/// https://sqlite.org/fileformat2.html). Pages are numbered from 1.</summary>
sealed class PageFile : IDisposable
{
    public const int PageBytes = 4096;

    /// <summary>SQLite locks bytes at 1 GiB, and stores nothing in their page.</summary>
    const uint LockPage = (1 << 30) / PageBytes + 1;

    const int PageCountAt = 28;

    readonly SafeFileHandle _file;
    readonly byte[] _waiting;
    int _waitingBytes;
    uint _written;

    /// <param name="pagesAtOnce">The write buffer size in pages.</param>
    public PageFile(string path, int pagesAtOnce)
    {
        _file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
        (_waiting, _written) = (new byte[pagesAtOnce * PageBytes], (uint)(RandomAccess.GetLength(_file) / PageBytes));
    }

    /// <summary>The number that <see cref="Add"/> gives next.</summary>
    public uint Next => After(Count);

    uint Count => _written + (uint)(_waitingBytes / PageBytes);

    public static uint After(uint page) => page + (page + 1 == LockPage ? 2u : 1u);

    public uint Add(ReadOnlySpan<byte> page)
    {
        if (Count + 1 == LockPage)
        {
            Flush();
            _written++;
        }
        page.CopyTo(_waiting.AsSpan(_waitingBytes));
        if ((_waitingBytes += PageBytes) == _waiting.Length)
            Flush();
        return Count;
    }

    /// <summary>Overwrites a page that the file had when it was opened.</summary>
    public void Replace(uint number, ReadOnlySpan<byte> page)
        => RandomAccess.Write(_file, page, (number - 1L) * PageBytes);

    /// <summary>Flushes and updates the header's page count, which makes the new pages visible to SQLite.</summary>
    public void Complete()
    {
        Flush();
        Span<byte> count = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(count, _written);
        RandomAccess.Write(_file, count, PageCountAt);
    }

    public void Dispose() => _file.Dispose();

    void Flush()
    {
        RandomAccess.Write(_file, _waiting.AsSpan(0, _waitingBytes), (long)_written * PageBytes);
        (_written, _waitingBytes) = (Count, 0);
    }
}
