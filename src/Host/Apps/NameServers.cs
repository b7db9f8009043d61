using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Host.Apps;

/// <summary>A DNS client for the records that .NET cannot look up.</summary>
static class NameServers
{
    const string ConfigFile = "/etc/resolv.conf";

    public static IEnumerable<IPEndPoint> OfMachine() => In(File.Exists(ConfigFile) ? File.ReadLines(ConfigFile) : []);

    public static IEnumerable<IPEndPoint> In(IEnumerable<string> config) => config
        .Select(static line => line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        .Select(static words => words is ["nameserver", var text, ..] && IPAddress.TryParse(text, out var address)
            ? new IPEndPoint(address, DnsStream.Port) : null).OfType<IPEndPoint>();

    /// <param name="waitMax">For each server.</param>
    /// <returns>The first response, or null.</returns>
    public static async Task<byte[]?> AskAsync(
        IEnumerable<IPEndPoint> servers, DnsQuery query, TimeSpan waitMax, CancellationToken cancel)
    {
        foreach (var server in servers)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(waitMax);
            try
            {
                if (await AskAsync(server, query, limit.Token) is { } response)
                    return response;
            }
            catch (Exception fault) when (fault is SocketException or IOException or OperationCanceledException)
            {
                cancel.ThrowIfCancellationRequested();
            }
        }
        return null;
    }

    static async Task<byte[]?> AskAsync(IPEndPoint server, DnsQuery query, CancellationToken cancel)
    {
        var id = (ushort)RandomNumberGenerator.GetInt32(1 << 16);
        using var datagrams = new UdpClient(server.AddressFamily);
        await datagrams.Client.ConnectAsync(server, cancel);
        await datagrams.Client.SendAsync(query.Forward(id), cancel);
        byte[] response;
        do response = (await datagrams.ReceiveAsync(cancel)).Buffer;
        while (!query.IsAnsweredBy(response, id));
        if (!DnsQuery.IsTruncated(response))
            return response;
        using var client = new TcpClient(server.AddressFamily);
        await client.ConnectAsync(server, cancel);
        await client.GetStream().WriteAsync(DnsStream.Frame(query.Forward(id)), cancel);
        response = await DnsStream.ReadAsync(client.GetStream(), ushort.MaxValue, cancel);
        return query.IsAnsweredBy(response, id) ? response : null;
    }
}
