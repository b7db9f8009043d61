using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using QuilActors.Actors;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.PortMapping;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Net;

/// <summary>Talks to the router of this machine's network. Every socket is bound to the address in that network, since
/// a router maps ports only for the address that asks.</summary>
/// <param name="listen">The address of the port to map, which may be a wildcard.</param>
sealed class NatSockets(IPAddress listen) : INatLink
{
    const int DatagramBytesMax = 1500, Sends = 4;

    static readonly ExponentialBackoff Wait = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(2));

    public TimeSpan FetchMax { get; init; } = TimeSpan.FromSeconds(4);

    /// <summary>The first IPv4 gateway that is in the subnet of an address on which the port is open.</summary>
    public static NatRouter? Choose(IPAddress listen, IEnumerable<(IPAddress Gateway, IPAddress Local, int Bits)> all)
        => all.Where(one => one.Local.AddressFamily == AddressFamily.InterNetwork
                && IpReach.Of(one.Gateway) > Reach.Machine && new IPNetwork(one.Local, one.Bits).Contains(one.Gateway)
                && (OwnAddresses.IsAny(Multiaddr.Tcp(listen, 0)) || listen.Equals(one.Local)))
            .Select(static one => new NatRouter(one.Gateway, one.Local)).FirstOrDefault();

    public NatRouter? FindRouter()
    {
        try
        {
            return Choose(listen,
                from card in NetworkInterface.GetAllNetworkInterfaces()
                where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
                let properties = card.GetIPProperties()
                from gateway in properties.GatewayAddresses
                from own in properties.UnicastAddresses
                select (gateway.Address, own.Address, own.PrefixLength));
        }
        catch (NetworkInformationException)
        {
            return null;
        }
    }

    public async Task<T?> AskAsync<T>(
        NatRouter router, int port, IPAddress? group, byte[] request, Func<byte[], T?> read, CancellationToken cancel)
        where T : class
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(router.Local, 0));
            socket.SetSocketOption(
                SocketOptionLevel.IP, SocketOptionName.MulticastInterface, router.Local.GetAddressBytes());
            for (var sent = 0; sent < Sends; sent++)
            {
                await socket.SendToAsync(request, new IPEndPoint(router.Address, port), cancel);
                if (group is not null)
                    await socket.SendToAsync(request, new IPEndPoint(group, port), cancel);
                if (await ReceiveAsync(socket, router.Address, read, Wait.At(sent), cancel) is { } answer)
                    return answer;
            }
            return null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    public async Task<byte[]?> FetchAsync(NatRouter router, Uri url, UpnpCall? call, CancellationToken cancel)
    {
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            MaxResponseHeadersLength = 8,
            ConnectCallback = (context, token) => OpenAsync(router, context.DnsEndPoint.Port, token),
        };
        using var http = new HttpClient(handler)
        { Timeout = FetchMax, MaxResponseContentBufferSize = Upnp.DocumentBytesMax };
        using var request = new HttpRequestMessage(call is null ? HttpMethod.Get : HttpMethod.Post, url);
        request.Headers.ConnectionClose = true;
        if (call is not null)
        {
            request.Headers.Add("SOAPAction", call.Action);
            request.Content = new ByteArrayContent(call.Body) { Headers = { ContentType = new("text/xml", "utf-8") } };
        }
        try
        {
            using var response = await http.SendAsync(request, cancel);
            return await response.Content.ReadAsByteArrayAsync(cancel);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return null;
        }
    }

    static async Task<T?> ReceiveAsync<T>(
        Socket socket, IPAddress router, Func<byte[], T?> read, TimeSpan wait, CancellationToken cancel)
        where T : class
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(wait);
        var buffer = new byte[DatagramBytesMax];
        while (!limit.IsCancellationRequested)
        {
            try
            {
                var got = await socket.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0), limit.Token);
                if (router.Equals(((IPEndPoint)got.RemoteEndPoint).Address)
                    && read(buffer[..got.ReceivedBytes]) is { } answer)
                    return answer;
            }
            catch (Exception e) when (e is OperationCanceledException
                or SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.MessageSize })
            {
                // Windows reports a closed port and a long datagram as errors, after which an answer can still come.
            }
        }
        cancel.ThrowIfCancellationRequested();
        return null;
    }

    /// <summary>It connects to the router, whichever host a URL names.</summary>
    static async ValueTask<Stream> OpenAsync(NatRouter router, int port, CancellationToken cancel)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(new IPEndPoint(router.Local, 0));
            await socket.ConnectAsync(router.Address, port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
