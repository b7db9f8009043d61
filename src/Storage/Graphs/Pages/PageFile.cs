using System.Buffers.Binary;
using Microsoft.Data.Sqlite;
using QuilActors.Crypto.Files;
using SQLitePCL;

namespace QuilActors.Storage.Graphs.Pages;

/// <summary>Appends raw pages to a SQLite file without a log or auto-vacuum (see https://sqlite.org/fileformat2.html).
/// Pages are numbered from 1.</summary>
sealed class PageFile
{
    public const int PageBytes = 4096;

    /// <summary>SQLite locks bytes at 1 GiB, and stores nothing in their page.</summary>
    const uint LockPage = (1 << 30) / PageBytes + 1;

    const int ReservedBytesAt = 20, PageCountAt = 28;

    readonly SqliteVfsFile _file;
    readonly byte[] _first = new byte[PageBytes];
    uint _count;

    /// <param name="connection">Encrypts the pages if it has a key. It must stay open and run no more SQL.</param>
    public PageFile(string path, sqlite3 connection)
    {
        (_file, _count) = (new(connection), (uint)(new FileInfo(path).Length / PageBytes));
        Check(_file.Read(_first, 0));
    }

    /// <summary>A cipher keeps its nonce and tag in the rest of each page.</summary>
    public int UsableBytes => PageBytes - _first[ReservedBytesAt];

    /// <summary>The number that <see cref="Add"/> gives next.</summary>
    public uint Next => After(_count);

    public static uint After(uint page) => page + (page + 1 == LockPage ? 2u : 1u);

    public uint Add(ReadOnlySpan<byte> page)
    {
        Write(_count = Next, page);
        return _count;
    }

    public void Write(uint number, ReadOnlySpan<byte> page) => Check(_file.Write(page, (number - 1L) * PageBytes));

    /// <summary>Updates the header's page count, which makes the new pages visible to SQLite.</summary>
    public void Complete()
    {
        BinaryPrimitives.WriteUInt32BigEndian(_first.AsSpan(PageCountAt), _count);
        Write(1, _first);
    }

    static void Check(int code)
    {
        if (code != raw.SQLITE_OK)
            throw new SqliteException(raw.sqlite3_errstr(code).utf8_to_string(), code & 0xff, code);
    }
}
