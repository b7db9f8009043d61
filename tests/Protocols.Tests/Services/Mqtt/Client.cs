using System.Text;
using MQTTnet.Formatter;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Protocols.Tests.Services.Mqtt;

/// <summary>A client and its socket.</summary>
sealed class Client : IClientLine, IHasOrigin
{
    readonly MqttWorld _world;
    readonly MqttWorld.Site _site;
    readonly PacketCodec _codec;
    readonly Queue<byte[]?> _unread = [];
    bool _isWanted;
    ushort _id;

    public Client(MqttWorld world, MqttWorld.Site? site = null, bool isOld = false)
    {
        (_world, _site) = (world, site ?? world.Sites[0]);
        _codec = new PacketCodec(isOld ? MqttProtocolVersion.V311 : MqttProtocolVersion.V500);
        _site.Do(hub => hub.OnOpened(this));
    }

    public bool IsAdmin => false;

    public RequestContext? Origin { get; init; }

    public bool IsClosed { get; private set; }

    /// <summary>Whether it answers the steps of a delivery, and PUBREC.</summary>
    public bool Answers { get; set; } = true;

    /// <summary>Whether its socket takes bytes.</summary>
    public bool Drains { get; set; } = true;

    public Action<MqttPacket>? Heard { get; init; }

    public long BytesSent { get; private set; }

    public List<MqttPacket> Got { get; } = [];

    public List<MqttPublishPacket> Messages { get; } = [];

    public string[] Texts => [.. Messages.Select(message => Encoding.UTF8.GetString(message.Payload))];

    public MqttConnAckPacket Greeting => Got.OfType<MqttConnAckPacket>().Single();

    /// <summary>The code of its DISCONNECT; 0 when it was closed without one.</summary>
    public int Ending
    {
        get
        {
            _world.Until(() => IsClosed);
            return (int)(Got.OfType<MqttDisconnectPacket>().SingleOrDefault()?.ReasonCode ?? 0);
        }
    }

    public int[] Acks => [.. Got.Select(packet => packet switch
    {
        MqttPubAckPacket one => (int)one.ReasonCode,
        MqttPubRecPacket two => (int)two.ReasonCode,
        _ => -1,
    }).Where(code => code >= 0)];

    /// <param name="expiry">0: a clean start.</param>
    public Client Connect(string id = "", uint expiry = 0, Action<MqttConnectPacket>? change = null, bool waits = true)
    {
        var packet = new MqttConnectPacket
        {
            ClientId = id,
            CleanSession = expiry == 0,
            SessionExpiryInterval = expiry,
            Username = MqttWorld.RootKey,
            Password = Encoding.UTF8.GetBytes(MqttWorld.RootSecret),
        };
        change?.Invoke(packet);
        Write(packet);
        _world.Until(() => !waits || Got.Count > 0 || IsClosed);
        return this;
    }

    /// <summary>Connects with a persistent session.</summary>
    public Client ConnectAs(TestUser user, string id, Action<MqttConnectPacket>? change = null)
        => Connect(id, 600, packet =>
        {
            (packet.Username, packet.Password) = (user.KeyId, Encoding.UTF8.GetBytes(user.Signer.Secret));
            change?.Invoke(packet);
        });

    public int[] Subscribe(int qos, params string[] filters) => Subscribe(new MqttSubscribePacket
    {
        TopicFilters = [.. filters.Select(filter
            => new MqttTopicFilter { Topic = filter, QualityOfServiceLevel = (MqttQualityOfServiceLevel)qos })],
    });

    public int[] Subscribe(MqttSubscribePacket packet)
        => [.. Ask<MqttSubAckPacket>(packet).ReasonCodes.Select(code => (int)code)];

    public T Ask<T>(MqttPacketWithIdentifier packet)
    {
        var before = Got.Count;
        packet.PacketIdentifier = packet.PacketIdentifier == 0 ? ++_id : packet.PacketIdentifier;
        Write(packet);
        _world.Until(() => Got.Skip(before).OfType<T>().Any());
        return Got.Skip(before).OfType<T>().First();
    }

    public MqttPublishPacket Publish(string topic, string text, int qos = 1, Action<MqttPublishPacket>? change = null)
    {
        var packet = new MqttPublishPacket
        {
            Topic = topic,
            PayloadSegment = Encoding.UTF8.GetBytes(text),
            QualityOfServiceLevel = (MqttQualityOfServiceLevel)qos,
            PacketIdentifier = qos == 0 ? default : ++_id,
        };
        change?.Invoke(packet);
        Write(packet);
        return packet;
    }

    public void Write(MqttPacket packet)
    {
        var (head, payload) = _codec.Write(packet);
        Write([.. head, .. payload.Span]);
    }

    /// <param name="bytes">Null: the socket ends.</param>
    public void Write(byte[]? bytes)
    {
        _unread.Enqueue(bytes);
        Feed();
    }

    public void Break()
    {
        Write((byte[]?)null);
        _world.Run();
    }

    public void Leave()
    {
        Write(new MqttDisconnectPacket());
        _world.Run();
    }

    public void Read()
    {
        _isWanted = true;
        Feed();
    }

    public void Close() => IsClosed = true;

    public void Send(ReadOnlyMemory<byte> bytes)
    {
        Assert.False(IsClosed);
        BytesSent += bytes.Length;
        if (!Drains)
            return;
        _site.Do(hub => hub.OnWritten(this, bytes.Length));
        _codec.Append(bytes.Span);
        while (_codec.Read(int.MaxValue) is { } packet)
        {
            Heard?.Invoke(packet);
            if (packet is MqttPublishPacket message)
                Messages.Add(message);
            else
                Got.Add(packet);
            if (Answers && AnswerTo(packet) is { } answer)
                Write(answer);
        }
        Assert.Equal(PacketFault.None, _codec.Fault);
    }

    static MqttPacket? AnswerTo(MqttPacket packet) => packet switch
    {
        MqttPublishPacket { QualityOfServiceLevel: MqttQualityOfServiceLevel.AtLeastOnce } one
            => new MqttPubAckPacket { PacketIdentifier = one.PacketIdentifier },
        MqttPublishPacket { QualityOfServiceLevel: MqttQualityOfServiceLevel.ExactlyOnce } two
            => new MqttPubRecPacket { PacketIdentifier = two.PacketIdentifier },
        MqttPubRecPacket { ReasonCode: 0 } received
            => new MqttPubRelPacket { PacketIdentifier = received.PacketIdentifier },
        MqttPubRelPacket released => new MqttPubCompPacket { PacketIdentifier = released.PacketIdentifier },
        _ => null,
    };

    void Feed()
    {
        if (!_isWanted || !_unread.TryDequeue(out var bytes))
            return;
        _isWanted = false;
        _site.Do(hub =>
        {
            if (bytes is null)
                hub.OnClosed(this);
            else
                hub.OnBytes(this, bytes);
        });
    }
}
