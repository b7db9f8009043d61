using System.IO.Pipelines;
using System.Runtime.InteropServices;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The user's end of a command's terminal, for the command line, which makes no native calls itself.
/// </summary>
sealed class Keyboard : IDisposable
{
    readonly RawTerminal? _terminal = RawTerminal.OfInput();
    readonly Pipe _pipe = new();
    PosixSignalRegistration? _resizes;
    bool _hasEnded;

    /// <summary>Null if the output is no terminal.</summary>
    public static TerminalSize? Window
        => !Console.IsOutputRedirected && Console.WindowWidth > 0 && Console.WindowHeight > 0
            ? new(Console.WindowWidth, Console.WindowHeight) : null;

    /// <summary>Standard input as <see cref="TerminalInput"/>. If that is a terminal, it passes on each key until this
    /// is disposed.</summary>
    public Stream Open()
    {
        var keys = _terminal?.Open() ?? Console.OpenStandardInput();
        if (!OperatingSystem.IsWindows())
            _resizes = PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => SendSize());
        new Thread(() => SendKeys(keys)) { Name = "keyboard", IsBackground = true }.Start();
        return _pipe.Reader.AsStream();
    }

    public void Dispose()
    {
        _resizes?.Dispose();
        _terminal?.Dispose();
    }

    void SendSize()
    {
        if (Window is { } size)
            Send(TerminalInput.Encode(size));
    }

    void SendKeys(Stream keys)
    {
        IOException? failure = null;
        try
        {
            var buffer = new byte[4_096];
            while (keys.Read(buffer) is > 0 and var count)
                Send(TerminalInput.Encode(buffer.Take(count)));
        }
        catch (IOException fault)
        {
            failure = fault;
        }
        lock (_pipe)
        {
            _hasEnded = true;
            _pipe.Writer.Complete(failure);
        }
    }

    void Send(byte[] bytes)
    {
        lock (_pipe)
        {
            if (!_hasEnded)
                _pipe.Writer.AsStream().Write(bytes);
        }
    }
}
