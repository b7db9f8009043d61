using System.Globalization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Spaces;

/// <summary>The stored form of heads and segments. Their metadata repeats what a listing needs to know.</summary>
static class RelayFormat
{
    const byte Version = 1;
    const int NameBytesMax = 64;

    const string Used = "used", End = "end", Changed = "changed", Due = "due", FirstData = "data", Epochs = "epochs";
    const string Owner = "space";

    public static byte[] Encode(SpaceHead head) => Fields.Join(writer =>
    {
        writer.U8(Version);
        writer.Flag(head.IsDeleted);
        writer.Flag(head.HasGarbage);
        foreach (var number in (long[])[head.Version, head.Generation, head.ChangedMs, head.FixedBytes, head.DataBytes,
            head.TrimmedBytes, head.OverdrawnBytes, head.TailStart, head.Last.End, head.Last.Floor])
            writer.I64(number);
        writer.B32(head.Last.Hash);
        writer.B32(head.Last.WriteKey);
        WriteEntries(writer, head.Tail);
        writer.Count(head.Parts.Count);
        foreach (var part in head.Parts)
        {
            writer.B32(part.Hash);
            writer.U32((uint)part.Bytes);
            writer.I64(part.ExpiresMs);
        }
        writer.Count(head.Welcomes.Count);
        foreach (var welcome in head.Welcomes)
        {
            writer.Text(welcome.Name);
            writer.B32(welcome.Box);
            writer.I64(welcome.Generation);
            writer.U32((uint)welcome.Bytes);
            writer.I64(welcome.ExpiresMs);
            writer.B32(welcome.Claim);
        }
        writer.Count(head.Names.Count);
        foreach (var name in head.Names)
            writer.Text(name);
    });

    /// <exception cref="InvalidDataException">The bytes are no head.</exception>
    public static SpaceHead DecodeHead(ReadOnlySpan<byte> bytes) => Fields.Split(bytes, static (ref reader) =>
    {
        reader.Version(Version);
        return new SpaceHead
        {
            IsDeleted = reader.Flag(),
            HasGarbage = reader.Flag(),
            Version = reader.I64(),
            Generation = reader.I64(),
            ChangedMs = reader.I64(),
            FixedBytes = reader.I64(),
            DataBytes = reader.I64(),
            TrimmedBytes = reader.I64(),
            OverdrawnBytes = reader.I64(),
            TailStart = reader.I64(),
            Last = new(reader.I64(), reader.I64(), reader.B32(), reader.B32()),
            Tail = ReadEntries(ref reader),
            Parts = reader.List(SpaceHead.PendingPartsMax, Bytes32.Length,
                static (ref one) => new PendingPart(one.B32(), (int)one.U32(), one.I64())),
            Welcomes = reader.List(SpaceHead.WelcomesMax, Bytes32.Length, static (ref one) => new StoredWelcome(
                one.Text(NameBytesMax), one.B32(), one.I64(), (int)one.U32(), one.I64(), one.B32())),
            Names = reader.List(SpaceHead.NamesMax, sizeof(uint), static (ref one) => one.Text(NameBytesMax)),
        };
    });

    public static byte[] Encode(IReadOnlyList<StoredEntry> segment) => Fields.Join(writer =>
    {
        writer.U8(Version);
        WriteEntries(writer, segment);
    });

    /// <exception cref="InvalidDataException">The bytes are no segment.</exception>
    public static StoredEntry[] DecodeSegment(ReadOnlySpan<byte> bytes) => Fields.Split(bytes, static (ref reader) =>
    {
        reader.Version(Version);
        return ReadEntries(ref reader);
    });

    public static Dictionary<string, string> MetadataOf(SpaceHead head)
        => TextsOf((Used, head.UsedBytes), (End, head.Last.End), (Changed, head.ChangedMs), (Due, head.DueMs));

    public static Dictionary<string, string> MetadataOf(IReadOnlyList<StoredEntry> segment)
    {
        var kinds = segment.ToLookup(static stored => stored.Entry.Header.Kind, static stored => stored.Position);
        return TextsOf(
            (FirstData, kinds[EntryKind.Data].Append(long.MaxValue).Min()), (Epochs, kinds[EntryKind.Epoch].Count()));
    }

    public static Dictionary<string, string> MetadataOf(StoredWelcome welcome) => TextsOf((Due, welcome.ExpiresMs));

    /// <summary>For the object that reserves the name of a permanent welcome.</summary>
    public static Dictionary<string, string> MetadataOfName(string space) => new() { [Owner] = space };

    public static string OwnerOf(IReadOnlyDictionary<string, string> name) => name[Owner];

    /// <summary>When a head next needs a sweep, or a welcome expires.</summary>
    public static long DueMsOf(IReadOnlyDictionary<string, string> metadata) => NumberOf(metadata, Due);

    /// <returns>Null for a deleted space.</returns>
    public static SpaceView? ViewOf(string space, IReadOnlyDictionary<string, string> head) => NumberOf(head, End) == 0
        ? null
        : new(space, NumberOf(head, Used), NumberOf(head, End), Instant.FromUnixMilliseconds(NumberOf(head, Changed)));

    public static bool HasDataBelow(IReadOnlyDictionary<string, string> segment, long floor)
        => NumberOf(segment, FirstData) < floor;

    public static bool HasEpochEntries(IReadOnlyDictionary<string, string> segment) => NumberOf(segment, Epochs) > 0;

    static long NumberOf(IReadOnlyDictionary<string, string> metadata, string name)
        => long.Parse(metadata[name], CultureInfo.InvariantCulture);

    static Dictionary<string, string> TextsOf(params (string Name, long Value)[] numbers)
        => numbers.ToDictionary(static one => one.Name, static one => one.Value.ToString(CultureInfo.InvariantCulture));

    static void WriteEntries(CanonicalWriter writer, IReadOnlyList<StoredEntry> entries)
    {
        writer.Count(entries.Count);
        foreach (var stored in entries)
        {
            writer.Bytes(stored.Entry.Bytes);
            writer.I64(stored.DataBytesBefore);
        }
    }

    static StoredEntry[] ReadEntries(ref CanonicalReader reader)
        => reader.List(int.MaxValue, sizeof(long), static (ref one) =>
        {
            var entry = SpaceEntry.Decode(one.Bytes(SpaceLimits.EntryBytesMax).ToArray());
            if (entry is null)
                one.Fail();
            return new StoredEntry(entry!, one.I64());
        });
}
