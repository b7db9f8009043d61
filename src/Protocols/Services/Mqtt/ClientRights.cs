using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Mqtt;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>What the policies of one user allow in MQTT. The hubs and the leader apply the same rules.</summary>
/// <param name="policies">Null for the root key.</param>
sealed class ClientRights(Account account, IReadOnlyList<Policy>? policies)
{
    public bool MayReceiveAny => policies?.Any(policy => policy.MayEver("iot:Receive")) != false
        && Judge("iot:Receive", "topic/", "") != Ruling.Deny;

    public bool MayConnect(string clientId) => Judge("iot:Connect", "client/", clientId) == Ruling.Allow;

    public bool MayReceive(string topic) => Judge("iot:Receive", "topic/", topic) == Ruling.Allow;

    public bool MayPublish(Publication message) => Judge("iot:Publish", "topic/", message.Topic) == Ruling.Allow
        && !(message.Retain && Judge("iot:RetainPublish", "topic/", message.Topic) == Ruling.Deny);

    /// <summary>A Deny of a filter also covers its shared subscriptions.</summary>
    public bool MaySubscribe(string filter) => Judge("iot:Subscribe", "topicfilter/", filter) == Ruling.Allow
        && Judge("iot:Subscribe", "topicfilter/", Topics.Split(filter).Filter) != Ruling.Deny;

    Ruling Judge(string action, string kind, string name)
        => policies is null ? Ruling.Allow : Policy.Judge(policies, action, account.Arn("iot", kind + name));
}
