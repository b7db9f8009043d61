using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>What the policies of one user allow in MQTT. The hubs and the leader apply the same rules.</summary>
sealed class ClientRights(Account account, Requester requester, string clientId)
{
    public const string Connect = "iot:Connect";

    const string Publish = "iot:Publish", RetainPublish = "iot:RetainPublish", Receive = "iot:Receive";
    const string Subscribe = "iot:Subscribe";

    readonly RequestKeys _keys = RequestKeys.None.With("iot:ClientId", clientId);

    /// <summary>Is told the action, the name and the outcome of each decision on a client's request.</summary>
    public Action<string, string, bool>? Decided { get; init; }

    public bool UsesTime { get; } = requester.UsesTime;

    public bool MayEverReceive => requester.MayEver(Receive);

    public bool MayConnect => Report(Connect, clientId, Allows(Connect, "client/", clientId));

    /// <summary>Adds two rules to the policy engine: the right to publish includes retaining unless that is denied, and
    /// a Deny of a filter also covers its shared subscriptions.</summary>
    public static Decision Decide(Requester who, string action, string arn, RequestKeys keys)
    {
        var decision = who.Decide(action, arn, keys);
        if (decision.Result == PolicyDecision.Deny)
            return decision;
        if (action.Equals(RetainPublish, StringComparison.OrdinalIgnoreCase))
            return who.Decide(Publish, arn, keys);
        return action.Equals(Subscribe, StringComparison.OrdinalIgnoreCase)
            && arn.Split('/', 2) is [var kind, var text] && Topics.Split(text) is (not null, var filter)
            && who.Decide(action, $"{kind}/{filter}", keys) is { Result: PolicyDecision.Deny } denied
            ? denied : decision;
    }

    public bool MayReceive(string topic) => Allows(Receive, "topic/", topic);

    public bool MayPublish(Publication message) => Report(Publish, message.Topic, !Topics.IsReserved(message.Topic)
        && Allows(message.Retain ? RetainPublish : Publish, "topic/", message.Topic));

    public bool MaySubscribe(string filter) => Report(Subscribe, filter, Allows(Subscribe, "topicfilter/", filter));

    bool Report(string action, string name, bool isAllowed)
    {
        Decided?.Invoke(action, name, isAllowed);
        return isAllowed;
    }

    bool Allows(string action, string kind, string name)
        => requester.IsRoot || Decide(requester, action, account.Arn("iot", kind + name), _keys).IsAllowed;
}
