using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The node, or the pool of hosts, for which an app is built.</summary>
/// <param name="Platform">Such as <c>linux-x64</c>.</param>
/// <param name="HasAsync">Asks whether it can run an app that needs a runtime.</param>
sealed record BuildTarget(string Platform, Func<InstalledRuntime, Task<bool>> HasAsync);
