namespace QuilActors.Storage.Events;

/// <summary>The event store. Actors reach it through the persistence plugin or <c>IIo</c>, never directly from a
/// handler. Calls may overlap; writes of one persistence id are applied in call order. An I/O fault throws, which fails
/// the write or recovery.</summary>
interface IJournal
{
    /// <summary>Commits each <see cref="StoredWrite"/> atomically and completes when all are decided. Must not block,
    /// because it is called on an actor's thread.</summary>
    /// <returns>One result per write, in the order of <paramref name="batch"/>.</returns>
    ValueTask<WriteResult[]> Write(IReadOnlyList<StoredWrite> batch);

    /// <summary>The rows of <paramref name="id"/> with <paramref name="from"/> &lt;= number &lt;= <paramref name="to"/>
    /// in ascending order, at most <paramref name="max"/>, without deleted ones.</summary>
    IAsyncEnumerable<JournalRow> Replay(string id, long from, long to, long max);

    /// <summary>The highest number ever stored for <paramref name="id"/>, also after deletion; 0 for an unknown id.
    /// </summary>
    ValueTask<long> Highest(string id);

    /// <summary>Deletes the rows with number &lt;= <paramref name="n"/>; idempotent; <see cref="Highest"/> stays.
    /// </summary>
    ValueTask DeleteTo(string id, long n);
}
