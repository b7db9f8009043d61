using System.Security.Cryptography;
using System.Text;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>The state machine of one MQTT connection: it turns packets into commands for the leader, and their reason
/// codes into packets. It stops reading while too many commands are pending, which gives TCP backpressure.</summary>
sealed class Connection
{
    const int OrdersMax = 512, OrderBytesMax = 2 * MqttLimits.PacketBytesMax;

    readonly Hub _hub;
    readonly IClientLine _line;
    readonly PacketCodec _codec = new() { IsServer = true };
    readonly DeliveryWriter _outlet;
    readonly FilterRequests _filters;
    Dictionary<ushort, string>? _aliases;
    ClientRights _rights;
    Stage _stage;
    string _clientId = "";
    string? _rootKeyId;
    TimeSpan? _keyExpires;
    uint _expirySeconds;
    int _orders, _orderBytes, _silentTicks, _silentTicksMax = MqttLimits.PatienceTicks;
    bool _isReading;

    public Connection(Hub hub, long link, IClientLine line)
    {
        (_hub, Link, _line) = (hub, link, line);
        _rights = RightsOf(null);
        _outlet = new DeliveryWriter(line, _codec,
            (kind, number, then) => Order(new(kind, link) { Number = number }, then is null ? null : _ => then()),
            reason => hub.Output.Dropped(reason, 1));
        _filters = new FilterRequests(link, _codec, (command, then) => Order(command, then), _outlet.Send);
    }

    enum Stage
    {
        New,

        /// <summary>Its key is looked up.</summary>
        Authenticating,

        /// <summary>The leader is asked for its session.</summary>
        AwaitingSession,
        Open,
        Ended,
    }

    public long Link { get; }

    public IClientLine Line => _line;

    public bool IsOpen => _stage == Stage.Open;

    public bool IsAttached => _stage is Stage.AwaitingSession or Stage.Open;

    /// <summary>A user's access key; null for the root's.</summary>
    public string? KeyId { get; private set; }

    /// <summary>The <see cref="Receipt.Access"/> that the hub knew when it last asked for the key.</summary>
    public long CheckedAt { get; set; }

    IAuditedLine? Audit => _line as IAuditedLine;

    RequestContext? OriginOf(AccessKeyOwner? signer) => (_line as IHasOrigin)?.Origin?.IssuedAt(signer?.Issued);

    bool WaitsForTable => _stage is Stage.Authenticating or Stage.AwaitingSession || _orders >= OrdersMax
        || _orderBytes >= OrderBytesMax || _hub.IsCrowded;

    public void OnBytes(ReadOnlySpan<byte> bytes)
    {
        _isReading = false;
        _silentTicks = IsOpen ? 0 : _silentTicks;
        _codec.Append(bytes);
        Proceed();
    }

    public void OnWritten(int bytes)
    {
        _outlet.OnWritten(bytes);
        Proceed();
    }

    public void Take(Delivery delivery, Publication message) => _outlet.Take(delivery, message, _hub.Steady);

    public void OnTick()
    {
        _outlet.ReturnDenied();
        if (_rights.UsesTime)
            _hub.WakeLater(this);
        if (_keyExpires <= _hub.Steady || (_rootKeyId is not null && _hub.RootSecret(_rootKeyId) is null))
            OnRights(null);
        if (_silentTicksMax > 0 && (_stage == Stage.New || !WaitsForTable) && ++_silentTicks > _silentTicksMax)
            End(Reason.Silent);
    }

    /// <param name="signer">Null: the key is revoked.</param>
    public void OnRights(AccessKeyOwner? signer)
    {
        _rights = RightsOf(signer);
        if (!_rights.MayConnect)
            End(Reason.NotAllowed, new(HubCommandKind.Disconnect, Link) { DropsWill = true });
    }

