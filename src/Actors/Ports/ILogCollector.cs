using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Ports;

/// <param name="App">Null for a warning of the node.</param>
readonly record struct ExportedLine(string? App, AppLogLine Line);

/// <summary>The operator's collector of logs.</summary>
interface ILogCollector
{
    /// <summary>Its URL, without credentials.</summary>
    string Address { get; }

    /// <returns>Whether it has accepted all lines. Otherwise it may have any of them.</returns>
    Task<bool> SendAsync(IReadOnlyList<ExportedLine> lines);
}
