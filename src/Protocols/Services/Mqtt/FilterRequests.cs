using MQTTnet.Packets;
using MQTTnet.Protocol;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>Turns a connection's SUBSCRIBE and UNSUBSCRIBE into a command for each filter, and answers when all have
/// run.</summary>
sealed class FilterRequests(long link, PacketCodec codec, Action<HubCommand, Action<Reason>> order,
    Action<MqttPacket> send)
{
    int _subscribing;

    /// <summary>A bridge of MQTT 3 cannot ask for No Local and Retain As Published, but expects both.</summary>
    public bool IsBridge { get; set; }

    public bool IsSubscribing => _subscribing > 0;

    public static bool IsValid(MqttSubscribePacket packet) => packet.TopicFilters.Count > 0
        && !packet.TopicFilters.Any(one => (int)one.QualityOfServiceLevel is < 0 or > 2 || (int)one.RetainHandling > 2
            || (one.NoLocal && Topics.Split(one.Topic).Group is not null));

    public void Subscribe(MqttSubscribePacket packet, ClientRights rights)
    {
        _subscribing++;
        OrderEach(packet.TopicFilters, one => !Topics.IsFilter(one.Topic) ? (null, Reason.BadFilter)
            : !rights.MaySubscribe(one.Topic) ? (null, Reason.NotAllowed)
            : (CommandOf(one, packet.SubscriptionIdentifier), default), codes =>
        {
            _subscribing--;
            return new MqttSubAckPacket
            {
                PacketIdentifier = packet.PacketIdentifier,
                ReasonCodes = codes.ConvertAll(code
                    => (MqttSubscribeReasonCode)(code < Reason.Failed || codec.IsVersion5 ? code : Reason.Failed)),
            };
        });
    }

    public void Unsubscribe(MqttUnsubscribePacket packet) => OrderEach(packet.TopicFilters,
        filter => Topics.IsFilter(filter)
            ? (new(HubCommandKind.Unsubscribe, link) { Filter = filter }, default) : (null, Reason.BadFilter),
        codes => new MqttUnsubAckPacket
        {
            PacketIdentifier = packet.PacketIdentifier,
            ReasonCodes = codes.ConvertAll(code => (MqttUnsubscribeReasonCode)code),
        });

    HubCommand CommandOf(MqttTopicFilter filter, uint id) => new(HubCommandKind.Subscribe, link)
    {
        Filter = filter.Topic,
        Subscription = new((byte)filter.QualityOfServiceLevel, filter.NoLocal || IsBridge,
            filter.RetainAsPublished || IsBridge, (byte)filter.RetainHandling, id),
    };

    void OrderEach<T>(List<T> items, Func<T, (HubCommand?, Reason)> judge, Func<List<Reason>, MqttPacket> answer)
    {
        var (codes, count) = (new List<Reason>(), items.Count);
        foreach (var (command, refusal) in items.Select(judge))
        {
            order(command ?? new(HubCommandKind.Pass, link), reason =>
            {
                codes.Add(command is null ? refusal : reason);
                if (codes.Count == count)
                    send(answer(codes));
            });
        }
    }
}
