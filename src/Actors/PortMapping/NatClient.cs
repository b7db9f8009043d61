using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.PortMapping;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.PortMapping;

/// <summary>One attempt to map or remove a port, by whichever protocol the router supports.</summary>
sealed class NatClient(INatLink link, NatRouter router, PortLease lease, Bytes32 nonce, CancellationToken cancel)
{
    /// <summary>While a mapping is held, only its protocol is used, so that a lost packet makes no second one.
    /// </summary>
    public async Task<MappingOutcome> MapAsync(Instant now)
    {
        if (IpReach.Of(router.Local) == Reach.Everywhere)
            return new MappingFailure(MappingFault.Unneeded);
        var worst = MappingFailure.Silent;
        foreach (var protocol in lease.Held is { } held ? [held.Protocol] : Enum.GetValues<MappingProtocol>())
        {
            var outcome = protocol == MappingProtocol.Upnp
                ? await new UpnpClient(link, router, lease, cancel).MapAsync(now) : await MapAsync(protocol);
            if (outcome is not MappingFailure failure)
                return outcome;
            worst = worst.Or(failure);
        }
        return worst;
    }

    /// <returns>Whether the router has confirmed that the mapping is gone.</returns>
    public async Task<bool> RemoveAsync(MappingGrant grant) => grant.Service is { } service
        ? await new UpnpClient(link, router, lease, cancel).RemoveAsync(service, grant.Port)
        : await RequestAsync(grant.Protocol, grant.Outside, 0, 0) is MappingGrant { Seconds: 0 };

    async Task<MappingOutcome> MapAsync(MappingProtocol protocol)
    {
        // PCP names the outside address only with the mapping.
        var outside = IPAddress.Any;
        if (protocol == MappingProtocol.NatPmp)
        {
            var answer = await AskAsync(NatPmp.AddressRequest, static bytes => NatPmp.ReadAddress(bytes));
            if (answer is not MappingGrant named)
                return answer;
            if (MappingOutcome.FailureOf(outside = named.Outside) is { } unusable)
                return unusable;
        }
        var outcome = await RequestAsync(protocol, outside, lease.Suggested, MappingOutcome.LifetimeSeconds);
        if (outcome is not MappingGrant grant)
            return outcome;
        if (grant is { Port: 0 } or { Seconds: 0 })
            return new MappingFailure(MappingFault.Refused, $"an empty grant by {PortLease.NameOf(protocol)}");
        if (MappingOutcome.FailureOf(grant.Outside) is not { } failure)
            return grant;
        await RemoveAsync(grant);
        return failure;
    }

    Task<MappingOutcome> RequestAsync(MappingProtocol protocol, IPAddress outside, ushort suggested, uint seconds)
    {
        var port = lease.Port;
        if (protocol == MappingProtocol.NatPmp)
            return AskAsync(NatPmp.Request(port, suggested, seconds), answer => NatPmp.Read(answer, port, outside));
        var request = Pcp.Request(router.Local, nonce, port, suggested, seconds);
        return AskAsync(request, answer => Pcp.Read(request, answer));
    }

    async Task<MappingOutcome> AskAsync(byte[] request, Func<byte[], MappingOutcome?> read)
        => await link.AskAsync(router, Pcp.ServerPort, null, request, read, cancel) ?? MappingFailure.Silent;
}
