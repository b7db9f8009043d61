using System.Net;
using QuilActors.Host.Setup;

namespace QuilActors.Host.Tests;

/// <summary>Ports for servers that cannot listen on port 0. They lie below the ephemeral range, because the kernel may
/// give a port from there to any other socket before the server binds it.</summary>
static class TestPorts
{
    const int First = 10_000, Count = 2_000;

    // Two test runs on one machine start at different ports.
    static int _taken = Environment.ProcessId % 10 * (Count / 10);

    public static int Next()
    {
        while (true)
        {
            var port = First + (Interlocked.Increment(ref _taken) % Count);
            if (FreePort.Is(IPAddress.Loopback, port))
                return port;
        }
    }

    public static string Address() => $"127.0.0.1:{Next()}";
}
