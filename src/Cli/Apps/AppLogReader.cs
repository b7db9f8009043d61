using System.Runtime.CompilerServices;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Pages through an app's log and prints it.</summary>
/// <param name="app">Empty for the warnings of the nodes.</param>
sealed class AppLogReader(CliContext context, AdminClient admin, Printer print, string app)
{
    string? _cursor;
    IReadOnlyList<string> _unreachable = [];

    public string App => app;

    public long? SinceSeconds { get; init; }

    /// <summary>A timestamp.</summary>
    public string? Until { get; init; }

    public string? Grep { get; init; }

    public string? CallId { get; init; }

    public string? Service { get; init; }

    /// <summary>One of the <see cref="LogParts"/>; null for the output.</summary>
    public string? Part { get; init; }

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
                context.Complain($"quil: {node} did not respond, so some of its lines may be missing");
            (_cursor, _unreachable) = (page.Cursor, page.Unreachable);
            LinesRead += page.Items.Count;
            foreach (var line in page.Items)
                yield return line;
        }
        while (page.HasMore);
    }

    AdminRoute<AppLogPageView> NextPage()
    {
        var isFiltered = (SinceSeconds, CallId, Grep, _cursor) is not (null, null, null, null);
        var route = app.Length == 0 ? LogRoutes.Search : AppCallRoutes.ReadLog.With(AppRoutes.App, app)
            .With(AppCallRoutes.Call, CallId).With(AppProcessRoutes.Service, Service).With(AppCallRoutes.Part, Part);
        return route.With(AppCallRoutes.Seconds, SinceSeconds).With(AppCallRoutes.Until, Until)
            .With(AppCallRoutes.Grep, Grep).With(AppCallRoutes.Cursor, _cursor)
            .With(AppCallRoutes.Limit, isFiltered ? AppLogQuery.LimitMax : RecentLines);
    }

    string Format(AppLogLineView line)
    {
        var showsId = line.CallId.Length > 0 && (line.Outcome is not null || print.Format == OutputFormat.Wide);
        return $"{print.Time(line.Time)} {line.Node} {line.Text}{(showsId ? $" (call {line.CallId})" : "")}";
    }
}
