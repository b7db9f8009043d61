using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Host;

/// <summary>Operator access to a journal, through a running node's API or a stopped node's storage.</summary>
interface IJournalAccess : IAsyncDisposable
{
    /// <summary>Returns a page of the streams whose ids sort after <paramref name="after"/>.</summary>
    Task<JournalView> ListAsync(string after, CancellationToken cancel);

    /// <summary>A page of one stream; null for an unknown id.</summary>
    Task<JournalPageView?> EventsAsync(string id, long from, long to, CancellationToken cancel);

    /// <summary>Checks the database file, then each stream.</summary>
    IAsyncEnumerable<JournalCheckView> CheckAsync(CancellationToken cancel);

    /// <summary>Who was paid by which frame, and for what.</summary>
    IAsyncEnumerable<FrameAccountView> ExplainAsync(AccountQuery query, CancellationToken cancel);

    /// <summary>What the node itself earned, frame by frame.</summary>
    /// <param name="since">How far back, as <see cref="Since"/> reads it.</param>
    /// <param name="cancel">Cancels the operation.</param>
    /// <exception cref="SetupException">The duration is invalid, or the journal's owner is unknown.</exception>
    Task<IReadOnlyList<EarningEntryView>> HistoryAsync(string since, CancellationToken cancel);

    /// <summary>Events and snapshots of one stream, or of all when <paramref name="id"/> is null.</summary>
    IAsyncEnumerable<JournalRecord> ExportAsync(string? id, CancellationToken cancel);

    /// <summary>Imports exported records, unless they conflict with a stream's history.</summary>
    /// <param name="records">Enumerated once or twice.</param>
    /// <param name="cancel">Cancels the operation.</param>
    /// <exception cref="SetupException">The journal of a stopped node refuses it.</exception>
    Task<ImportedView> ImportAsync(IAsyncEnumerable<JournalRecord> records, CancellationToken cancel);
}
