using System.Net;
using QuilActors.Protocols.PortMapping;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.PortMapping;

/// <summary>One attempt to map or remove a port by UPnP. It looks each port up first, because some routers let a call
/// replace or delete the mapping of another program.</summary>
sealed class UpnpClient(INatLink link, NatRouter router, PortLease lease, CancellationToken cancel)
{
    /// <summary>The outside ports that are tried.</summary>
    public const int PortsMax = 8;

    public async Task<MappingOutcome> MapAsync(Instant now)
    {
        var known = lease.Held?.Service is { } held && lease.Last?.Router == router
            ? await MapAsync([held], now) : MappingFailure.Silent;
        // A restarted router may serve on another port.
        return known is MappingGrant ? known : await MapAsync(await DiscoverAsync(), now);
    }

    /// <returns>Whether the router has confirmed that the mapping is gone.</returns>
    public async Task<bool> RemoveAsync(UpnpService service, ushort outside)
        => await CallAsync(service, Upnp.LookUp(service, outside)) is { } entry
            && ((entry.Error == 0 && !entry.LeadsTo(router.Local, lease.Port))
                || await CallAsync(service, Upnp.Delete(service, outside)) is { Error: 0 or Upnp.NoSuchEntry });

    async Task<List<UpnpService>> DiscoverAsync()
        => await link.AskAsync(router, Upnp.SearchPort, Upnp.SearchGroup, Upnp.Search,
            answer => Upnp.ReadLocation(answer, router.Address), cancel) is { } location
            ? Upnp.ReadServices(await link.FetchAsync(router, location, null, cancel), location) : [];

    /// <summary>A router also lists connections that are not in use, so the first with a public address counts.
    /// </summary>
    async Task<MappingOutcome> MapAsync(List<UpnpService> services, Instant now)
    {
        var worst = MappingFailure.Silent;
        foreach (var service in services)
        {
            if (await CallAsync(service, Upnp.GetAddress(service)) is not { } answer)
                continue;
            var failure = answer.Error == Upnp.NotAllowed ? answer.Failure : MappingOutcome.FailureOf(answer.Outside);
            if (failure is null)
                return await MapAsync(service, answer.Outside!, now);
            worst = worst.Or(failure);
        }
        return worst;
    }

    async Task<MappingOutcome> MapAsync(UpnpService service, IPAddress outside, Instant now)
    {
        MappingFailure? taken = null;
        foreach (var port in Enumerable.Range(lease.Port, PortsMax).Prepend(lease.Suggested).Distinct()
            .Where(static port => port <= ushort.MaxValue))
        {
            var outcome = await MapAsync(
                new MappingGrant(MappingProtocol.Upnp, outside, (ushort)port, 0) { Service = service }, now);
            if (outcome is not MappingFailure { Fault: MappingFault.Taken } failure)
                return outcome is MappingGrant ? outcome : taken ?? outcome;
            taken = failure;
        }
        return taken!;
    }

    async Task<MappingOutcome> MapAsync(MappingGrant wanted, Instant now)
    {
        var service = wanted.Service!;
        if (await CallAsync(service, Upnp.LookUp(service, wanted.Port)) is not { } entry)
            return MappingFailure.Silent;
        var isOwn = entry.LeadsTo(router.Local, lease.Port);
        if (entry.Error == 0 && !isOwn)
            return new MappingFailure(MappingFault.Taken, "UPnP lists other mappings");
        var listed = isOwn && entry.IsEnabled ? wanted with { Seconds = entry.Seconds, WasLookedUp = true } : null;
        // A router may write each change to its flash memory.
        if (listed is not null && !lease.IsRenewalDue(entry.Seconds, now))
            return listed with { Seconds = lease.Held!.Seconds };
        var seconds = MappingOutcome.LifetimeSeconds;
        var added = await AddAsync();
        if (added is { Error: Upnp.OnlyPermanent })
        {
            seconds = 0;
            added = await AddAsync();
        }
        // Some routers refuse to renew a mapping before it has expired.
        if (added is not { Error: 0 })
            return listed ?? (MappingOutcome?)added?.Failure ?? MappingFailure.Silent;
        // Only the list tells whether the router has shortened the lifetime.
        var granted = (await CallAsync(service, Upnp.LookUp(service, wanted.Port)))?.Seconds;
        return wanted with { Seconds = granted > 0 ? granted.Value : seconds };

        Task<UpnpAnswer?> AddAsync()
            => CallAsync(service, Upnp.Add(service, wanted.Port, router.Local, lease.Port, seconds));
    }

    async Task<UpnpAnswer?> CallAsync(UpnpService service, UpnpCall call)
        => Upnp.ReadAnswer(call, await link.FetchAsync(router, service.Control, call, cancel));
}
