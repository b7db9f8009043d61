using QuilActors.Actors;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Host.Alerts;

/// <summary>A real node's access to the services that take notifications and DNS updates.</summary>
sealed class AlertPorts(string domain, DnsSettings dns, TimeProvider time) : IAlertPorts
{
    static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(30);

    public string Domain => domain;

    public string[]? Addresses => dns.Addresses;

    public bool HasProgram => dns.Hook is not null;

    public Task<SendFailure?> SendAsync(AlertChannel channel, AlertMessage message, CancellationToken cancel)
        => TryAsync(limit => channel.Kind == AlertChannel.Smtp ? MailChannel.SendAsync(channel, domain, message, limit)
            : HttpChannels.SendAsync(channel, domain, message, time, limit), cancel);

    public Task<SendFailure?> UpdateDnsAsync(DnsUpdate update, CancellationToken cancel)
        => TryAsync(limit => update switch
        {
            { Add: [] } => throw new SendException(DnsPlan.NoAddress.Error),
            { Hook.Provider: DnsHook.Cloudflare } => CloudflareHook.RunAsync(update, time, limit),
            { Hook.Provider: DnsHook.Rfc2136 } => Rfc2136Hook.RunAsync(update, time, limit),
            _ => ProgramHook.RunAsync(dns.Hook, update, limit),
        }, cancel);

    async Task<SendFailure?> TryAsync(Func<CancellationToken, Task> send, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(TimeMax, time);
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
                OperationCanceledException => new($"no answer within {TimeMax.TotalSeconds} s"),
                _ => new(e.GetBaseException().Message),
            };
        }
    }
}

/// <summary>An outside service has refused a request. The message holds no secret.</summary>
sealed class SendException(string message, TimeSpan retryAfter = default) : Exception(message)
{
    public TimeSpan RetryAfter => retryAfter;
}
