using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;

namespace QuilActors.Host.Cluster;

/// <summary>Connections between machines for what is too large for messages. What one is for is said in its TLS
/// handshake, where no request that is sent on can say another thing.</summary>
static class MachineStream
{
    /// <summary>Requests of S3 clients, as they came.</summary>
    public const string Requests = "requests";

    /// <summary>Blobs of the node: see <see cref="BlobServer"/>.</summary>
    public const string Blobs = "blobs";

    public static bool IsFor(string purpose, HttpContext http)
        => http.Features.Get<ITlsHandshakeFeature>()?.HostName == purpose;

    public static async ValueTask<Stream> ConnectAsync(
        DnsEndPoint machine, ClusterCertificate certificate, string purpose, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(machine, cancel);
            var stream = new BulkTlsStream(socket);
            var options = certificate.ForClient();
            options.TargetHost = purpose;
            await stream.AuthenticateAsClientAsync(options, cancel);
            return stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
