using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Alerts;

/// <summary>One replica's rows of alerts. The replica is on disk, so a member has them without a majority.</summary>
sealed class AlertRows(TableTransaction tx)
{
    public TableTransaction Table => tx;

    public (AlertChannel Channel, ChannelOutbox Outbox)[] Channels => field ??=
        [.. tx.All<AlertChannel>(AlertChannel.Prefix).Select(one => (one, ChannelOutbox.Of(tx, one.Name)))];

    public DnsPlan? Dns => field ??= tx.Get<DnsPlan>(DnsPlan.Key);

    /// <summary>The IPv6 addresses that a server may claim.</summary>
    public string[] Claimable(IEnumerable<DnsRecord>? records)
        => [.. records?.Select(static one => one.Address) ?? [], .. Dns?.Former ?? []];

    public bool IsDrained(Bytes32 member) => DrainRules.Drained(tx).Contains(member);

    public bool HasOverdueMessage(long now)
        => Channels.Any(one => one.Channel.Kind != AlertChannel.Heartbeat && one.Outbox.IsOverdue(now));

    /// <summary>They quote no errors, since the health needs no token.</summary>
    public IEnumerable<HealthIssue> Issues(long now)
    {
        foreach (var name in Channels.Where(one => one.Outbox.IsOverdue(now)).Select(static one => one.Channel.Name))
        {
            var fix = $"`quil notify ls` shows the cause; correct it, then run `quil notify test {name}`";
            yield return new(HealthModel.Notify, false, $"the channel {name} does not work", fix) { Subject = name };
        }
        if (Dns?.Retry is not null)
            yield return new(HealthModel.Dns, false, "the DNS records cannot be updated", "see `quil dns status`");
        foreach (var server in Dns?.Servers.Where(static one => one is { IsServing: true, Addresses: null }) ?? [])
        {
            var message = $"{server.Name} is not in DNS, because it knows no public address of its own";
            yield return new(HealthModel.Dns, false, message, "set quil.dns.addresses there") { Subject = server.Name };
        }
        foreach (var issue in PoolHealth.OfHosts(tx))
            yield return issue;
    }
}
