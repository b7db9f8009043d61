using System.Collections.Concurrent;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>Limits how often each token reaches the table. A token keeps its valid MAC after its invitation has ended,
/// so it must not use up the rate of another. Only tokens that a member has issued are entered. Thread-safe.</summary>
sealed class JoinRates
{
    readonly ConcurrentDictionary<string, SharedBucket> _tokens = [];

    /// <param name="token">Its hash.</param>
    public bool TryTake(string token, TimeSpan now)
        => _tokens.GetOrAdd(token, static _ => new(HostLimits.JoinsPerSecond, 2 * HostRows.HostsMax)).TryTake(1, now);
}
