using System.Globalization;
using System.Text;

namespace QuilActors.Sandbox.Volumes;

/// <param name="Attributes">The target of a hard link is the path of an earlier member.</param>
/// <param name="Capabilities">The value of that attribute. Only images keep it.</param>
sealed record TarMember(string Path, InodeAttributes Attributes, bool IsHardLink = false, string Capabilities = "")
{
    /// <summary>Other programs ignore it.</summary>
    public string? Comment { get; init; }

    /// <summary>Null unless it is sparse. The size in the attributes counts only the bytes that follow.</summary>
    public SparseMap? Sparse { get; init; }
}

/// <summary>Reads ustar, GNU and pax headers, and writes pax headers. System.Formats.Tar would alter the names that are
/// not UTF-8. Malformed input causes an <see cref="InvalidDataException"/>.</summary>
static class TarHeaders
{
    public const int BlockBytes = 512;

    const int TypeAt = 156, ExtensionBytesMax = 1 << 20;
    const char HardLink = '1', Pax = 'x', LongName = 'L', LongLink = 'K', OldSparse = 'S';
    const string Sparse = "GNU.sparse.", SparseRuns = Sparse + "map";
    const string AttributeKeyword = "SCHILY.xattr.", Capabilities = AttributeKeyword + FileCapabilities.Name;
    const string Ustar = "ustar\u000000";

    static readonly Range Name = ..100, Mode = 100..108, User = 108..116, Group = 116..124, Size = 124..136,
        Time = 136..148, Checksum = 148..156, Link = 157..257, Magic = 257..265, Prefix = 345..500;

    static readonly string[] Keywords =
    [
        "path", "linkpath", "size", "mtime", "uid", "gid", "comment", Capabilities,
        SparseRuns, Sparse + "name", Sparse + "size", Sparse + "realsize", Sparse + "major",
    ];

    static readonly (char Type, InodeKind Kind)[] Kinds =
    [
        ('0', InodeKind.File), ('\0', InodeKind.File), ('7', InodeKind.File), (HardLink, InodeKind.File),
        ('2', InodeKind.Link), ('5', InodeKind.Directory), ('6', InodeKind.Pipe), (OldSparse, InodeKind.File),
    ];

    public static byte[] PaddingOf(long size) => new byte[-size & (BlockBytes - 1)];

    /// <summary>Skips devices and labels. The caller reads the member's content and padding.</summary>
    /// <returns>Null at the end marker.</returns>
    public static TarMember? Read(Stream tar, bool takesSparse = false)
    {
        var (header, extended) = (new byte[BlockBytes], new Dictionary<string, string>());
        for (tar.ReadExactly(header); header.AsSpan().ContainsAnyExcept((byte)0); tar.ReadExactly(header))
        {
            if (NumberAt(header, Checksum) != SumOf(header))
                throw Malformed();
            switch ((char)header[TypeAt])
            {
                case Pax:
                    ParsePax(ReadExtension(tar, header), extended);
                    if (extended.Sum(static one => one.Key.Length + one.Value.Length) > ExtensionBytesMax)
                        throw Malformed();
                    break;
                case (LongName or LongLink) and var type:
                    extended[type == LongName ? "path" : "linkpath"] = ReadExtension(tar, header).TrimEnd('\0');
                    break;
                case '3' or '4' or 'g' or 'V':
                    ReadExtension(tar, header);
                    extended.Clear();
                    break;
                default:
                    var member = MemberOf(header, extended);
                    return header[TypeAt] != OldSparse && !extended.Keys.Any(IsSparse) ? member
                        : takesSparse ? WithMap(member, tar, header, extended) : throw Unsupported();
            }
        }
        return null;
    }

    /// <summary>The caller writes the member's content and padding.</summary>
    public static void Write(Stream tar, TarMember member)
    {
        var attributes = member.Attributes;
        var size = attributes.Kind == InodeKind.File && !member.IsHardLink ? attributes.Size : 0;
        var pax = new StringBuilder();
        Extend("mtime", (decimal)attributes.Modified / InodeAttributes.NanosecondsPerSecond);
        ExtendText("path", member.Path, Name);
        ExtendText("linkpath", attributes.Target, Link);
        ExtendNumber("size", size, Size);
        ExtendNumber("uid", attributes.Owner.User, User);
        ExtendNumber("gid", attributes.Owner.Group, Group);
        if (member.Comment is { } comment)
            Extend("comment", comment);
        foreach (var (name, value) in ExtendedAttributes.Unpack(attributes.Extended))
            Extend(AttributeKeyword + name.Replace("%", "%25").Replace("=", "%3D"), value);
        tar.Write(HeaderOf(Pax, new("PaxHeader", attributes with { Target = "" }), pax.Length));
        tar.Write(ByteNames.Encoding.GetBytes(pax.ToString()));
        tar.Write(PaddingOf(pax.Length));
        var type = member.IsHardLink ? HardLink : Kinds.First(one => one.Kind == attributes.Kind).Type;
        tar.Write(HeaderOf(type, member, size));

        void ExtendText(string keyword, string text, Range field)
        {
            if (text.Length > LengthOf(field))
                Extend(keyword, text);
        }

        void ExtendNumber(string keyword, long number, Range field)
        {
            if (number > MaxOf(field))
                Extend(keyword, number);
        }

        // The length of a record includes its own digits.
        void Extend(string keyword, object value)
        {
            var record = string.Create(CultureInfo.InvariantCulture, $" {keyword}={value}\n");
            var estimate = record.Length + $"{record.Length}".Length;
            pax.Append(record.Length + $"{estimate}".Length).Append(record);
        }
    }

