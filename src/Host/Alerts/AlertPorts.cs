using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using QuilActors.Actors;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Alerts;

/// <summary>A real node's access to the services that take notifications and DNS updates.</summary>
sealed class AlertPorts(string domain, DnsSettings dns, TimeProvider time) : IAlertPorts
{
    const int CandidatesMax = 64;

    static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(30), ReadTimeMax = TimeSpan.FromSeconds(8);
    static readonly TimeSpan CandidatesAgeMax = TimeSpan.FromMinutes(1);

    volatile Tuple<long, string[]>? _candidates;

    public string Domain => domain;

    public string[]? Addresses => dns.Addresses;

    public string[]? IPv6Candidates => dns.Addresses is not null ? null
        : _candidates is var (readAt, known) && time.GetElapsedTime(readAt) < CandidatesAgeMax ? known
        : (_candidates = new(time.GetTimestamp(), OwnIPv6Addresses())).Item2;

    public bool HasProgram => dns.Hook is not null;

    public Task<SendFailure?> SendAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel)
        => TryAsync(limit => channel.Kind == AlertChannel.Smtp ? MailChannel.SendAsync(channel, domain, message, limit)
            : HttpChannels.SendAsync(channel, domain, message, time, limit), TimeMax, cancel);

    public Task<SendFailure?> UpdateDnsAsync(DnsUpdate update, CancellationToken cancel)
        => TryAsync(limit => update switch
        {
            { Add: [] } => throw new SendException(DnsPlan.NoAddress.Error),
            { Hook.Provider: DnsHook.Cloudflare } => CloudflareHook.RunAsync(update, time, limit),
            { Hook.Provider: DnsHook.Rfc2136 } => Rfc2136Hook.RunAsync(update, time, limit),
            _ => ProgramHook.RunAsync(dns.Hook, update, limit),
        }, TimeMax, cancel);

    public Task<DnsRecord[]?> ReadDnsAsync(DnsHook hook, CancellationToken cancel) => TryReadAsync(
        async limit => hook.Provider switch
        {
            DnsHook.Cloudflare => await CloudflareHook.ReadAsync(hook, time, limit),
            DnsHook.Rfc2136 => await Rfc2136Hook.ReadAsync(hook, limit),
            _ => await ProgramHook.ReadAsync(hook, limit),
        }, cancel);

    public Task<string?> FindZoneAsync(DnsHook hook, CancellationToken cancel)
        => TryReadAsync(limit => Rfc2136Hook.FindZoneAsync(hook, limit), cancel);

    static string[] OwnIPv6Addresses()
    {
        try
        {
            return
            [
                .. NetworkInterface.GetAllNetworkInterfaces()
                    .SelectMany(static one => one.GetIPProperties().UnicastAddresses, static (_, one) => one.Address)
                    .Where(static one => one is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false }
                        && !IPAddress.IsLoopback(one))
                    .Select(static one => $"{new IPAddress(one.GetAddressBytes())}").Order().Take(CandidatesMax),
            ];
        }
        catch (NetworkInformationException)
        {
            return [];
        }
    }

    async Task<T?> TryReadAsync<T>(Func<CancellationToken, Task<T?>> read, CancellationToken cancel)
    {
        T? result = default;
        await TryAsync(async limit => result = await read(limit), ReadTimeMax, cancel);
        return result;
    }

    async Task<SendFailure?> TryAsync(Func<CancellationToken, Task> send, TimeSpan timeMax, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(timeMax, time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        try
        {
            await Task.Run(() => send(limit.Token), limit.Token);
            return null;
        }
        // Whatever a service answers, its failure must be recorded, and retried with a pause.
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            return e switch
            {
                SendException known => new(known.Message, (long)known.RetryAfter.TotalMilliseconds),
                OperationCanceledException => new($"no answer within {timeMax.TotalSeconds} s"),
                _ => new(e.GetBaseException().Message),
            };
        }
    }
}

/// <summary>An outside service has refused a request. The message holds no secret.</summary>
sealed class SendException(string message, TimeSpan retryAfter = default) : Exception(message)
{
    public TimeSpan RetryAfter => retryAfter;

    public HttpStatusCode? Status { get; init; }
}
