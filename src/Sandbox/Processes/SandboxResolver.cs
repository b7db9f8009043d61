using System.Net;
using System.Net.Sockets;

namespace QuilActors.Sandbox;

/// <summary>The name server of one sandbox. A name that the lists do not allow never leaves the node. The kernel
/// redirects all datagrams for the outside here.</summary>
/// <param name="lookUp">The addresses at which the sandbox reaches an allowed name, or a private one with its
/// ports.</param>
sealed class SandboxResolver(
    ProcessSpec spec, OutboundNames names, IOutboundNetwork network,
    Func<string, IReadOnlyList<int>?, CancellationToken, Task<IPAddress[]>> lookUp, Action<string> note)
{
    const int LookupsMax = 64;

    int _lookups;
    bool _hasRefusedUdp;

    /// <param name="own">Gets the task of each query, since a slow one must not delay the names of services.</param>
    public async Task ServeAsync(Socket datagrams, Action<Task> own, CancellationToken stop)
    {
        using var owned = datagrams;
        var (packet, anyone) = (new byte[DnsQuery.BytesMax], new IPEndPoint(IPAddress.Any, 0));
        while (true)
        {
            try
            {
                var received = await datagrams.ReceiveFromAsync(packet, anyone, stop);
                if (DnsQuery.Parse(packet.AsSpan(0, received.ReceivedBytes)) is { } query)
                    own(ReplyAsync(query, received.RemoteEndPoint));
                else if (!Interlocked.Exchange(ref _hasRefusedUdp, true))
                    note("OutboundDenied: UDP does not leave the app, except for DNS lookups; make the app use TCP");
            }
            catch (SocketException)
            {
                // As with any lost datagram, the client asks again.
            }
        }

        async Task ReplyAsync(DnsQuery query, EndPoint client)
        {
            try
            {
                await datagrams.SendToAsync(query.ForDatagram(await AnswerAsync(query, stop)), client, stop);
            }
            catch (Exception fault) when (fault is SocketException or ObjectDisposedException)
            {
                // The client or the sandbox has ended.
            }
        }
    }

    public async Task ServeAsync(Stream client, CancellationToken stop)
    {
        while (DnsQuery.Parse(await DnsStream.ReadAsync(client, DnsQuery.BytesMax, stop)) is { } query)
            await client.WriteAsync(DnsStream.Frame(await AnswerAsync(query, stop)), stop);
    }

    async Task<byte[]> AnswerAsync(DnsQuery query, CancellationToken stop)
    {
        if (query.AnswerReverse(spec.FindName) is { } reverse)
            return reverse;
        if (spec.FindService(query.Name) is { } service)
            return query.Answer(service);
        if (spec.PrivateNames?.PortsOf(query.Name) is { } ports)
            return query.WantsIpv4 ? query.Answer(await lookUp(query.Name, ports, stop)) : query.Answer();
        if (query.IsForwarded ? names.AllowsRecordsOf(query.Name) : names.Allows(query.Name))
            return query.IsForwarded || query.WantsIpv4 ? await AskOutsideAsync(query, stop) : query.Answer();
        if (names.MeansService(query.Name))
            return NoSuchService(query);
        if (query.IsForwarded || query.WantsIpv4)
            note($"OutboundDenied: {WhyNot(query.Name)}");
        return query.NoSuchName();
    }

    async Task<byte[]> AskOutsideAsync(DnsQuery query, CancellationToken stop)
    {
        try
        {
            return Interlocked.Increment(ref _lookups) > LookupsMax ? Fail($"{LookupsMax} lookups are under way")
                : !await OutboundGate.TryPassAsync(spec, stop) ? Fail(OutboundGate.Failure)
                : query.WantsIpv4 ? query.Answer(await lookUp(query.Name, null, stop))
                : await network.QueryAsync(query, stop) is { } response ? query.Relay(response)
                : Fail("no name server in the node's /etc/resolv.conf answers");
        }
        catch (SocketException fault)
        {
            return names.MeansService(query.Name) ? NoSuchService(query) : fault.SocketErrorCode switch
            {
                SocketError.HostNotFound => query.NoSuchName(),
                SocketError.NoData => query.Answer(),
                _ => Fail($"{fault.Message}; check the node's /etc/resolv.conf"),
            };
        }
        finally
        {
            Interlocked.Decrement(ref _lookups);
        }

        byte[] Fail(string cause)
        {
            note($"OutboundFailed: cannot look up {query.Name}: {cause}");
            return query.Failure();
        }
    }

    string WhyNot(string name) => spec.IsInternal
        ? $"connections to {name} are not allowed; the service needs a network without `internal: true`"
        : names.WhyNot(name) + (name.EndsWith(AppLink.Domain, StringComparison.Ordinal) && spec.PrivateNames is { } own
            ? $"; to reach another app, run `quil app link add {own.App} OTHER`" : "");

    byte[] NoSuchService(DnsQuery query)
    {
        if (query.WantsIpv4)
            note($"the name {query.Name} was not found, because the stack has no such service");
        return query.NoSuchName();
    }
}
