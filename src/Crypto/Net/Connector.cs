using System.Net;
using System.Net.Sockets;

namespace QuilActors.Crypto.Net;

/// <summary>Opens all TCP connections to other machines, with Happy Eyeballs (RFC 8305): whichever of a name's
/// addresses answers first wins. .NET itself waits for a silent address until the caller gives up.</summary>
static class Connector
{
    /// <summary>The head start of each attempt.</summary>
    public static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(250);

    /// <summary>A <see cref="SocketsHttpHandler.ConnectCallback"/>. It also connects to proxies.</summary>
    public static async ValueTask<Stream> OpenAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
        => new NetworkStream(
            await ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancel), ownsSocket: true);

    /// <exception cref="SocketException">The name has no address, or all attempts have failed.</exception>
    public static async Task<Socket> ConnectAsync(string host, int port, CancellationToken cancel)
    {
        var addresses = IPAddress.TryParse(host, out var only) ? [only] : await Dns.GetHostAddressesAsync(host, cancel);
        return await ConnectAsync(addresses, port, Stagger, TimeProvider.System, cancel);
    }

    /// <exception cref="SocketException">All attempts have failed; it is the last one's.</exception>
    public static async Task<Socket> ConnectAsync(
        IEnumerable<IPAddress> addresses, int port, TimeSpan stagger, TimeProvider time, CancellationToken cancel)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var (waiting, attempts) = (new Queue<IPAddress>(Interleave(addresses)), new List<Task<Socket>>());
        try
        {
            while (waiting.Count + attempts.Count > 0)
            {
                cancel.ThrowIfCancellationRequested();
                if (waiting.TryDequeue(out var address))
                    attempts.Add(AttemptAsync(new(address, port), race.Token));
                var pause = Task.Delay(waiting.Count > 0 ? stagger : Timeout.InfiniteTimeSpan, time, race.Token);
                if (await Task.WhenAny([.. attempts, pause]) is Task<Socket> ended && attempts.Remove(ended)
                    && (ended.Exception is null || waiting.Count + attempts.Count == 0))
                    return await ended;
            }
            throw new SocketException((int)SocketError.HostNotFound);
        }
        finally
        {
            await race.CancelAsync();
            await foreach (var loser in Task.WhenEach(attempts))
            {
                if (loser is { Exception: null, IsCanceled: false })
                    (await loser).Dispose();
            }
        }
    }

    /// <summary>Alternates IPv4 and IPv6 in the resolver's order, so that a broken family causes little delay.
    /// </summary>
    public static IEnumerable<IPAddress> Interleave(IEnumerable<IPAddress> addresses)
        => addresses.GroupBy(static address => address.AddressFamily).SelectMany(static family => family.Index())
            .OrderBy(static one => one.Index).Select(static one => one.Item);

    static async Task<Socket> AttemptAsync(IPEndPoint server, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancel);
            return socket;
        }
        catch (Exception e)
        {
            socket.Dispose();
            // The machine has no IPv6.
            if (e is NotSupportedException or ArgumentException)
                throw new SocketException((int)SocketError.AddressFamilyNotSupported);
            throw;
        }
    }
}