    /// <summary>Processes buffered packets and sends deliveries until it has to wait.</summary>
    public void Proceed()
    {
        while (_stage != Stage.Ended && !WaitsForTable && !_outlet.IsBackedUp && !_isReading)
        {
            if (_codec.Read(IsOpen ? MqttLimits.PacketBytesMax : MqttLimits.ConnectBytesMax) is { } packet)
                On(packet);
            else if (_codec.Fault != PacketFault.None)
                OnFault();
            else
            {
                _isReading = true;
                _line.Read();
            }
        }
        // Without the time, such a policy would deny, and so drop, every message.
        if (IsOpen && !_filters.IsSubscribing && !(_rights.UsesTime && _hub.Now is null))
            _outlet.Pump(_rights, _hub.Steady);
        if (_stage != Stage.Ended && !_isReading && _hub.IsCrowded)
            _hub.WakeLater(this);
    }

    /// <param name="reason">The reason code for the client; Success sends nothing.</param>
    /// <param name="order">Null: the connection counts as lost.</param>
    public void End(Reason reason, HubCommand? order = null)
    {
        if (_stage == Stage.Ended)
            return;
        if (reason != Reason.Success && IsOpen && _codec.IsVersion5)
            _outlet.Send(new MqttDisconnectPacket { ReasonCode = (MqttDisconnectReasonCode)reason });
        else if (reason != Reason.Success && _stage is Stage.Authenticating or Stage.AwaitingSession)
        {
            _outlet.Send(Packets.ConnAck(reason is Reason.NoMajority or Reason.ShuttingDown or Reason.TakenOver
                or Reason.Removed ? Reason.Unavailable : reason));
        }
        _outlet.ReturnDenied();
        if (IsAttached)
            _hub.Order(order ?? new(HubCommandKind.Disconnect, Link), null);
        _hub.Forget(this);
        _stage = Stage.Ended;
        _line.Close();
    }

    ClientRights RightsOf(AccessKeyOwner? signer) => new(_hub.Account,
        new Requester(signer?.Principal, _hub.Account.Number, OriginOf(signer))
        {
            Clock = () => _hub.Now?.UnixMilliseconds,
        },
        _clientId)
    { Decided = (action, name, isAllowed) => Audit?.Record(signer?.User, KeyId, action, name, isAllowed) };

    void OnFault()
    {
        if (_codec.Fault == PacketFault.Version)
            _line.Send(Packets.BadVersion);
        if (_stage == Stage.New && _codec.IsVersion5)
            _stage = Stage.Authenticating;
        End(_codec.Fault == PacketFault.TooLarge ? Reason.TooLarge : Reason.Malformed);
    }

    void On(MqttPacket packet)
    {
        switch (packet)
        {
            case MqttConnectPacket connect when _stage == Stage.New:
                OnConnect(connect);
                break;
            case not null when _codec.Scan.Violation != Reason.Success:
                End(_codec.Scan.Violation);
                break;
            case MqttPacketWithIdentifier { PacketIdentifier: 0 } and not MqttPublishPacket
            { QualityOfServiceLevel: MqttQualityOfServiceLevel.AtMostOnce }:
                End(Reason.Malformed);
                break;
            case MqttPublishPacket publish:
                OnPublish(publish);
                break;
            case MqttPubRecPacket { ReasonCode: < MqttPubRecReasonCode.UnspecifiedError } received:
                _outlet.OnReceived(received.PacketIdentifier);
                break;
            case MqttPubAckPacket or MqttPubCompPacket or MqttPubRecPacket:
                _outlet.OnDone(((MqttPacketWithIdentifier)packet).PacketIdentifier);
                break;
            case MqttPubRelPacket { PacketIdentifier: var id }:
                Order(new(HubCommandKind.Release, Link) { Number = id }, reason => _outlet.Send(
                    new MqttPubCompPacket { PacketIdentifier = id, ReasonCode = (MqttPubCompReasonCode)reason }));
                break;
            case MqttSubscribePacket { TopicFilters.Count: > MqttLimits.FiltersPerPacketMax }
                or MqttUnsubscribePacket { TopicFilters.Count: > MqttLimits.FiltersPerPacketMax }:
                End(Reason.OverQuota);
                break;
            case MqttSubscribePacket subscribe when FilterRequests.IsValid(subscribe):
                _filters.Subscribe(subscribe, _rights);
                break;
            case MqttUnsubscribePacket { TopicFilters.Count: > 0 } unsubscribe:
                _filters.Unsubscribe(unsubscribe);
                break;
            case MqttPingReqPacket:
                _outlet.Send(MqttPingRespPacket.Instance);
                break;
            case MqttDisconnectPacket leaving when _expirySeconds > 0 || leaving.SessionExpiryInterval == 0:
                End(Reason.Success, new(HubCommandKind.Disconnect, Link)
                {
                    DropsWill = leaving.ReasonCode == MqttDisconnectReasonCode.NormalDisconnection,
                    ExpirySeconds = _codec.Scan.Properties.Has(MqttPropertyId.SessionExpiryInterval)
                        ? Math.Min(leaving.SessionExpiryInterval, MqttLimits.ExpirySecondsMax) : null,
                });
                break;
            default:
                End(Reason.ProtocolError);
                break;
        }
    }

