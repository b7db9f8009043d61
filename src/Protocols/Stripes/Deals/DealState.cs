using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What a holder stores beside a deal's log to decide when it may delete. Losing it only delays deletions.
/// </summary>
/// <param name="TrashClock">The time for which the holder has run with something in the trash.</param>
/// <param name="Market">The filter of the chain on which it last saw the deal; zero if it never has.</param>
/// <param name="OpenedAt">The frame in which that deal began.</param>
/// <param name="TrashedAt">The trash clock when the whole deal went to the trash.</param>
readonly record struct DealState(TimeSpan TrashClock, Bytes32 Market, ulong OpenedAt, TimeSpan? TrashedAt)
{
    const byte Version = 1;

    public static DealState Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var version = reader.U8();
        var state = new DealState(
            new TimeSpan(reader.I64()), reader.B32(), reader.U64(), reader.Flag() ? new TimeSpan(reader.I64()) : null);
        return version == Version && reader.Complete ? state : default;
    }

    public byte[] Encode() => Fields.Join(Write);

    void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.I64(TrashClock.Ticks);
        writer.B32(Market);
        writer.U64(OpenedAt);
        writer.Flag(TrashedAt is not null);
        if (TrashedAt is { } time)
            writer.I64(time.Ticks);
    }
}
