using QuilActors.Actors.Admin.Journal;
using QuilActors.Gateways.Http;
using QuilActors.Storage.Events;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for the journal and its snapshots. Changes need <c>allow-write</c>.</summary>
sealed class JournalEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>The longest line of an import: a 64 MiB snapshot in Base64, plus its other fields.</summary>
    const int LineBytesMax = 90 << 20;

    const string ChangeJournal = "change its journal";

    readonly JournalDesk? _journal = JournalDesk.Of(context.System);
    readonly SnapshotShelf? _snapshots = SnapshotShelf.Of(context.System);

    JournalDesk Journal => _journal ?? throw AdminException.NotFound("this node has no journal");

    SnapshotShelf Snapshots => _snapshots ?? throw AdminException.NotFound("this node keeps no snapshots");

    public string Name => "journal";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil journal ls", "journal", ListAsync),
        PaletteCommand.Get("quil journal show", "journal/events", EventsAsync),
        PaletteCommand.Get("quil journal replay", "journal/replay", ReplayAsync),
        PaletteCommand.Get("quil journal verify", "journal/verify", VerifyAsync),
        PaletteCommand.Get("quil journal export", "journal/export", ExportAsync),
        PaletteCommand.Change("quil journal import", HttpMethods.Post, "journal/import", ImportAsync),
        PaletteCommand.Get("quil snapshot ls", "snapshots", SnapshotsAsync),
        PaletteCommand.Change("quil snapshot create", HttpMethods.Post, "snapshots", CreateSnapshotAsync),
        PaletteCommand.Change("quil snapshot delete", HttpMethods.Delete, "snapshots", DeleteSnapshotAsync),
    ];

    public async Task ListAsync(HttpContext http) => await AdminReply.JsonAsync(http,
        await Journal.ListAsync(http.Request.Query["after"].ToString(), Limit(http)), AdminJson.Default.JournalView);

    public async Task EventsAsync(HttpContext http)
    {
        var id = Id(http);
        var from = NodeEndpoints.Number(http, "from", 1, long.MaxValue, 1);
        var to = NodeEndpoints.Number(http, "to", 1, long.MaxValue, long.MaxValue);
        var page = await Journal.EventsAsync(id, from, to, Limit(http)) ?? throw NoStream(id);
        await AdminReply.JsonAsync(http, page, AdminJson.Default.JournalPageView);
    }

    public async Task ReplayAsync(HttpContext http)
    {
        var id = Id(http);
        var at = NodeEndpoints.Number(http, "at", 0, long.MaxValue, long.MaxValue);
        try
        {
            var state = await Journal.ReplayAsync(id, at) ?? throw NoActor(id);
            await AdminReply.JsonAsync(http, state, AdminJson.Default.ReplayedStateView);
        }
        catch (JournalFailedException e)
        {
            throw new AdminException(500, AdminErrors.Integrity, e.Message, "see `quil journal verify`");
        }
    }

    public Task VerifyAsync(HttpContext http)
        => JsonLines.AllAsync(http, Journal.CheckAsync(), AdminJson.Default.JournalCheckView);

    public async Task ExportAsync(HttpContext http)
    {
        var id = http.Request.Query["id"].ToString() is { Length: > 0 } one ? one : null;
        if (id is not null && await Journal.EventsAsync(id, 1, long.MaxValue, 1) is null)
            throw NoStream(id);
        await JsonLines.AllAsync(
            http, new JournalExport(context.System, Journal).RunAsync(id), AdminJson.Default.JournalRecord);
    }

    public async Task ImportAsync(HttpContext http)
    {
        context.RequireWrite(ChangeJournal);
        // An import reads the body twice. A large body is buffered in a file until the response is sent.
        http.Request.EnableBuffering();
        try
        {
            var imported = await Journal.ImportAsync(
                JsonLines.ReadAsync(http, AdminJson.Default.JournalRecord, LineBytesMax, http.RequestAborted));
            await AdminReply.JsonAsync(http, imported, AdminJson.Default.ImportedView);
        }
        catch (ImportRefusedException e)
        {
            throw new AdminException(409, AdminErrors.Conflict, e.Message, e.Hint);
        }
    }

    public async Task SnapshotsAsync(HttpContext http)
    {
        var items = new List<SnapshotView>();
        if (http.Request.Query["id"].ToString() is { Length: > 0 } id)
            items.AddRange(await Snapshots.ListAsync(id));
        else
            await foreach (var stream in Journal.StreamsAsync())
                items.AddRange(await Snapshots.ListAsync(stream.Id));
        await AdminReply.JsonAsync(http, new ItemList<SnapshotView>(items), AdminJson.Default.Snapshots);
    }

    public async Task CreateSnapshotAsync(HttpContext http)
    {
        context.RequireWrite(ChangeJournal);
        var id = Id(http);
        try
        {
            var made = await Snapshots.CreateAsync(id, context.AskTimeout) ?? throw NoActor(id);
            await AdminReply.JsonAsync(http, made, AdminJson.Default.SnapshotView, 201);
        }
        catch (NotSupportedException e)
        {
            throw new AdminException(409, AdminErrors.Conflict, e.Message);
        }
    }

    public async Task DeleteSnapshotAsync(HttpContext http)
    {
        context.RequireWrite(ChangeJournal);
        var id = Id(http);
        var number = NodeEndpoints.Number(http, "number", 1, long.MaxValue, -1);
        if (number < 0)
            throw AdminException.BadRequest("the query parameter 'number' is required");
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

    static int Limit(HttpContext http)
        => (int)NodeEndpoints.Number(http, "limit", 1, JournalDesk.PageMax, JournalDesk.PageMax);

    static string Id(HttpContext http) => http.Request.Query["id"].ToString() is { Length: > 0 } id
        ? id
        : throw AdminException.BadRequest("the query parameter 'id' is required");

    static AdminException NoStream(string id) => AdminException.NotFound($"no events of {id}", "see `quil journal ls`");

    static AdminException NoActor(string id)
        => AdminException.NotFound($"no running actor writes {id}", "see the column ACTOR of `quil journal ls`");
}
