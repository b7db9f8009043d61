using System.Text;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Client.Private;

enum ItemKind : byte
{
    Data,

    /// <summary>A change of members or keys. Its content describes it for people, in UTF-8.</summary>
    Epoch,

    /// <summary>The entries below its floor are gone.</summary>
    Gap,
}

/// <summary>A settled entry, as a device caches it.</summary>
/// <param name="Time">The author's clock.</param>
sealed record SpaceItem(
    ItemKind Kind, long Position, long Floor, string Author, DateTimeOffset Time, ContentType Type, byte[] Content,
    IReadOnlyList<Bytes32> Parts)
{
    /// <summary>The size of the entry on the relay, without its parts.</summary>
    public int Bytes { get; init; }

    /// <summary>When this device read it.</summary>
    public DateTimeOffset Received { get; init; }

    /// <summary>What it means for the recorded seeds, if this is a personal space.</summary>
    public Exposure Exposure { get; init; }

    public long Next => Position + 1;

    /// <inheritdoc cref="TwoClocks.HasExpired"/>
    public bool? HasExpired(TwoClocks now, TimeSpan keep)
        => now.HasExpired(Time.ToInstant(), Received.ToInstant(), keep);

    public static SpaceItem GapUpTo(long floor) => new(ItemKind.Gap, floor - 1, floor, "", default, 0, [], []);

    public static SpaceItem Of(OpenedEntry entry, int bytes, DateTimeOffset now)
        => new(entry.Change is null ? ItemKind.Data : ItemKind.Epoch, entry.Position, entry.Header.Floor,
            entry.Author.Name, new(entry.Time.Ticks, TimeSpan.Zero), entry.Type,
            entry.Change is null ? entry.Content : Encoding.UTF8.GetBytes(Describe(entry)), entry.Header.Parts)
        { Bytes = bytes, Received = now, Exposure = PersonalIndex.ExposureBy(entry) };

    public static SpaceItem Decode(byte[] record) => Fields.Split(record, static (ref reader) => new SpaceItem(
        (ItemKind)reader.U8(), reader.I64(), reader.I64(), reader.Name(), reader.Date(), (ContentType)reader.U8(),
        reader.Blob(), reader.Hashes())
    { Bytes = (int)reader.U32(), Received = reader.Date(), Exposure = (Exposure)reader.U8() });

    public byte[] Encode() => Fields.Join(writer =>
    {
        writer.U8((byte)Kind);
        writer.I64(Position);
        writer.I64(Floor);
        writer.Text(Author);
        writer.Date(Time);
        writer.U8((byte)Type);
        writer.Bytes(Content);
        writer.Hashes(Parts);
        writer.U32((uint)Bytes);
        writer.Date(Received);
        writer.U8((byte)Exposure);
    });

    static string Describe(OpenedEntry entry) => SpaceNames.Show(entry.Author.Name) + entry.Change switch
    {
        EpochChange.Create => " created the space",
        EpochChange.Add add => $" invited {SpaceNames.Show(add.Name)}{(add.IsAdmin ? " as an admin" : "")}",
        EpochChange.Remove
            => $" removed {string.Join(", ", entry.Departed.Select(static one => SpaceNames.Show(one.Name)))}",
        EpochChange.Replace => entry.Author.Standing == Standing.Invited ? " joined" : " has new keys",
        EpochChange.Leave => " left",
        _ => " renewed the keys",
    };
}

/// <summary>A data entry before it has a position.</summary>
sealed record SpaceDraft(ContentType Type, byte[] Content)
{
    /// <summary>If set, the draft is given up once there is a data entry at this position or a later one.</summary>
    public long? After { get; init; }

    /// <summary>The floor that the entry raises the present one to.</summary>
    public long? Floor { get; init; }

    /// <summary>The hashes of parts in the device's cache.</summary>
    public IReadOnlyList<Bytes32> Parts { get; init; } = [];

    /// <summary>Whether a full space should take it. This is not stored.</summary>
    public bool IsRepair { get; init; }
}

/// <param name="Next">The position after the last entry that the device has read.</param>
sealed record SpaceProgress(long Next, long Floor);
