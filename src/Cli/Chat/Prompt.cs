using System.Threading.Channels;

namespace QuilActors.Cli.Chat;

/// <summary>Reads lines while other lines are printed. On a terminal a <see cref="LineEditor"/> stays below the output;
/// otherwise lines are simply read and written.</summary>
sealed class Prompt : IDisposable
{
    const string ClearScreen = "\e[H\e[2J";

    readonly CliContext _context;
    readonly Channel<string> _typed = Channel.CreateBounded<string>(1);
    readonly LineEditor _editor = new();
    readonly PromptRow _row = new();
    readonly Lock _gate = new();

    public Prompt(CliContext context, bool isForPeople)
    {
        _context = context;
        IsTerminal = isForPeople && ReferenceEquals(context.Output, Console.Out)
            && !Console.IsInputRedirected && !Console.IsOutputRedirected;
        // A console read cannot be cancelled, so this task is abandoned on exit.
        Reading = Task.Run(ReadAsync);
    }

    public bool IsTerminal { get; }

    /// <summary>The submitted lines; completes at the end of the input.</summary>
    public ChannelReader<string> Typed => _typed.Reader;

    /// <summary>Faults if the input cannot be read.</summary>
    public Task Reading { get; }

    public void Print(string text)
    {
        lock (_gate)
        {
            _context.Output.Write(IsTerminal ? PromptRow.Erase : "");
            _context.Print(text);
            Draw();
        }
    }

    public void Dispose() => _context.Output.Write(IsTerminal ? PromptRow.Erase : "");

    async Task ReadAsync()
    {
        try
        {
            while ((IsTerminal ? Edit() : await _context.Input.ReadLineAsync()) is { } line)
                await _typed.Writer.WriteAsync(line);
        }
        finally
        {
            _typed.Writer.Complete();
        }
    }

    /// <summary>Returns the next line, or null for Ctrl-D on an empty line.</summary>
    string? Edit()
    {
        while (true)
        {
            var key = Console.ReadKey(intercept: true);
            var (action, isPasting) = (EditKeys.ActionOf(key), Console.KeyAvailable);
            lock (_gate)
            {
                if (action == EditAction.DeleteOrQuit && _editor.Text.Length == 0)
                    return null;
                if (action == EditAction.ClearScreen)
                    _context.Output.Write(ClearScreen);
                var line = _editor.Press(key);
                if (!isPasting && !char.IsHighSurrogate(key.KeyChar))
                    Draw();
                if (line is not null)
                    return line;
            }
        }
    }

    void Draw()
    {
        if (IsTerminal && _context.TerminalWidth is { } width)
            _context.Output.Write(_row.Render(_editor.Text, _editor.Cursor, width));
    }
}
