using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The compact encoding of one atom's ops, without key, signatures and derived values. It is versioned by
/// <see cref="LsmManifest"/>. An op is a header u8 (op code and flags), timestamp u64, author and
/// payload.</summary>
static class PackedOps
{
    const byte CodeMask = 0x07;
    const byte HasIncarnation = 0x08;

    /// <summary>A record whose address is that of its content.</summary>
    const byte IsAddressed = 0x10;

    /// <summary>A record with salt, schema or members; a register with a value.</summary>
    const byte HasMore = 0x20;

    public static void Write(ref CanonicalWriter writer, Op op, AtomDictionary words)
    {
        var head = (byte)op.Body.Code;
        if (op.Incarnation != 0)
            head |= HasIncarnation;
        var content = (op.Body as AddAtom)?.Content;
        if (content?.AddressMode == AddressMode.Content)
            head |= IsAddressed;
        if (content is not null ? !IsPlain(content) : op.Body is SetValue { Value: not null })
            head |= HasMore;
        writer.U8(head);
        writer.U64(op.Hlc);
        words.Write(ref writer, op.Author);
        if (op.Incarnation != 0)
            writer.U32(op.Incarnation);
        switch (op.Body)
        {
            case AddAtom:
                words.Write(ref writer, content!.TypeIri);
                writer.Bytes(content.Body.Span);
                if (!IsPlain(content))
                    WriteMore(ref writer, content, words);
                break;
            case SetValue set:
                words.Write(ref writer, set.PropertyId);
                if (set.Value is not null)
                    WriteValue(ref writer, set.Value, words);
                break;
            case AddValue add:
                words.Write(ref writer, add.PropertyId);
                WriteValue(ref writer, add.Value, words);
                break;
            case RemoveValue remove:
                words.Write(ref writer, remove.PropertyId);
                writer.Count(remove.Dots.Count);
                foreach (var dot in remove.Dots)
                    writer.B32(dot);
                break;
            default:
                break;
        }
    }

    public static Op[] Read(ReadOnlySpan<byte> packed, AtomKey key, AtomDictionary words)
    {
        var reader = new CanonicalReader(packed);
        // A statement has two ops, and most other atoms have one or two.
        var (ops, count) = (new Op[2], 0);
        while (reader.Remaining > 0)
        {
            if (count == ops.Length)
                Array.Resize(ref ops, 2 * count);
            ops[count++] = Read(ref reader, key, words);
        }
        Invariant.Require(reader.Complete && count > 0, "packed ops are what was written");
        Array.Resize(ref ops, count);
        return ops;
    }

    /// <summary>The type and the body of a record that is the first op, without the rest of it.</summary>
    public static bool TryReadRecord(
        ReadOnlySpan<byte> packed, AtomDictionary words, out string type, out ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(packed);
        var head = reader.U8();
        type = "";
        body = default;
        if ((OpCode)(head & CodeMask) != OpCode.Add)
            return false;
        reader.U64();
        words.Value(ref reader);
        if ((head & HasIncarnation) != 0)
            reader.U32();
        type = words.Type(ref reader);
        body = reader.Bytes(int.MaxValue);
        return true;
    }

    /// <summary>The body of a plain record if the next op sets the given register; otherwise null. Allocates
    /// nothing.</summary>
    public static ReadOnlyMemory<byte>? BodyWith(ReadOnlyMemory<byte> packed, AtomDictionary words, Bytes32 property)
    {
        var reader = new CanonicalReader(packed.Span);
        if ((reader.U8() & ~IsAddressed) != (byte)OpCode.Add)
            return null;
        reader.U64();
        words.Value(ref reader);
        words.Type(ref reader);
        var length = reader.Bytes(int.MaxValue).Length;
        var body = packed.Slice(packed.Length - reader.Remaining - length, length);
        if (reader.U8() != ((byte)OpCode.Set | HasMore))
            return null;
        reader.U64();
        words.Value(ref reader);
        return words.Value(ref reader) == property ? body : default(ReadOnlyMemory<byte>?);
    }

