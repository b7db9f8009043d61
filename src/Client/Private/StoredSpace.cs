using System.Collections.Immutable;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

/// <summary>All that a device keeps about one space, apart from its logs and parts. One file holds it, so each change
/// is atomic.</summary>
sealed record StoredSpace(string Label, SpaceState State)
{
    const byte Version = 1;

    /// <summary>The position of its record in the personal space; null if it has none.</summary>
    public long? RecordedAt { get; init; }

    /// <summary>The member was removed, or has left.</summary>
    public bool HasEnded { get; init; }

    /// <summary>The relay has lost entries, and so perhaps the welcome of the recovery words.</summary>
    public bool WasRestored { get; init; }

    /// <summary>No data entry is at this position or a later one, except those that only trim.</summary>
    public long DataEnd { get; init; }

    /// <summary>Entries below this position may be missing from the history.</summary>
    public long HistoryStart { get; init; }

    /// <summary>An entry that may have reached the relay.</summary>
    public SpaceEntry? Pending { get; init; }

    /// <summary>The data to write again if another entry has taken the pending one's position.</summary>
    public SpaceDraft? Draft { get; init; }

    /// <summary>The welcomes that this device has yet to delete.</summary>
    public IReadOnlyList<Bytes32> SpentWelcomes { get; init; } = [];

    /// <summary>The log of <see cref="SpaceItem"/>s.</summary>
    public ImmutableList<Segment> History { get; init; } = [];

    /// <summary>The log of <see cref="RecentEntry"/>s.</summary>
    public ImmutableList<Segment> Recent { get; init; } = [];

    public static StoredSpace Decode(byte[] bytes) => Fields.Split(bytes, static (ref reader) =>
    {
        reader.Version(Version);
        var label = reader.Text(int.MaxValue);
        return new StoredSpace(label, SpaceState.Decode(reader.Blob()) ?? throw new InvalidDataException("no state"))
        {
            RecordedAt = reader.Optional(),
            HasEnded = reader.Flag(),
            WasRestored = reader.Flag(),
            DataEnd = reader.I64(),
            HistoryStart = reader.I64(),
            Pending = SpaceEntry.Decode(reader.Blob()),
            Draft = !reader.Flag() ? null : new SpaceDraft((ContentType)reader.U8(), reader.Blob())
            { After = reader.Optional(), Floor = reader.Optional(), Parts = reader.Hashes() },
            SpentWelcomes = reader.Hashes(),
            History = ReadSegments(ref reader),
            Recent = ReadSegments(ref reader),
        };
    });

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.U8(Version);
        writer.Text(Label);
        writer.Bytes(State.Encode());
        writer.Optional(RecordedAt);
        writer.Flag(HasEnded);
        writer.Flag(WasRestored);
        writer.I64(DataEnd);
        writer.I64(HistoryStart);
        writer.Bytes(Pending?.Bytes);
        writer.Flag(Draft is not null);
        if (Draft is not null)
        {
            writer.U8((byte)Draft.Type);
            writer.Bytes(Draft.Content);
            writer.Optional(Draft.After);
            writer.Optional(Draft.Floor);
            writer.Hashes(Draft.Parts);
        }
        writer.Hashes(SpentWelcomes);
        WriteSegments(writer, History);
        WriteSegments(writer, Recent);
    });

    static ImmutableList<Segment> ReadSegments(ref CanonicalReader reader) => [.. reader.List(int.MaxValue, 1,
        static (ref one) => new Segment(one.I64(), one.I64(), (int)one.U32(), one.Date(), one.Date()))];

    static void WriteSegments(CanonicalWriter writer, ImmutableList<Segment> segments)
    {
        writer.Count(segments.Count);
        foreach (var segment in segments)
        {
            writer.I64(segment.First);
            writer.I64(segment.End);
            writer.U32((uint)segment.Bytes);
            writer.Date(segment.Begun);
            writer.Date(segment.Touched);
        }
    }
}

/// <summary>An entry that a device keeps in order to upload it again after a restore of the servers.</summary>
/// <param name="Writer">The seed of the write key that admits its parts; empty if it has none.</param>
sealed record RecentEntry(SpaceEntry Entry, byte[] Writer)
{
    public static RecentEntry Decode(byte[] record) => Fields.Split(record, static (ref reader) => new RecentEntry(
        SpaceEntry.Decode(reader.Blob()) ?? throw new InvalidDataException("no entry"), reader.Blob()));

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.Bytes(Entry.Bytes);
        writer.Bytes(Writer);
    });
}

/// <summary>The kinds of fields that a device's files share.</summary>
static class StoredFields
{
    public static byte[] Blob(this ref CanonicalReader reader) => reader.Bytes(int.MaxValue).ToArray();

    public static DateTimeOffset Date(this ref CanonicalReader reader) => new(reader.I64(), TimeSpan.Zero);

    public static Instant ToInstant(this DateTimeOffset time) => new(time.UtcTicks);

    public static void Date(this CanonicalWriter writer, DateTimeOffset time) => writer.I64(time.UtcTicks);

    public static long? Optional(this ref CanonicalReader reader) => reader.I64() is >= 0 and var value ? value : null;

    public static void Optional(this CanonicalWriter writer, long? position) => writer.I64(position ?? -1);

    public static Bytes32[] Hashes(this ref CanonicalReader reader)
        => reader.List(int.MaxValue, Bytes32.Length, static (ref one) => one.B32());

    public static void Hashes(this CanonicalWriter writer, IReadOnlyList<Bytes32> hashes)
    {
        writer.Count(hashes.Count);
        foreach (var hash in hashes)
            writer.B32(hash);
    }
}
