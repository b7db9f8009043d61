using QuilActors.Actors.Services;
using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;

namespace QuilActors.Actors.Alerts;

/// <summary>The reporter's requests to outside services. Each begins with a call to the table, which fails on a former
/// leader that is cut off. They throw a <see cref="Refusal"/> if the table does not take a call.</summary>
sealed class AlertSender(TableClient table, IAlertPorts ports)
{
    const int EventsPerCallMax = 50;

    public Task RecordAsync(NetworkEvent[] events) => CallAsync(AlertCalls.Raise([.. events.Take(EventsPerCallMax)]));

    public async Task RecordAsync(TableOutage ended) => await RecordAsync(ended.Events(
        (await table.ReadAsync()).View?.Table ?? throw new Refusal(Refusal.Unavailable, "the table cannot be read")));

    public async Task DeliverAsync(AlertChannel channel)
    {
        var message = AlertCalls.Read<AlertMessage>(await table.AskAsync(AlertCalls.Claim(channel.Name)));
        if (message.Events is [.., var last])
            await CallAsync(AlertCalls.EndDelivery(channel.Name, last.Number, await SendAsync(channel, message)));
    }

    public async Task BeatAsync(AlertChannel channel, ChannelOutbox outbox)
    {
        await CallAsync(AlertCalls.Raise());
        var failure = await SendAsync(channel, new("", []));
        if (failure is not null || outbox.Retry is not null)
            await CallAsync(AlertCalls.EndDelivery(channel.Name, 0, failure));
    }

    public async Task UpdateDnsAsync(long revision, DnsServer[] servers)
    {
        var plan = AlertCalls.Read<DnsPlan>(await table.AskAsync(AlertCalls.PlanDns(revision, servers)));
        var failure = plan.ToUpdate() is { } update
            ? await ports.UpdateDnsAsync(update, Background.Stopping) : DnsPlan.NoAddress;
        await CallAsync(AlertCalls.EndDns(plan.Revision, failure));
    }

    /// <summary>It needs no table.</summary>
    public Task<DnsRecord[]?> ReadDnsAsync(DnsHook hook) => ports.ReadDnsAsync(hook, Background.Stopping);

    /// <summary>It needs no table.</summary>
    public Task<SendFailure?> SendAsync(AlertChannel channel, AlertMessage message)
        => ports.SendAsync(channel, message, Background.Stopping);

    async Task CallAsync(Call call) => (await table.AskAsync(call)).Open();
}
