using System.Globalization;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Oblivious;

/// <summary>An address or address prefix in hex, as command output shows it.</summary>
sealed record AddressDigits
{
    public const int DigitsMin = 16;

    AddressDigits(string text) => Text = text;

    /// <summary>16 to 64 hex digits in lower case.</summary>
    public string Text { get; }

    /// <summary>The key of its record in a keyed table.</summary>
    public ulong Key => ulong.Parse(Text.AsSpan(0, DigitsMin), NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    public static AddressDigits Of(Bytes32 address) => new(address.ToString());

    public static AddressDigits? Parse(string text)
    {
        text = text.Trim().ToLowerInvariant();
        text = text.StartsWith("0x", StringComparison.Ordinal) ? text[2..] : text;
        return text.Length is >= DigitsMin and <= 2 * Bytes32.Length && text.All(char.IsAsciiHexDigit)
            ? new(text)
            : null;
    }

    public bool Begin(string address) => address.StartsWith(Text, StringComparison.Ordinal);
}

sealed record SheetProperty(string Name, string Value);

/// <summary>The result of a lookup: an atom's human-readable fields. It never has the body, which may hold a wrapped
/// key.</summary>
sealed record AtomSheet(
    string Address, string Kind, string Class, uint ShardId, IReadOnlyList<SheetProperty> Properties, int MemberCount)
{
    /// <summary>Values were shortened, or atoms left out, to fit a record.</summary>
    public bool Truncated { get; init; }

    /// <summary>Packs the atoms that share an address prefix, nearly always one, into a record.</summary>
    public static byte[] Pack(IReadOnlyList<AtomSheet> sheets)
    {
        var (count, lettersMax, isCut) = (sheets.Count, Slots.RecordBytesMax, false);
        while (true)
        {
            using var record = new MemoryStream();
            foreach (var sheet in sheets.Take(count))
                record.Write(Fields.Join(writer => sheet.Write(writer, lettersMax, isCut)));
            if (record.Length <= Slots.RecordBytesMax)
                return record.ToArray();
            (count, lettersMax, isCut) = (lettersMax == 0 ? count / 2 : count, lettersMax * 3 / 4, true);
        }
    }

    /// <summary>Null if the bytes are not a valid record.</summary>
    public static IReadOnlyList<AtomSheet>? Unpack(ReadOnlySpan<byte> record)
    {
        const int Most = Slots.RecordBytesMax;
        var reader = new CanonicalReader(record);
        var sheets = new List<AtomSheet>();
        while (reader.Remaining > 0)
        {
            sheets.Add(new AtomSheet(reader.B32().ToString(), reader.Text(Most), reader.Text(Most), reader.U32(),
                reader.List(Most, 8, static (ref r) => new SheetProperty(r.Text(Most), r.Text(Most))), reader.U16())
            { Truncated = reader.Flag() });
        }
        return reader.Complete ? sheets : null;
    }

    internal static string NameOf(AtomKind kind) => kind == AtomKind.Vertex ? "vertex" : "hyperedge";

    void Write(CanonicalWriter writer, int lettersMax, bool isCut)
    {
        writer.Raw(Convert.FromHexString(Address));
        writer.Text(Kind);
        writer.Text(Class);
        writer.U32(ShardId);
        writer.Count(Properties.Count);
        foreach (var (name, value) in Properties)
        {
            writer.Text(name);
            writer.Text(value[..Math.Min(value.Length, lettersMax)]);
        }
        writer.U16((ushort)MemberCount);
        writer.Flag(isCut);
    }
}

sealed record AtomSheets(IReadOnlyList<AtomSheet> Items);

/// <summary>A member of a hyperedge, as an item of a positional table.</summary>
sealed record MemberSheet(uint Role, ushort Position, string Kind, string Address)
{
    public static byte[] Pack(Member member) => Fields.Join(writer =>
    {
        writer.U32(member.Role);
        writer.U16(member.Position);
        writer.U8((byte)member.Target.Kind);
        writer.B32(member.Target.Id.Data);
    });

    public static MemberSheet? Unpack(ReadOnlySpan<byte> item)
    {
        var reader = new CanonicalReader(item);
        var sheet = new MemberSheet(
            reader.U32(), reader.U16(), AtomSheet.NameOf((AtomKind)reader.U8()), reader.B32().ToString());
        return reader.Complete ? sheet : null;
    }
}

/// <summary>The JSON of lookups in the admin API. An oblivious message is one string of base64.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(AtomSheets))]
[JsonSerializable(typeof(MemberSheet))]
[JsonSerializable(typeof(byte[]))]
sealed partial class LookupJson : JsonSerializerContext;
