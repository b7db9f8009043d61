using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Alerts;

/// <summary>The table service of events, channels and the DNS hook. All its rows are bounded, so a full table still
/// takes events.</summary>
sealed class AlertService(TableTransaction tx, Input input)
{
    /// <summary>These rows stay with their members. A trial restore must not take over the DNS records.</summary>
    public const string StatePrefix = "alert/";

    const int ChannelsMax = 16;

    readonly AlertStep _step = AlertJson.Default.Decode<AlertStep>(input);

    DnsPlan Dns => tx.Get<DnsPlan>(DnsPlan.Key) ?? throw new Refusal(AlertCalls.NoHook, "no DNS hook is enabled");

    string ChannelName => RequireChannel(tx, _step.Name!).Name;

    public static AlertChannel RequireChannel(TableTransaction tx, string name)
        => tx.Get<AlertChannel>(AlertChannel.Prefix + name)
            ?? throw new Refusal(AlertCalls.NoSuchChannel, $"there is no channel '{name}'");

    public JsonObject Run(string action) => action switch
    {
        nameof(AlertCalls.Raise) => Raise(),
        nameof(AlertCalls.AddChannel) => AddChannel(_step.Channel!),
        nameof(AlertCalls.RemoveChannel)
            => Remove(AlertChannel.Prefix + ChannelName, ChannelOutbox.Prefix + ChannelName),
        nameof(AlertCalls.Claim) => Claim(ChannelName),
        nameof(AlertCalls.EndDelivery) => EndDelivery(ChannelName),
        nameof(AlertCalls.EnableDns) => EnableDns(_step.Hook!, _step.Servers!),
        nameof(AlertCalls.DisableDns) => Remove(DnsPlan.Key),
        nameof(AlertCalls.PlanDns) => ChangeDns(plan => plan.With(_step.Servers!)),
        nameof(AlertCalls.EndDns) => ChangeDns(plan => plan.After(_step.Failure, tx.Now)),
        _ => throw Refusal.UnknownAction(action),
    };

    JsonObject Raise()
    {
        foreach (var one in _step.Events!)
            NetworkEvents.Raise(tx, one);
        return [];
    }

    JsonObject Remove(params string[] keys)
    {
        Array.ForEach(keys, tx.Remove);
        return [];
    }

    JsonObject AddChannel(AlertChannel channel)
    {
        if (channel.FindFault() is { } fault)
            throw new Refusal(Refusal.Invalid, fault);
        if (tx.Rows[AlertChannel.Prefix + channel.Name] is not null)
            throw new Refusal(AlertCalls.ChannelExists, $"the channel '{channel.Name}' exists; remove it first");
        tx.RequireFewer(AlertChannel.Prefix, ChannelsMax, "channels");
        tx.Put(AlertChannel.Prefix + channel.Name, channel);
        tx.Put(ChannelOutbox.Prefix + channel.Name, new ChannelOutbox(NetworkEvents.Last(tx)));
        return [];
    }

    JsonObject Claim(string channel)
    {
        var outbox = ChannelOutbox.Of(tx, channel);
        return AlertJson.Default.ToOutput(Save(ChannelOutbox.Prefix + channel, outbox, outbox.Claim(tx)).MessageOf(tx));
    }

    JsonObject EndDelivery(string channel)
    {
        var outbox = ChannelOutbox.Of(tx, channel);
        Save(ChannelOutbox.Prefix + channel, outbox, _step switch
        {
            { Number: > 0 } when _step.Number != outbox.Claimed => outbox,
            { Failure: { } failure } => outbox with
            {
                Retry = RetryState.After(outbox.Retry, failure, tx.Now),
                ClaimedAt = outbox is { Claimed: 0, Retry: null } ? tx.Now : outbox.ClaimedAt,
            },
            { Number: 0 } => outbox with { Retry = null },
            _ => new(outbox.Claimed),
        });
        return [];
    }

    JsonObject EnableDns(DnsHook hook, DnsServer[] servers)
    {
        var before = tx.Get<DnsPlan>(DnsPlan.Key)?.With(servers);
        var plan = new DnsPlan(hook, Math.Max(tx.Now, before?.Revision + 1 ?? 0), servers, before?.Former ?? []);
        return AlertJson.Default.ToOutput(Save(DnsPlan.Key, null, plan.After(failure: null, tx.Now)));
    }

    JsonObject ChangeDns(Func<DnsPlan, DnsPlan> change)
    {
        var plan = Dns;
        return AlertJson.Default.ToOutput(plan.Revision == _step.Number ? Save(DnsPlan.Key, plan, change(plan)) : plan);
    }

    /// <summary>Periodic calls that change nothing write nothing.</summary>
    T Save<T>(string key, T? before, T after)
        where T : class
    {
        if (!after.Equals(before))
            tx.Put(key, after);
        return after;
    }
}