    void OnConnect(MqttConnectPacket connect)
    {
        (_stage, _filters.IsBridge) = (Stage.Authenticating, connect.TryPrivate && !_codec.IsVersion5);
        if (_codec.Scan.Violation != Reason.Success)
            End(_codec.Scan.Violation);
        else if (!string.IsNullOrEmpty(connect.AuthenticationMethod))
            End(Reason.BadMethod);
        else if (_line.IsAdmin)
            OpenSession(connect, AccessKeyOwner.Root(""));
        else if (_hub.RootSecret(connect.Username ?? "") is { } secret)
        {
            _rootKeyId = connect.Username;
            Check(connect, AccessKeyOwner.Root(secret));
        }
        else
        {
            (KeyId, CheckedAt) = (connect.Username ?? "", _hub.Access);
            _hub.FindSigner(KeyId, signer => Check(connect, signer), () => End(Reason.Unavailable));
        }
    }

    void Check(MqttConnectPacket connect, AccessKeyOwner? signer)
    {
        if (signer is null
            || !CryptographicOperations.FixedTimeEquals(connect.Password, Encoding.UTF8.GetBytes(signer.Secret)))
        {
            Audit?.Record(null, connect.Username, ClientRights.Connect, connect.ClientId, isAllowed: false);
            End(Reason.BadPassword);
        }
        else if (_stage == Stage.Authenticating)
            OpenSession(connect, signer);
    }

