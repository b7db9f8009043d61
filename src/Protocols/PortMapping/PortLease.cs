using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.PortMapping;

/// <summary>The state of one port's mapping: what may be announced, when to ask again, and what to tell the operator.
/// Asking often finds a restarted router and a new outside address, without listening to the network.</summary>
/// <param name="Port">The port on this machine.</param>
sealed record PortLease(ushort Port)
{
    /// <summary>A mapping is given up after this many failures in a row, so a lost packet changes no offer.</summary>
    public const int FailuresMax = 3;

    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(30);

    const string OrRelay = "or use a relay (quil.p2p.relays)";
    const string OrByHand = $"forward the port by hand and set quil.p2p.announce, {OrRelay}";

    static readonly ExponentialBackoff Retry = new(TimeSpan.FromSeconds(5), TimeSpan.FromMinutes(1));

    /// <summary>The last mapping, also after it was given up, since the router may still have it.</summary>
    public (NatRouter Router, MappingGrant Grant)? Last { get; private init; }

    /// <summary>The mapping that is believed to work.</summary>
    public MappingGrant? Held => Failures < FailuresMax ? Last?.Grant : null;

    public Multiaddr? Address => Held is { } held ? Multiaddr.Tcp(held.Outside, held.Port) : null;

    /// <summary>The outside port to ask for.</summary>
    public ushort Suggested => Last?.Grant.Port ?? Port;

    public bool HasFailed => Held is null && Failure is { Fault: not MappingFault.Unneeded };

    /// <summary>The time until the router is asked again.</summary>
    public TimeSpan Pause => Failures > 0 ? Retry.At(Failures - 1)
        : Held is { Seconds: > 0 and var seconds } && TimeSpan.FromSeconds(seconds / 2) < CheckInterval
            ? TimeSpan.FromSeconds(Math.Max(seconds / 2, Retry.First.Seconds)) : CheckInterval;

    /// <summary>What the router does, or the cause and remedy of a failure.</summary>
    public string Report => Held is not { } held ? Explain(Failure)
        : $"the router {Last!.Value.Router.Address} forwards {held.Outside}:{held.Port} to port {Port}, by "
            + NameOf(held.Protocol) + (held.Port == Port ? "" : $"; its own port {Port} was taken or not allowed");

    NatRouter? Asked { get; init; }

    MappingFailure? Failure { get; init; }

    int Failures { get; init; }

    Instant RenewedAt { get; init; }

    public static string NameOf(MappingProtocol protocol)
        => protocol switch { MappingProtocol.Pcp => "PCP", MappingProtocol.NatPmp => "NAT-PMP", _ => "UPnP" };

    /// <summary>Whether a mapping that the router still lists must be renewed. Some routers list the original lifetime
    /// instead of the rest, so the own clock counts too.</summary>
    /// <param name="listedSeconds">Zero if it does not expire.</param>
    public bool IsRenewalDue(uint listedSeconds, Instant now)
        => Held is not { } held || listedSeconds is > 0 and < MappingOutcome.LifetimeSeconds / 2
            || (held.Seconds > 0 && now - RenewedAt >= TimeSpan.FromSeconds(MappingOutcome.LifetimeSeconds / 2));

    /// <param name="router">Null if there is none.</param>
    public PortLease After(NatRouter? router, MappingOutcome outcome, Instant now)
    {
        if (outcome is not MappingGrant grant)
        {
            var failures = int.CreateSaturating(Failures + 1L);
            return this with { Asked = router, Failure = (MappingFailure)outcome, Failures = failures };
        }
        Invariant.Require(router is not null && grant.Port > 0 && MappingOutcome.FailureOf(grant.Outside) is null,
            "only a port at a router's public address is announced");
        return new(Port) { Last = (router!, grant), RenewedAt = grant.WasLookedUp ? RenewedAt : now };
    }

    string Explain(MappingFailure? failure) => failure?.Fault switch
    {
        null => $"it is asking the router to forward port {Port}",
        MappingFault.Unneeded => $"this machine has the public address {Asked!.Local}, so no port is mapped",
        MappingFault.NoRouter => $"port {Port} cannot be mapped, because no IPv4 router is in the network of "
            + "quil.p2p.listen; check that setting and the machine's connection",
        MappingFault.Silent => $"the router {Asked!.Address} does not answer by PCP, NAT-PMP or UPnP; enable one of "
            + $"them in its settings, and let this machine's firewall accept its UDP packets; otherwise {OrByHand}",
        MappingFault.Refused => $"the router {Asked!.Address} refuses to forward port {Port} ({failure.Detail}); allow "
            + $"port mapping for {Asked.Local} in its settings; otherwise {OrByHand}",
        MappingFault.Taken => $"port {Port} is taken on the router {Asked!.Address}, and it grants no other one "
            + $"({failure.Detail}); remove unused forwardings in its settings, or change the port of quil.p2p.listen",
        MappingFault.NoAddress => $"the router {Asked!.Address} has no public address: it is offline, or behind "
            + "another router or carrier-grade NAT; check its connection, ask the provider for a public IPv4 address, "
            + OrRelay,
        _ => $"the router {Asked!.Address} has the private outside address {failure.Detail}, so it is behind another "
            + "router or carrier-grade NAT; connect to the outer router, ask the provider for a public IPv4 address, "
            + OrRelay,
    };
}
