using System.Net;
using System.Net.Sockets;

namespace QuilActors.Host.Net;

/// <summary>Happy Eyeballs: dials a host's addresses in parallel with staggered starts; the first to answer
/// wins.</summary>
static class HappyEyeballs
{
    /// <summary>Interleaves IPv4 and IPv6 in resolver order, so that a broken family causes little delay.</summary>
    internal static IReadOnlyList<IPAddress> Interleave(IEnumerable<IPAddress> found)
        => [.. found.GroupBy(address => address.AddressFamily)
            .SelectMany(family => family.Select((address, place) => (address, place)))
            .OrderBy(entry => entry.place).Select(entry => entry.address)];

    /// <exception cref="IOException">All attempts failed; the message is the last cause.</exception>
    internal static async Task<Socket> ConnectAsync(
        IReadOnlyList<IPEndPoint> ends, TimeSpan headStart, TimeProvider time, CancellationToken cancel)
    {
        using var rest = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var running = new List<Task<Attempt>>();
        for (var next = 0; ;)
        {
            if (next < ends.Count)
                running.Add(TryAsync(ends[next++], rest.Token));
            var first = Task.WhenAny(running);
            if (next < ends.Count)
                await Task.WhenAny(first, Task.Delay(headStart, time, rest.Token));
            else
                await first;
            foreach (var done in running.FindAll(task => task.IsCompleted))
            {
                running.Remove(done);
                var (socket, fault) = await done;
                if (socket is null && running.Count == 0 && next >= ends.Count)
                    throw new IOException(fault);
                if (socket is null)
                    continue;
                await rest.CancelAsync();
                foreach (var late in await Task.WhenAll(running))
                    late.Socket?.Dispose();
                return socket;
            }
        }
    }

    static async Task<Attempt> TryAsync(IPEndPoint end, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(end, cancel);
            return new Attempt(socket, "");
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ArgumentException
            or NotSupportedException)
        {
            socket.Dispose();
            return new Attempt(null, e is SocketException ? e.Message : "no connection in time");
        }
    }

    /// <param name="Fault">Why there is no socket.</param>
    readonly record struct Attempt(Socket? Socket, string Fault);
}
