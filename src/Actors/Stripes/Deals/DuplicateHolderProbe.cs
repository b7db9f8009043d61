using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Whether a seller may replace the addresses and the signing key that its market has for it.</summary>
/// <param name="Problem">Set while another copy runs; null also while that is unknown.</param>
sealed record CopyStanding(bool IsOnlyCopy, string? Problem = null)
{
    public static readonly CopyStanding Unknown = new(false), Only = new(true);
}

/// <summary>Tells a seller that has moved from one that was copied, by dialling its own key at the addresses of its
/// offer. Accounts stay with an original that answers, so a copy lacks their newer pieces. One call at a time.
/// </summary>
sealed class DuplicateHolderProbe(ActorSystem system, IActorRef net, Bytes32 key)
{
    static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    (CopyStanding Standing, Instant At)? _met;

    /// <param name="offered">The addresses of the offer that this process does not announce.</param>
    public async Task<CopyStanding> RunAsync(IEnumerable<string> offered)
    {
        var addresses = Visitors.AddressesOf(PeerId.FromEd25519(key.ToArray()), offered);
        if (addresses is [])
            return CopyStanding.Only;
        var ended = await net.TryAsk(new DialDuplicate(addresses), Timeout) as DialEnded;
        var now = Clock.Steady(system);
        if (ended is { Fault: null })
            _met = (new CopyStanding(false, ProblemOf(ended.Address)), now);
        // The original may only be restarting.
        if (_met is var (standing, at) && now - at < NetLimits.TwinGoneAfter)
            return standing;
        return ended is null or { Fault: DialScheduler.InProgress } ? CopyStanding.Unknown : CopyStanding.Only;
    }

    static string ProblemOf(Multiaddr original)
        => $"another copy of this holder runs at {original.WithPeer(null)}, and accounts store there; stop this one "
            + "(`quil stop`), or it takes over once the other has stopped, without the newer pieces";
}
