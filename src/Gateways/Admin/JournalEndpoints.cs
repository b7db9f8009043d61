using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Inspection;
using QuilActors.Gateways.Http;
using QuilActors.Storage.Plugins;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for the journal and its snapshots. Changes need <c>allow-write</c>.</summary>
sealed class JournalEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>The longest line of an import: a 64 MiB snapshot in Base64, plus its other fields.</summary>
    const int LineBytesMax = 90 << 20;

    readonly JournalAdmin? _journal = JournalAdmin.Of(context.System);
    readonly SnapshotAdmin? _snapshots = SnapshotAdmin.Of(context.System);

    JournalAdmin Journal => _journal ?? throw AdminException.NotFound("this node has no journal");

    SnapshotAdmin Snapshots => _snapshots ?? throw AdminException.NotFound("this node keeps no snapshots");

    public string Name => "journal";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        JournalRoutes.List.Handle(ListAsync),
        JournalRoutes.ListEvents.Handle(EventsAsync),
        JournalRoutes.Replay.Handle(ReplayAsync),
        JournalRoutes.Verify.HandleRaw(VerifyAsync),
        JournalRoutes.Export.HandleRaw(ExportAsync),
        JournalRoutes.Import.Handle(ImportAsync),
        JournalRoutes.ListSnapshots.Handle(SnapshotsAsync),
        JournalRoutes.CreateSnapshot.Handle(CreateSnapshotAsync),
        JournalRoutes.DeleteSnapshot.HandleRaw(DeleteSnapshotAsync),
    ];

    public async Task<JournalView> ListAsync(HttpContext http)
    {
        // Neither a cursor nor the length of a page may depend on the hidden streams.
        var (after, limit) = (http.Text(JournalRoutes.After), Limit(http));
        var page = await Journal.ListAsync(IsShown(http, after) ? after : PrivateActors.AfterStreams, limit);
        var before = page.Items.TakeWhile(stream => IsShown(http, stream.Id)).ToList();
        if (before.Count == page.Items.Count)
            return page;
        var rest = await Journal.ListAsync(PrivateActors.AfterStreams, limit - before.Count);
        return rest with { Items = [.. before, .. rest.Items] };
    }

    public async Task<JournalPageView> EventsAsync(HttpContext http)
    {
        var id = http.RequiredText(JournalRoutes.Id);
        var from = http.OptionalNumber(JournalRoutes.From) ?? 1;
        var to = http.OptionalNumber(JournalRoutes.To) ?? long.MaxValue;
        return await Journal.EventsAsync(id, from, to, Limit(http)) ?? throw NoStream(id);
    }

    public async Task<ReplayedStateView> ReplayAsync(HttpContext http)
    {
        var id = http.RequiredText(JournalRoutes.Id);
        var at = http.OptionalNumber(JournalRoutes.At) ?? long.MaxValue;
        try
        {
            return await Journal.ReplayAsync(id, at) ?? throw NoActor(id);
        }
        catch (JournalFailedException e)
        {
            throw new AdminException(500, AdminErrors.Integrity, e.Message, "see `quil journal verify`");
        }
    }

    public Task VerifyAsync(HttpContext http) => JsonLines.AllAsync(
        http, Journal.CheckAsync().Where(stream => IsShown(http, stream.Id)), JournalRoutes.Verify.Line);

    public async Task ExportAsync(HttpContext http)
    {
        var id = http.OptionalText(JournalRoutes.OnlyId);
        if (id is not null && await Journal.EventsAsync(id, 1, long.MaxValue, 1) is null)
            throw NoStream(id);
        await JsonLines.AllAsync(
            http, new JournalExport(context.System, Journal).RunAsync(id), JournalRoutes.Export.Line);
    }

    public async Task<ImportedView> ImportAsync(HttpContext http)
    {
        // An import reads the body twice. A large body is buffered in a file until the response is sent.
        http.Request.EnableBuffering();
        try
        {
            return await Journal.ImportAsync(
                JsonLines.ReadAsync(http, JournalRoutes.Export.Line, LineBytesMax, http.RequestAborted));
        }
        catch (ImportRefusedException e)
        {
            throw new AdminException(409, AdminErrors.Conflict, e.Message, e.Hint);
        }
    }

    public async Task<ItemList<SnapshotView>> SnapshotsAsync(HttpContext http)
    {
        var items = new List<SnapshotView>();
        if (http.OptionalText(JournalRoutes.OnlyId) is { } id)
            items.AddRange(await Snapshots.ListAsync(id));
        else
            await foreach (var stream in Journal.StreamsAsync())
                items.AddRange(await Snapshots.ListAsync(stream.Id));
        return new ItemList<SnapshotView>(items.FindAll(snapshot => IsShown(http, snapshot.Id)));
    }

    public async Task<SnapshotView> CreateSnapshotAsync(HttpContext http)
    {
        var id = http.RequiredText(JournalRoutes.Id);
        try
        {
            return await Snapshots.CreateAsync(id, context.AskTimeout) ?? throw NoActor(id);
        }
        catch (NotSupportedException e)
        {
            throw new AdminException(409, AdminErrors.Conflict, e.Message);
        }
    }

    public async Task DeleteSnapshotAsync(HttpContext http)
    {
        var id = http.RequiredText(JournalRoutes.Id);
        var number = http.Number(JournalRoutes.Number);
        try
        {
            if (!await Snapshots.DeleteAsync(id, number))
                throw AdminException.NotFound($"no snapshot {number} of {id}", "see `quil snapshot ls`");
        }
        catch (InvalidOperationException e)
        {
            throw new AdminException(409, AdminErrors.Conflict, e.Message);
        }
        http.Response.StatusCode = 204;
    }

    static bool IsShown(HttpContext http, string id)
        => AdminCaller.Of(http).IsNodeOperator || !PrivateActors.IsStream(id);

    static int Limit(HttpContext http) => (int)http.Number(JournalRoutes.Limit);

    static AdminException NoStream(string id) => AdminException.NotFound($"no events of {id}", "see `quil journal ls`");

    static AdminException NoActor(string id)
        => AdminException.NotFound($"no running actor writes {id}", "see the column ACTOR of `quil journal ls`");
}