    void OpenSession(MqttConnectPacket connect, AccessKeyOwner signer)
    {
        var will = Packets.WillOf(connect, _codec.Scan.WillProperties.Has(MqttPropertyId.CorrelationData));
        var isNamed = connect.ClientId.Length > 0;
        _clientId = isNamed ? connect.ClientId : _hub.NewClientId();
        (_rights, _keyExpires) = (RightsOf(signer), _hub.Steady + signer.Lifetime);
        var refusal = !Topics.IsKey(_clientId, MqttLimits.ClientIdBytesMax)
            || !(isNamed || connect.CleanSession || _codec.IsVersion5) ? Reason.BadClientId
            : will is not null && !Packets.IsWellFormed(will) ? Reason.Malformed
            : will is not null && !Packets.IsTopic(will.Topic) ? Reason.BadTopic
            : !_rights.MayConnect || (will is not null && !_rights.MayPublish(will)) ? Reason.NotAllowed
            : Reason.Success;
        if (refusal != Reason.Success)
        {
            End(refusal);
            return;
        }
        var wanted = _codec.IsVersion5 ? connect.SessionExpiryInterval : connect.CleanSession ? 0 : uint.MaxValue;
        _expirySeconds = Math.Min(wanted, MqttLimits.ExpirySecondsMax);
        _outlet.ReceiveMax = connect.ReceiveMaximum > 0 ? connect.ReceiveMaximum : MqttLimits.WindowMax;
        _outlet.PacketBytesMax = connect.MaximumPacketSize > 0 ? connect.MaximumPacketSize : uint.MaxValue;
        (_stage, _silentTicks) = (Stage.AwaitingSession, 0);
        _silentTicksMax = connect.KeepAlivePeriod * MqttLimits.TicksPerSecond * 3 / 2;
        var greeting = new ConnectParameters(_clientId, signer.User, connect.CleanSession, _expirySeconds,
            connect.WillDelayInterval, _outlet.ReceiveMax, signer.Serial, OriginOf(signer));
        Order(new(HubCommandKind.Connect, Link) { Greeting = greeting, Message = will?.Encode() }, reason =>
        {
            if (reason >= Reason.Failed)
            {
                End(reason);
                return;
            }
            var accepted = Packets.ConnAck(Reason.Success);
            accepted.IsSessionPresent = reason == HubCommand.Present;
            accepted.AssignedClientIdentifier = isNamed ? null : _clientId;
            accepted.SessionExpiryInterval = wanted == _expirySeconds ? 0 : _expirySeconds;
            _outlet.Send(accepted);
            _stage = Stage.Open;
            _hub.OnAccepted();
        });
    }

    void OnPublish(MqttPublishPacket packet)
    {
        var (topic, alias, id) = (packet.Topic, packet.TopicAlias, packet.PacketIdentifier);
        if (alias is > 0 and <= MqttLimits.AliasesMax)
            topic = topic.Length > 0 ? (_aliases ??= [])[alias] = topic : _aliases?.GetValueOrDefault(alias);
        var hasCorrelation = _codec.Scan.Properties.Has(MqttPropertyId.CorrelationData);
        var message = Packets.MessageOf(packet, topic ?? "", hasCorrelation);
        var (bytes, qos) = (message.Encode(), message.Qos);
        var fault = alias > MqttLimits.AliasesMax ? Reason.BadAlias
            : topic is null || packet.SubscriptionIdentifiers is not null ? Reason.ProtocolError
            : !Packets.IsWellFormed(message) ? Reason.Malformed
            : bytes.Length > Publication.BytesMax ? Reason.TooLarge
            : Reason.Success;
        var refusal = !Packets.IsTopic(message.Topic) ? Reason.BadTopic
            : !_rights.MayPublish(message) ? Reason.NotAllowed : Reason.Success;
        if (fault != Reason.Success)
        {
            End(fault);
            return;
        }
        Order(refusal == Reason.Success ? new(HubCommandKind.Publish, Link) { Message = bytes, Number = id }
            : new(HubCommandKind.Pass, Link), reason =>
        {
            reason = refusal == Reason.Success ? reason : refusal;
            // If no acknowledgement can report the failure, close the connection.
            if (qos > 0 && (reason == Reason.Success || _codec.IsVersion5))
                _outlet.Send(Packets.Ack(qos, id, reason));
            else if (reason is not (Reason.Success or Reason.NoMajority))
                End(reason);
        }, tellsFailure: true);
    }

    /// <param name="tellsFailure">Whether <paramref name="then"/> is also called if no majority answered.</param>
    void Order(HubCommand order, Action<Reason>? then, bool tellsFailure = false)
    {
        (_orders, _orderBytes) = (_orders + 1, _orderBytes + order.Bytes);
        _hub.Order(order, reason =>
        {
            (_orders, _orderBytes) = (_orders - 1, _orderBytes - order.Bytes);
            if (reason == Reason.TakenOver)
                End(reason);
            else if (_stage != Stage.Ended && (reason != Reason.NoMajority || tellsFailure))
                then?.Invoke(reason);
            _hub.WakeLater(this);
        });
    }
}