    static byte[] HeaderOf(char type, TarMember member, long size)
    {
        var (header, attributes) = (new byte[BlockBytes], member.Attributes);
        header[TypeAt] = (byte)type;
        Put(Name, member.Path);
        Put(Link, attributes.Target);
        Put(Magic, Ustar);
        PutNumber(Mode, attributes.Mode & InodeAttributes.PermissionBits);
        PutNumber(User, attributes.Owner.User);
        PutNumber(Group, attributes.Owner.Group);
        PutNumber(Size, size);
        PutNumber(Time, attributes.Modified / InodeAttributes.NanosecondsPerSecond);
        PutNumber(Checksum, SumOf(header));
        return header;

        void Put(Range field, string text) => ByteNames.Encoding.GetBytes(
            text.AsSpan(0, Math.Min(text.Length, LengthOf(field))), header.AsSpan(field));

        void PutNumber(Range field, long number)
            => Put(field, Convert.ToString(Math.Clamp(number, 0, MaxOf(field)), 8).PadLeft(LengthOf(field) - 1, '0'));
    }

    static TarMember MemberOf(byte[] header, Dictionary<string, string> extended)
    {
        var type = (char)header[TypeAt];
        var kind = Array.Find(Kinds, one => one.Type == type).Kind;
        if (kind == default)
            throw Unsupported();
        var prefix = TextAt(Magic) == "ustar" ? TextAt(Prefix) : "";
        var path = extended.GetValueOrDefault(Sparse + "name") ?? extended.GetValueOrDefault("path")
            ?? $"{prefix}/{TextAt(Name)}".TrimStart('/');
        // The oldest format marks a directory only by its name.
        kind = kind == InodeKind.File && path.EndsWith('/') ? InodeKind.Directory : kind;
        var hasTarget = kind == InodeKind.Link || type == HardLink;
        var target = hasTarget ? extended.GetValueOrDefault("linkpath") ?? TextAt(Link) : "";
        if (hasTarget && (target == "" || target.Contains('\0')))
            throw Malformed();
        var seconds = Math.Clamp(Number("mtime", Time), long.MinValue, long.MaxValue);
        return new(path, InodeAttributes.Of(kind, uint.CreateSaturating(NumberAt(header, Mode))) with
        {
            Owner = new(uint.CreateSaturating(Number("uid", User)), uint.CreateSaturating(Number("gid", Group))),
            Size = kind == InodeKind.File && !hasTarget ? (long)Math.Clamp(Number("size", Size), 0, long.MaxValue) : 0,
            Modified = long.CreateSaturating(seconds * InodeAttributes.NanosecondsPerSecond),
            Target = target,
            Extended = AttributesIn(extended),
        }, type == HardLink, extended.GetValueOrDefault(Capabilities, ""))
        { Comment = extended.GetValueOrDefault("comment") };

        string TextAt(Range field) => ByteNames.Terminated(header.AsSpan(field));

        decimal Number(string keyword, Range field)
            => !extended.TryGetValue(keyword, out var text) ? NumberAt(header, field)
                : decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number
                : throw Malformed();
    }

    static bool IsSparse(string keyword) => keyword.StartsWith(Sparse, StringComparison.Ordinal);

