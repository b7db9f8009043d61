using System.Text;
using SQLitePCL;

namespace QuilActors.Cli.Apps;

/// <summary>Reads statements from a terminal, a pipe or an argument. Only at a terminal does it go on after an error.
/// </summary>
sealed class SqlShell(CliContext context, ParseResult parsed, SqlClient client)
{
    const string Help = "end statements with a semicolon; the commands are .tables, .schema [TABLE] and .quit";
    const string OwnObjects = "FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*'";

    /// <summary>A script is sent in batches, which share a replication round.</summary>
    const int BatchChars = 256 << 10;

    static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(50);

    readonly SqlPrinter _printer = new(context, context.Printer(parsed));
    readonly VerbatimLines _lines = new(context.Input);
    readonly StringBuilder _batch = new(), _statement = new();
    long _changes;

    /// <param name="sql">Null to read standard input.</param>
    public async Task RunAsync(string app, string? sql, CancellationToken cancel)
    {
        Batteries_V2.Init();
        try
        {
            await (sql is null && context.IsInteractive ? PromptAsync(app, cancel) : RunScriptAsync(sql, cancel));
        }
        finally
        {
            if (client.InTransaction)
                context.Complain("the open transaction is rolled back");
            await client.AbortAsync();
        }
    }

    static string Translate(string command) => command.Split(' ', 2, StringSplitOptions.TrimEntries) switch
    {
        [".tables"] => $"SELECT name {OwnObjects} AND type IN ('table', 'view') ORDER BY name;",
        [".schema"] => $"SELECT sql || ';' AS sql {OwnObjects};",
        [".schema", var table] => $"SELECT sql || ';' AS sql {OwnObjects} "
            + $"AND tbl_name LIKE '{table.Replace("'", "''", StringComparison.Ordinal)}';",
        _ => throw new CliException(ExitCode.Usage, "Usage", $"there is no command {command}", Help),
    };

    async Task PromptAsync(string app, CancellationToken cancel)
    {
        await SendAsync(isLast: false, cancel);
        context.Say(parsed, Help);
        while (true)
        {
            var prompt = _statement.Length > 0 ? "..." : client.InTransaction ? $"{app}*" : app;
            await context.Error.WriteAsync($"{prompt}> ", cancel);
            try
            {
                if (!Add(await _lines.ReadAsync(cancel)))
                    break;
                if (_batch.Length == 0)
                    continue;
                await SendAsync(isLast: false, cancel);
                Finish();
            }
            catch (CliException failed)
            {
                context.Complain($"error: {failed.Message}{(failed.Hint is { } hint ? $"; {hint}" : "")}");
            }
        }
    }

    /// <summary>Unlike at a terminal, the last statement needs no semicolon.</summary>
    async Task RunScriptAsync(string? sql, CancellationToken cancel)
    {
        if (sql is null)
            await ReadScriptAsync(cancel);
        else
            Add(sql);
        _batch.Append(_statement);
        await SendAsync(isLast: true, cancel);
        Finish();
    }

    async Task ReadScriptAsync(CancellationToken cancel)
    {
        Task<string?> line;
        do
        {
            line = _lines.ReadAsync(cancel);
            if (_batch.Length >= BatchChars || (_batch.Length > 0 && !line.IsCompleted
                && await Task.WhenAny(line, Task.Delay(BatchDelay, cancel)) != line))
                await SendAsync(isLast: false, cancel);
        }
        while (Add(await line));
    }

    /// <returns>False at the end of the input.</returns>
    bool Add(string? line)
    {
        if (line is null)
            return false;
        switch (_statement.Length == 0 ? line.Trim().TrimEnd(';') : null)
        {
            case ".quit" or ".exit":
                return false;
            case ".help":
                context.Complain(Help);
                return true;
            case ['.', ..] command:
                line = Translate(command);
                break;
        }
        var mayEnd = _statement.Length == 0 || line.Contains(';', StringComparison.Ordinal);
        if (_statement.Append(line).Append('\n').Length > SqlRequest.BytesMax)
            throw SqlClient.TooLarge();
        // After a semicolon, blank lines and comments count as complete too.
        if (mayEnd && raw.sqlite3_complete($";{_statement}") != 0)
        {
            _batch.Append(_statement);
            _statement.Clear();
        }
        return true;
    }

    async Task SendAsync(bool isLast, CancellationToken cancel)
    {
        var sql = _batch.ToString();
        _batch.Clear();
        _changes += await client.RunAsync(sql, isLast, _printer.Add, cancel);
    }

    void Finish()
    {
        _printer.Finish(_changes);
        if (_changes > 0 && context.Printer(parsed).IsTable)
            context.Say(parsed, $"changed {Units.Count(_changes, "row")}");
        _changes = 0;
    }
}
