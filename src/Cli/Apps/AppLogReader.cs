using System.Runtime.CompilerServices;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Pages through an app's log and prints it.</summary>
sealed class AppLogReader(CliContext context, AdminClient admin, Printer print, string app)
{
    string? _cursor;
    IReadOnlyList<string> _unreachable = [];

    public string App => app;

    public long? SinceSeconds { get; init; }

    public string? CallId { get; init; }

    public string? Service { get; init; }

    /// <summary>How far back to start if there is no filter.</summary>
    public int RecentLines { get; init; } = AppLogQuery.LimitMax;

    public long LinesRead { get; private set; }

    /// <summary>Prints the existing lines, which are one document in JSON and YAML.</summary>
    public Task PrintAllAsync(CancellationToken cancel)
        => print.Stream(ReadAsync(cancel), AppViewJson.Default.AppLogLineView, Format);

    /// <summary>Prints the lines that were added since the last call.</summary>
    public async Task PrintNewAsync(CancellationToken cancel)
    {
        await foreach (var line in ReadAsync(cancel))
            print.Line(line, AppViewJson.Default.AppLogLineView, Format);
    }

    async IAsyncEnumerable<AppLogLineView> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        AppLogPageView page;
        do
        {
            page = await admin.CallAsync(NextPage(), cancel);
            foreach (var node in page.Unreachable.Except(_unreachable))
                context.Complain($"quil: {node} did not respond, so its lines are missing");
            (_cursor, _unreachable) = (page.Cursor, page.Unreachable);
            LinesRead += page.Items.Count;
            foreach (var line in page.Items)
                yield return line;
        }
        while (page.HasMore);
    }

    AdminRoute<AppLogPageView> NextPage()
    {
        var limit = (SinceSeconds, CallId, _cursor) is (null, null, null) ? RecentLines : AppLogQuery.LimitMax;
        return AppCallRoutes.ReadLog.With(AppRoutes.App, app).With(AppCallRoutes.Seconds, SinceSeconds)
            .With(AppCallRoutes.Call, CallId).With(AppCallRoutes.Cursor, _cursor).With(AppCallRoutes.Limit, limit)
            .With(AppProcessRoutes.Service, Service);
    }

    string Format(AppLogLineView line)
    {
        var showsId = line.CallId.Length > 0 && (line.Outcome is not null || print.Format == OutputFormat.Wide);
        return $"{print.Time(line.Time)} {line.Node} {line.Text}{(showsId ? $" (call {line.CallId})" : "")}";
    }
}