    /// <summary>GNU tar has put the map into the header, into pax records (formats 0.0 and 0.1), and before the
    /// content (format 1.0).</summary>
    static TarMember WithMap(TarMember member, Stream tar, byte[] header, Dictionary<string, string> extended)
    {
        var mapBytes = 0L;
        var map = (header[TypeAt] == OldSparse, extended.GetValueOrDefault(Sparse + "major")) switch
        {
            (true, _) => SparseMap.Of(NumberAt(header, 483..495), OldRuns(tar, header)),
            (_, "1") => SparseMap.ReadLines(tar, FileBytes(), out mapBytes),
            (_, "0" or null) => SparseMap.Of(FileBytes(), extended.GetValueOrDefault(SparseRuns, "")
                .Split(',', StringSplitOptions.RemoveEmptyEntries).Select(SparseMap.NumberOf)),
            _ => throw SparseMap.Malformed(),
        };
        return member is { Attributes.Kind: InodeKind.File, IsHardLink: false }
            && member.Attributes.Size - mapBytes == map.StoredBytes
                ? member with { Attributes = member.Attributes with { Size = map.StoredBytes }, Sparse = map }
                : throw SparseMap.Malformed();

        long FileBytes() => SparseMap.NumberOf(
            extended.GetValueOrDefault(Sparse + "size") ?? extended.GetValueOrDefault(Sparse + "realsize"));
    }

    /// <summary>The header has room for four runs, and each further block for 21. A flag follows them.</summary>
    static IEnumerable<long> OldRuns(Stream tar, byte[] header)
    {
        const int digits = 12;
        for (var (block, start, end) = (header, 386, 482); ; (start, end) = (0, 504))
        {
            var at = start;
            for (; at < end && block[at] != 0; at += digits)
                yield return NumberAt(block, at..(at + digits));
            if (block[end] == 0)
                yield break;
            tar.ReadExactly(block = at > start ? new byte[BlockBytes] : throw SparseMap.Malformed());
        }
    }

    static string AttributesIn(Dictionary<string, string> extended) => ExtendedAttributes.Pack(
        new(extended.Where(static one => ExtendedAttributes.IsKept(one.Key)).ToDictionary(), StringComparer.Ordinal))
        ?? throw new InvalidDataException("a file has more than 64 KiB of extended attributes");

    /// <summary>GNU tar escapes two characters of an attribute's name.</summary>
    static string? AttributeOf(string keyword) => keyword.StartsWith(AttributeKeyword, StringComparison.Ordinal)
        && keyword[AttributeKeyword.Length..].Replace("%3D", "=").Replace("%25", "%") is var name
        && ExtendedAttributes.IsKept(name) ? name : null;

    static string ReadExtension(Stream tar, byte[] header)
    {
        var content = NumberAt(header, Size) is >= 0 and <= ExtensionBytesMax and var size
            ? new byte[size] : throw Malformed();
        tar.ReadExactly(content);
        tar.ReadExactly(PaddingOf(content.Length));
        return ByteNames.Encoding.GetString(content);
    }

    /// <summary>Each record is "LENGTH KEYWORD=VALUE\n".</summary>
    static void ParsePax(ReadOnlySpan<char> records, Dictionary<string, string> extended)
    {
        var runs = new List<string>();
        while (!records.IsEmpty)
        {
            var (space, equals) = (records.IndexOf(' '), records.IndexOf('='));
            if (space < 0 || equals < space || !int.TryParse(records[..space], out var length)
                || length < equals + 2 || length > records.Length)
                throw Malformed();
            var keyword = records[(space + 1)..equals].ToString();
            var value = records[(equals + 1)..(length - 1)];
            if (keyword == Sparse + (runs.Count % 2 == 0 ? "offset" : "numbytes"))
                runs.Add(value.ToString());
            else if ((Keywords.Contains(keyword) ? keyword : AttributeOf(keyword)) is { } kept)
                extended[kept] = value.ToString();
            records = records[length..];
        }
        if (runs is not [])
            extended[SparseRuns] = string.Join(',', runs);
    }

    /// <summary>Octal digits, or GNU's base 256 after a first byte that holds the sign.</summary>
    static long NumberAt(byte[] header, Range field)
    {
        var bytes = header[field];
        if (bytes[0] >= 0x80)
            return bytes[1..].Aggregate(bytes[0] == 0xFF ? -1L : 0L, static (number, next) => (number << 8) | next);
        return ByteNames.Terminated(bytes).Trim(' ').Aggregate(0L,
            static (number, digit) => digit is >= '0' and <= '7' ? (number * 8) + (digit - '0') : throw Malformed());
    }

    /// <summary>The checksum's own field counts as spaces.</summary>
    static int SumOf(byte[] header)
        => header.Sum(static one => one) - header[Checksum].Sum(static one => one - ' ');

    static int LengthOf(Range field) => field.End.Value - field.Start.Value;

    static long MaxOf(Range field) => (1L << (3 * (LengthOf(field) - 1))) - 1;

    static InvalidDataException Malformed() => new("a header is malformed");

    static InvalidDataException Unsupported() => new("it has sparse or incremental members");
}
