using QuilActors.Protocols.Services;

namespace QuilActors.Cli.Apps;

/// <summary>One SQL session on an app's primary.</summary>
sealed class SqlClient(AdminClient admin, LinesRoute<SqlEvent> route)
{
    static readonly TimeSpan CloseMax = TimeSpan.FromSeconds(5);

    string? _session;

    public bool InTransaction { get; private set; }

    /// <param name="isLast">Whether the session ends after these statements.</param>
    /// <returns>The number of changed rows.</returns>
    /// <exception cref="CliException">A statement failed.</exception>
    public async Task<long> RunAsync(string sql, bool isLast, Action<SqlEvent> onResult, CancellationToken cancel)
    {
        var request = new SqlRequest(sql, _session, KeepsSession: !isLast);
        var json = AppDatabaseJson.Default.Encode(request);
        if (json.Length > SqlRequest.BytesMax)
            throw TooLarge();
        using var body = new ByteArrayContent(json) { Headers = { ContentType = new("application/json") } };
        var (last, session) = (new SqlEvent(), (string?)null);
        await foreach (var line in admin.LinesAsync(route, body, cancel))
        {
            (last, session) = (line, line.Session ?? session);
            onResult(line);
        }
        (_session, InTransaction) = (last.InTransaction is null ? null : session, last.InTransaction == true);
        return last switch
        {
            { InTransaction: null } => throw new CliException(ExitCode.Unavailable, "OutcomeUnknown",
                $"{last.Error ?? "the primary stopped"}, so the statements may or may not have been committed",
                "check the data before you repeat them"),
            { Error: { } error } => throw new CliException(ExitCode.Failed, "SqlError", error),
            _ => last.Changes ?? 0,
        };
    }

    /// <summary>Ends the session if it is still open, which rolls back its transaction.</summary>
    public async Task AbortAsync()
    {
        using var limit = new CancellationTokenSource(CloseMax);
        try
        {
            if (_session is not null)
                await RunAsync("", isLast: true, static _ => { }, limit.Token);
        }
        catch (Exception fault) when (fault is CliException or OperationCanceledException)
        {
            // The primary also ends an idle session by itself.
        }
    }

    public static CliException TooLarge() => new(ExitCode.Usage, "TooLarge",
        $"a statement may have {SqlRequest.BytesMax >> 20} MiB", "load large values with `quil app db import`");
}
