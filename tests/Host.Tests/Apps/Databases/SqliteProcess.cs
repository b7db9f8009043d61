using System.Diagnostics;
using System.Text.Json;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Apps;

/// <summary>Stands in for an app: another process, with its own version of SQLite and no busy timeout.</summary>
sealed class SqliteProcess(string path, string options = "") : IDisposable
{
    const string Python = "/usr/bin/python3";
    const string Script = """
        import json, sqlite3, sys
        db = sqlite3.connect(sys.argv[1], uri=True, timeout=0, isolation_level=None)
        for line in sys.stdin:
            script, times = json.loads(line)
            try:
                for statement in script.split(";") * times:
                    rows = db.execute(statement).fetchall()
                print(*(rows[0] if rows else ()), flush=True)
            except sqlite3.Error as error:
                print("error:", error, flush=True)
        """;

    readonly Process _process = Process.Start(new ProcessStartInfo(Python, ["-c", Script, $"file:{path}?{options}"])
    {
        RedirectStandardInput = true,
        RedirectStandardOutput = true,
    })!;

    public static string? SkipReason => OperatingSystem.IsLinux() && File.Exists(Python) ? null : $"needs {Python}";

    /// <returns>The first row of the last statement, or an error.</returns>
    public async Task<string?> TryAsync(string script, int times = 1)
    {
        await _process.StandardInput.WriteLineAsync($"[\"{JsonEncodedText.Encode(script)}\", {times}]");
        return await _process.StandardOutput.ReadLineAsync().WaitAsync(Hang.Limit);
    }

    public async Task<string?> RunAsync(string script, int times = 1)
    {
        var result = await TryAsync(script, times);
        Assert.True(result?.StartsWith("error:", StringComparison.Ordinal) == false, result);
        return result;
    }

    public void Kill()
    {
        _process.Kill();
        _process.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }
}

sealed class SqliteFactAttribute : FactAttribute
{
    public SqliteFactAttribute() => Skip = SqliteProcess.SkipReason;
}

sealed class SqliteTheoryAttribute : TheoryAttribute
{
    public SqliteTheoryAttribute() => Skip = SqliteProcess.SkipReason;
}
