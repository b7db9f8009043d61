using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Mqtt;

/// <summary>A message as it was published. Its encoding is a stored format.</summary>
sealed record Publication(string Topic, byte[] Payload, byte Qos, bool Retain)
{
    /// <summary>The encoding is a little longer than the packet, for each user property too.</summary>
    public const int BytesMax = MqttLimits.PacketBytesMax + 4_096;

    /// <summary>Both have the same fields. In the first, empty correlation data stands for none.</summary>
    const byte Version = 1, VersionWithEmptyCorrelation = 2;

    /// <summary>0 for never.</summary>
    public uint ExpirySeconds { get; init; }

    public bool IsText { get; init; }

    public string ContentType { get; init; } = "";

    public string ResponseTopic { get; init; } = "";

    public byte[]? Correlation { get; init; }

    public IReadOnlyList<(string Name, byte[] Value)> Properties { get; init; } = [];

    public static byte[]? CorrelationOf(ReadOnlySpan<byte> data, bool keepsEmpty)
        => keepsEmpty || !data.IsEmpty ? data.ToArray() : null;

    public static Publication Decode(byte[] bytes) => Fields.Split(bytes, static (ref r) =>
    {
        var version = r.U8();
        if (version is not (Version or VersionWithEmptyCorrelation))
            r.Fail();
        return new Publication(r.Text(BytesMax), r.Bytes(BytesMax).ToArray(), r.U8(), r.Flag())
        {
            ExpirySeconds = r.U32(),
            IsText = r.Flag(),
            ContentType = r.Text(BytesMax),
            ResponseTopic = r.Text(BytesMax),
            Correlation = CorrelationOf(r.Bytes(BytesMax), version == VersionWithEmptyCorrelation),
            Properties = r.List(BytesMax, 8, static (ref one) => (one.Text(BytesMax), one.Bytes(BytesMax).ToArray())),
        };
    });

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.U8(Correlation is [] ? VersionWithEmptyCorrelation : Version);
        writer.Text(Topic);
        writer.Bytes(Payload);
        writer.U8(Qos);
        writer.Flag(Retain);
        writer.U32(ExpirySeconds);
        writer.Flag(IsText);
        writer.Text(ContentType);
        writer.Text(ResponseTopic);
        writer.Bytes(Correlation);
        writer.Count(Properties.Count);
        foreach (var (name, value) in Properties)
        {
            writer.Text(name);
            writer.Bytes(value);
        }
    });
}
