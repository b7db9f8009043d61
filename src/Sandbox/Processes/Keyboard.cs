using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The user's end of a container's terminal, for the command line, which makes no native calls itself.
/// </summary>
sealed class Keyboard : IDisposable
{
    readonly RawTerminal? _terminal = RawTerminal.OfInput();

    /// <summary>Standard input. If that is a terminal, it passes on each key until this is disposed.</summary>
    public Stream Open() => _terminal?.Open() ?? Console.OpenStandardInput();

    public void Dispose() => _terminal?.Dispose();
}
