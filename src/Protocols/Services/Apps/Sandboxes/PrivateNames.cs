namespace QuilActors.Protocols.Services.Apps;

/// <summary>The names by which a sandbox reaches linked apps, and services on another machine.</summary>
/// <param name="PortsOf">Null for any other name. It is called on any thread, and follows the app's links.</param>
/// <param name="HasAny">Whether there is such a name at the start.</param>
sealed record PrivateNames(string App, long Serial, Func<string, IReadOnlyList<int>?> PortsOf, bool HasAny)
{
    /// <summary>Carries the sandbox's socket through a tunnel, and returns when that has ended. It throws a
    /// <see cref="Refusal"/> if there is none.</summary>
    public Func<Stream, LinkUse, CancellationToken, Task> ServeAsync { get; init; }
        = static (_, _, _) => throw new Refusal(Refusal.Unavailable, "this machine has no tunnels");
}