    static Op Read(ref CanonicalReader reader, AtomKey key, AtomDictionary words)
    {
        var head = reader.U8();
        var hlc = reader.U64();
        var author = words.Value(ref reader);
        var incarnation = (head & HasIncarnation) != 0 ? reader.U32() : 0;
        var hasMore = (head & HasMore) != 0;
        OpBody body = (OpCode)(head & CodeMask) switch
        {
            OpCode.Add => new AddAtom(ReadContent(ref reader, key, incarnation, head, words)),
            OpCode.Remove => new RemoveAtom(key, incarnation),
            OpCode.Set => new SetValue(
                key, incarnation, words.Value(ref reader), hasMore ? ReadValue(ref reader, words) : null),
            OpCode.AddValue => new AddValue(key, incarnation, words.Value(ref reader), ReadValue(ref reader, words)),
            _ => new RemoveValue(key, incarnation, words.Value(ref reader),
                reader.List(HypergraphLimits.DotsMax, Bytes32.Length, static (ref r) => r.B32())),
        };
        return Op.Cover(body, hlc, author);
    }

    static bool IsPlain(AtomContent content)
        => content.Salt == 0 && content.SchemaHash.IsZero && content.Members.Count == 0;

    static void WriteMore(ref CanonicalWriter writer, AtomContent content, AtomDictionary words)
    {
        writer.U128(content.Salt);
        words.Write(ref writer, content.SchemaHash);
        writer.Count(content.Members.Count);
        foreach (var member in content.Members)
        {
            writer.U32(member.Role);
            writer.U16(member.Position);
            WriteKey(ref writer, member.Target, words);
        }
    }

    static AtomContent ReadContent(
        ref CanonicalReader reader, AtomKey key, uint incarnation, byte head, AtomDictionary words)
    {
        var type = words.Type(ref reader);
        var body = reader.Bytes(int.MaxValue).ToArray();
        var mode = (head & IsAddressed) != 0 ? AddressMode.Content : AddressMode.Chosen;
        if ((head & HasMore) == 0)
            return new AtomContent(key.Kind, key.Id, incarnation, mode, 0, type, Bytes32.Zero, body, []);
        var (salt, schema) = (reader.U128(), words.Value(ref reader));
        var count = reader.Count(HypergraphLimits.MembersMax, 0);
        Member[] members = count == 0 ? [] : new Member[count];
        for (var i = 0; i < count; i++)
            members[i] = new Member(reader.U32(), reader.U16(), ReadKey(ref reader, words));
        return new AtomContent(key.Kind, key.Id, incarnation, mode, salt, type, schema, body, members);
    }

    // Most values are names of other atoms.
    static void WriteValue(ref CanonicalWriter writer, Value value, AtomDictionary words)
    {
        writer.U8((byte)value.Tag);
        if (value.Tag == ValueTag.AtomRef) WriteKey(ref writer, value.AsAtom(), words);
        else writer.Bytes(value.Body.Span);
    }

    static Value ReadValue(ref CanonicalReader reader, AtomDictionary words)
    {
        var tag = (ValueTag)reader.U8();
        return tag == ValueTag.AtomRef
            ? Value.OfAtom(ReadKey(ref reader, words))
            : Value.OfCanonical(tag, reader.Bytes(int.MaxValue));
    }

    public static void WriteKey(ref CanonicalWriter writer, AtomKey key, AtomDictionary words)
    {
        writer.B32(key.Id.Data);
        writer.U8((byte)key.Kind);
        writer.U16(key.Id.Segment);
        words.Write(ref writer, key.Id.App);
    }

    /// <summary>The length of the key at the start of the bytes.</summary>
    public static int KeyBytes(ReadOnlySpan<byte> bytes)
    {
        const int AppAt = Bytes32.Length + sizeof(byte) + sizeof(ushort);
        return AppAt + AtomDictionary.ValueBytes(bytes[AppAt]);
    }

    public static AtomKey ReadKey(ref CanonicalReader reader, AtomDictionary words)
    {
        var (data, kind, segment) = (reader.B32(), (AtomKind)reader.U8(), reader.U16());
        return new AtomKey(kind, new AtomId(words.Value(ref reader), data, segment));
    }
}
