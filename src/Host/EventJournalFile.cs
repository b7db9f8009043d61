using System.Runtime.CompilerServices;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Journal;

namespace QuilActors.Host;

/// <summary>A SQLite file with the old table <c>event_journal</c>, as records for an import.</summary>
static class EventJournalFile
{
    /// <summary>Whether it is a SQLite file at all.</summary>
    public static bool IsOne(string file)
    {
        var magic = "SQLite format 3\0"u8;
        Span<byte> begin = stackalloc byte[magic.Length];
        using var stream = File.OpenRead(file);
        return stream.ReadAtLeast(begin, begin.Length, throwOnEndOfStream: false) == begin.Length
            && begin.SequenceEqual(magic);
    }

    /// <exception cref="SetupException">It has no such table, or cannot be read.</exception>
    public static async IAsyncEnumerable<JournalRecord> ReadAsync(
        string file, [EnumeratorCancellation] CancellationToken cancel)
    {
        await using var rows = EventJournalTable.ReadAsync(file, cancel).GetAsyncEnumerator(cancel);
        while (await NextAsync(rows))
            yield return JournalExport.RecordOf(rows.Current.Id, rows.Current.Row);
    }

    static async Task<bool> NextAsync<T>(IAsyncEnumerator<T> rows)
    {
        try
        {
            return await rows.MoveNextAsync();
        }
        catch (JournalFaultException e)
        {
            throw StartErrors.Explain(e)!;
        }
    }
}
