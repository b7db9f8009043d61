using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Http;
using QuilActors.Gateways;
using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Certificates;

namespace QuilActors.Host.Cluster;

/// <summary>Lets every machine of a cluster follow the ACME certificates, over mutual TLS. Only the leader has the
/// service table, but all terminate TLS.</summary>
sealed class CertificateRelay(ClusterView view, ClusterCertificate certificate) : IDisposable
{
    readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = (to, cancel)
            => MachineStream.ConnectAsync(to.DnsEndPoint, certificate, MachineStream.Certificates, cancel),
    })
    { Timeout = RequestRouter.AnswerWaitMax };

    /// <summary>Null unless this machine runs the node.</summary>
    public ServicesClient? Table { get; set; }

    /// <summary>Sends <see cref="CertificateCalls.Watch"/> through the leader.</summary>
    public async Task<Answer> WatchAsync(long? revision, CancellationToken cancel)
    {
        if (view.Now.Leader is not { } leader)
            return Answer.Unavailable("no machine runs the node");
        try
        {
            var url = new Uri($"http://{Machine.AddressOf(leader.Host, leader.StreamPort)}/?after={revision}");
            return new Answer(await _http.GetByteArrayAsync(url, cancel));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return Answer.Unavailable($"{leader.Name} did not send the certificates: {e.Message}");
        }
    }

    public async Task HandleAsync(HttpContext http)
    {
        var call = CertificateCalls.Watch(
            long.TryParse(http.Request.Query["after"], CultureInfo.InvariantCulture, out var after) ? after : null);
        if (Table is { } table && await table.AskAsync(call, http.RequestAborted) is { IsRefusal: false } answer)
            await http.Response.Body.WriteAsync(answer.Output, http.RequestAborted);
        else
            http.Response.StatusCode = (int)HttpStatusCode.ServiceUnavailable;
    }

    public void Dispose() => _http.Dispose();
}
