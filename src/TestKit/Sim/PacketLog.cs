namespace QuilActors.TestKit.Sim;

/// <summary>Datagrams that arrived on one link, in their order.</summary>
public sealed class PacketLog
{
    readonly List<RecordedPacket> _packets = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<RecordedPacket> Packets => _packets;

    internal void Add(TimeSpan at, ReadOnlyMemory<byte> bytes) => _packets.Add(new RecordedPacket(at, bytes));
}

/// <summary>A datagram in a <see cref="PacketLog"/>.</summary>
/// <param name="At">When it arrived, from the start of its world on.</param>
/// <param name="Bytes">What it carried.</param>
public readonly record struct RecordedPacket(TimeSpan At, ReadOnlyMemory<byte> Bytes);
