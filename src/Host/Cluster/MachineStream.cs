using System.Net;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using QuilActors.Crypto.Net;

namespace QuilActors.Host.Cluster;

/// <summary>Connections for bulk data between machines. The purpose is sent as the TLS server name, which a relayed
/// request cannot forge.</summary>
static class MachineStream
{
    /// <summary>Relayed S3 requests.</summary>
    public const string Requests = "requests";

    /// <summary>Blobs of the node: see <see cref="BlobServer"/>.</summary>
    public const string Blobs = "blobs";

    /// <summary>See <see cref="CertificateRelay"/>.</summary>
    public const string Certificates = "certificates";

    public static bool IsFor(string purpose, HttpContext http)
        => http.Features.Get<ITlsHandshakeFeature>()?.HostName == purpose;

    public static async ValueTask<Stream> ConnectAsync(
        DnsEndPoint machine, ClusterCertificate certificate, string purpose, CancellationToken cancel)
    {
        var socket = await Connector.ConnectAsync(machine.Host, machine.Port, cancel);
        try
        {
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
