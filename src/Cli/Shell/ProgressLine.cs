using System.Diagnostics;

namespace QuilActors.Cli.Shell;

/// <summary>A line of progress on standard error: redrawn in place on a terminal, otherwise printed periodically.
/// </summary>
sealed class ProgressLine(CliContext context, ParseResult parsed)
{
    const int BarWidth = 30;

    static readonly TimeSpan OnTerminal = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan InFile = TimeSpan.FromSeconds(5);

    readonly bool _isTerminal = ReferenceEquals(context.Error, Console.Error) && !Console.IsErrorRedirected;
    readonly Stopwatch _sinceShown = Stopwatch.StartNew();
    int _drawnChars;

    public static string Bar(long done, long total)
        => $"[{new string('#', (int)(BarWidth * done / total)).PadRight(BarWidth, '.')}]";

    /// <param name="line">Is called only if an update is due.</param>
    public void Show(Func<string> line)
    {
        if (_sinceShown.Elapsed < (_isTerminal ? OnTerminal : InFile) || parsed.GetValue(context.Options.Quiet))
            return;
        _sinceShown.Restart();
        if (!_isTerminal)
        {
            context.Error.WriteLine(line());
            return;
        }
        // A line that wraps cannot be redrawn.
        var text = line().PadRight(_drawnChars);
        _drawnChars = Math.Min(text.Length, context.TerminalWidth - 1 ?? text.Length);
        context.Error.Write($"\r{text[.._drawnChars]}");
    }

    /// <summary>Leaves the terminal's line empty.</summary>
    public void Clear()
    {
        if (_drawnChars > 0)
            context.Error.Write($"\r{new string(' ', _drawnChars)}\r");
        _drawnChars = 0;
    }
}
