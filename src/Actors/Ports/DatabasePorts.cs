using System.Collections.Concurrent;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Ports;

/// <summary>What a node needs to be the primary of databases.</summary>
sealed record DatabasePorts(IDatabaseFiles Files)
{
    /// <summary>False only in drills, which must then find lost writes.</summary>
    public bool IsGated { get; init; } = true;

    /// <summary>The open sessions, by app name.</summary>
    public ConcurrentDictionary<string, IDatabaseSession> Sessions { get; } = new(StringComparer.Ordinal);

    /// <summary>How many sessions have failed.</summary>
    public ConcurrentDictionary<DatabaseFault, long> Failures { get; } = new();

    /// <summary>The first warning about any database; null if there is none.</summary>
    public string? Problem => Sessions.OrderBy(static one => one.Key, StringComparer.Ordinal)
        .Select(static one => one.Value.Status.Problem is { } problem ? $"{one.Key}: {problem}" : null)
        .OfType<string>().FirstOrDefault();
}
