using System.Net;
using System.Net.Sockets;

namespace QuilActors.Host.Setup;

/// <summary>Detects port conflicts before startup.</summary>
static class FreePort
{
    /// <param name="address">Where the node will listen.</param>
    /// <param name="port">Its port.</param>
    /// <param name="owner">Who needs it, for the message.</param>
    /// <param name="otherwise">What else the user can do, for the hint.</param>
    /// <exception cref="SetupException">Another program listens there.</exception>
    public static void Require(IPAddress address, int port, string owner, string otherwise)
    {
        if (!Is(address, port))
            throw new SetupException($"port {port} of {owner} is in use",
                $"stop the program that holds it, or {otherwise}");
    }

    /// <summary>Whether no other program listens there.</summary>
    public static bool Is(IPAddress address, int port)
    {
        ArgumentNullException.ThrowIfNull(address);
        using var probe = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (address.Equals(IPAddress.IPv6Any))
                probe.DualMode = true;
            probe.Bind(new IPEndPoint(address, port));
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
