using System.Net;
using System.Text.Json;
using QuilActors.Host;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Cli.Journal;

/// <summary>The journal of a running node, over its admin API.</summary>
sealed class RemoteJournal(AdminClient admin) : IJournalAccess
{
    public Task<JournalView> ListAsync(string after, CancellationToken cancel)
        => admin.CallAsync(JournalRoutes.List.With(JournalRoutes.After, after), cancel);

    public async Task<JournalPageView?> EventsAsync(string id, long from, long to, CancellationToken cancel)
        => await admin.CallAsync(JournalRoutes.ListEvents.With(JournalRoutes.Id, id).With(JournalRoutes.From, from)
            .With(JournalRoutes.To, to), cancel);

    public IAsyncEnumerable<JournalCheckView> CheckAsync(CancellationToken cancel)
        => admin.LinesAsync(JournalRoutes.Verify, cancel);

    public IAsyncEnumerable<FrameAccountView> ExplainAsync(AccountQuery query, CancellationToken cancel)
        => admin.LinesAsync(EarningRoutes.Explain.With(EarningRoutes.From, query.From).With(EarningRoutes.To, query.To)
            .With(EarningRoutes.Epoch, query.Epoch)
            .With(EarningRoutes.Profile, string.Join(',', query.Profiles.Select(profile => profile.Name))), cancel);

    public async Task<IReadOnlyList<EarningEntryView>> HistoryAsync(string since, CancellationToken cancel)
        => (await admin.CallAsync(EarningRoutes.ListHistory.With(EarningRoutes.Since, since), cancel)).Items;

    public IAsyncEnumerable<JournalRecord> ExportAsync(string? id, CancellationToken cancel)
        => admin.LinesAsync(JournalRoutes.Export.With(JournalRoutes.OnlyId, id), cancel);

    public Task<ImportedView> ImportAsync(IAsyncEnumerable<JournalRecord> records, CancellationToken cancel)
        => admin.UploadAsync(JournalRoutes.Import, new Lines(records, cancel), cancel);

    public ValueTask DisposeAsync()
    {
        admin.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>A body that is written while the records are read.</summary>
    sealed class Lines(IAsyncEnumerable<JournalRecord> records, CancellationToken cancel) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await foreach (var record in records.WithCancellation(cancel))
            {
                await JsonSerializer.SerializeAsync(stream, record, AdminJson.Default.JournalRecord, cancel);
                await stream.WriteAsync("\n"u8.ToArray(), cancel);
            }
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
