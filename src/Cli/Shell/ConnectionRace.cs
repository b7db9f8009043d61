using System.Net;
using System.Net.Sockets;

namespace QuilActors.Cli.Shell;

/// <summary>Connects to whichever of a name's addresses answers first (RFC 8305), so that a silent server costs a
/// quarter of a second.</summary>
static class ConnectionRace
{
    public static readonly TimeSpan Stagger = TimeSpan.FromMilliseconds(250);

    public static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var (host, port) = (context.DnsEndPoint.Host, context.DnsEndPoint.Port);
        var addresses = IPAddress.TryParse(host, out var only) ? [only] : await Dns.GetHostAddressesAsync(host, cancel);
        return await RunAsync(
            addresses, (address, stop) => OpenAsync(new(address, port), stop), TimeProvider.System, cancel);
    }

    /// <exception cref="SocketException">All attempts have failed.</exception>
    public static async Task<Stream> RunAsync(
        IPAddress[] addresses, Func<IPAddress, CancellationToken, Task<Stream>> open, TimeProvider time,
        CancellationToken cancel)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var (waiting, attempts) = (new Queue<IPAddress>(addresses), new List<Task<Stream>>());
        try
        {
            while (waiting.Count + attempts.Count > 0)
            {
                cancel.ThrowIfCancellationRequested();
                if (waiting.TryDequeue(out var address))
                    attempts.Add(open(address, race.Token));
                var pause = Task.Delay(waiting.Count > 0 ? Stagger : Timeout.InfiniteTimeSpan, time, race.Token);
                if (await Task.WhenAny([.. attempts, pause]) is Task<Stream> ended && attempts.Remove(ended)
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
                if (loser.IsCompletedSuccessfully)
                    await (await loser).DisposeAsync();
            }
        }
    }

    static async Task<Stream> OpenAsync(IPEndPoint server, CancellationToken cancel)
    {
        var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
