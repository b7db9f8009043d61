using System.Collections.Concurrent;
using System.Reflection;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards.Remote;

/// <summary>A reflection-based canonical codec that writes a record's fields in constructor order. Used between the
/// machines of one node. Types are determined by the code alone, never by received data.</summary>
sealed class RecordCodec
{
    static readonly ConcurrentDictionary<Type, RecordCodec> Known = new(Simple().ToDictionary());

    readonly Write _write;
    readonly Read _read;

    RecordCodec(string form, Write write, Read read) => (Form, _write, _read) = (form, write, read);

    delegate void Write(CanonicalWriter writer, object? value);

    delegate object? Read(ref CanonicalReader reader);

    /// <summary>Describes the field layout. Machines with different layouts are incompatible.</summary>
    public string Form { get; }

    /// <exception cref="NotSupportedException">The type cannot be encoded.</exception>
    public static RecordCodec Of(Type type) => Known.TryGetValue(type, out var codec)
        ? codec
        : Known.GetOrAdd(type, Make(type));

    public void WriteTo(CanonicalWriter writer, object? value) => _write(writer, value);

    public object? ReadFrom(ref CanonicalReader reader) => _read(ref reader);

    static IEnumerable<KeyValuePair<Type, RecordCodec>> Simple()
    {
        yield return One("u8", static (w, v) => w.U8(v), static (ref r) => r.U8());
        yield return One("u16", static (w, v) => w.U16(v), static (ref r) => r.U16());
        yield return One("u32", static (w, v) => w.U32(v), static (ref r) => r.U32());
        yield return One("u64", static (w, v) => w.U64(v), static (ref r) => r.U64());
        yield return One("i64", static (w, v) => w.I64(v), static (ref r) => r.I64());
        yield return One("i32", static (w, v) => w.U32((uint)v), static (ref r) => (int)r.U32());
        yield return One("flag", static (w, v) => w.Flag(v), static (ref r) => r.Flag());
        yield return One("text", static (w, v) => w.Text(v), static (ref r) => r.Text(int.MaxValue));
        yield return One("b32", static (w, v) => w.B32(v), static (ref r) => r.B32());
        yield return One("span", static (w, v) => w.I64(v.Ticks), static (ref r) => new TimeSpan(r.I64()));
        yield return Bytes<ReadOnlyMemory<byte>>("bytes", static v => v, static b => b);
        yield return Bytes<PeerId>("peer", static v => v.Bytes, static b
            => PeerId.TryFromBytes(b.Span, out var id) ? id : null);
        yield return Bytes<VersionVector>("versions", static v => v.ToArray(), static b
            => VersionVector.TryRead(b.Span, out var versions) ? versions : null);
        yield return Bytes<ShardSnapshot>("past", static v => v.ToArray(), static b
            => ShardSnapshot.TryRead(b, out var past) ? past : null);
        yield return Bytes<HgRequest>("request", static v => v.Encode(), static b
            => HgRequest.TryRead(b, out var request) ? request : null);
        // Encoded as ops with a zero timestamp.
        yield return Bytes<IReadOnlyList<OpBody>>("ops",
            static v => new ShardSnapshot([], 0, default, OpSequence.Of(v.Select(
                static op => Op.Cover(op, 0, default)))).ToArray(),
            static b => ShardSnapshot.TryRead(b, out var past)
                ? past!.Ops.Select(static op => op.Body).ToArray()
                : null);
    }

    static KeyValuePair<Type, RecordCodec> One<T>(
        string form, Action<CanonicalWriter, T> write, CanonicalRead<T> read)
        => new(typeof(T), new RecordCodec(form, (writer, value) => write(writer, (T)value!),
            (ref reader) => read(ref reader)));

    static KeyValuePair<Type, RecordCodec> Bytes<T>(
        string form, Func<T, ReadOnlyMemory<byte>> write, Func<ReadOnlyMemory<byte>, object?> read)
        => new(typeof(T), new RecordCodec(form, (writer, value) => writer.Bytes(write((T)value!).Span),
            (ref reader) =>
            {
                var value = read(reader.Bytes(int.MaxValue).ToArray());
                if (value is null)
                    reader.Fail();
                return value;
            }));

    static RecordCodec Make(Type type)
    {
        if (type.IsEnum)
        {
            return new RecordCodec("u32", static (writer, value)
                => writer.U32(Convert.ToUInt32(value, System.Globalization.CultureInfo.InvariantCulture)),
                (ref reader) => Enum.ToObject(type, reader.U32()));
        }
        if (Nullable.GetUnderlyingType(type) is { } inner)
            return Optional(Of(inner));
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
            return List(type.GetGenericArguments()[0]);
        if (type == typeof(IReadOnlyDictionary<string, string>))
            return Texts();
        return Array.Exists(type.GetInterfaces(), one
                => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(ICanonical<>))
            ? Optional((RecordCodec)typeof(RecordCodec).GetMethod(
                nameof(OfCanonical), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(type).Invoke(null, null)!)
            : type.IsValueType ? Fields(type) : Optional(Fields(type));
    }

    static RecordCodec OfCanonical<T>()
        where T : class, ICanonical<T>
        => new(RecordLabels.Of(typeof(T)), static (writer, value) => ((T)value!).Write(writer), static (ref reader)
            => T.Read(ref reader));

    static RecordCodec Optional(RecordCodec inner) => new(inner.Form + "?", (writer, value) =>
    {
        writer.Flag(value is not null);
        if (value is not null)
            inner._write(writer, value);
    }, (ref reader) => reader.Flag() ? inner._read(ref reader) : null);

    static RecordCodec List(Type item)
    {
        var inner = Of(item);
        return new RecordCodec($"{inner.Form}*", (writer, value) =>
        {
            var items = ((System.Collections.IEnumerable)value!).Cast<object?>().ToList();
            writer.Count(items.Count);
            foreach (var one in items)
                inner._write(writer, one);
        }, (ref reader) =>
        {
            var items = Array.CreateInstance(item, reader.Count(int.MaxValue, 1));
            for (var i = 0; i < items.Length && !reader.Failed; i++)
                items.SetValue(inner._read(ref reader), i);
            return items;
        });
    }

    static RecordCodec Texts() => new("texts", static (writer, value) =>
    {
        var texts = (IReadOnlyDictionary<string, string>)value!;
        writer.Count(texts.Count);
        foreach (var (name, text) in texts)
        {
            writer.Text(name);
            writer.Text(text);
        }
    }, static (ref reader) =>
    {
        var texts = new Dictionary<string, string>();
        for (var left = reader.Count(int.MaxValue, 8); left > 0; left--)
            texts.TryAdd(reader.Text(int.MaxValue), reader.Text(int.MaxValue));
        return texts;
    });

    static RecordCodec Fields(Type type)
    {
        var make = type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(one => !one.GetParameters().Any(parameter => parameter.ParameterType == type))
            .MaxBy(static one => one.GetParameters().Length)
            ?? throw new NotSupportedException($"{type} is not a record: it has no usable constructor");
        var fields = make.GetParameters().Select(parameter => type.GetProperty(parameter.Name!)
            ?? throw new NotSupportedException($"{type} has no field for '{parameter.Name}'")).ToArray();
        var codecs = fields.Select(static field => Of(field.PropertyType)).ToArray();
        return new RecordCodec($"{RecordLabels.Of(type)}({string.Join(',', codecs.Select(static one => one.Form))})",
            (writer, value) =>
            {
                for (var i = 0; i < fields.Length; i++)
                    codecs[i]._write(writer, fields[i].GetValue(value));
            }, (ref reader) =>
            {
                var values = new object?[codecs.Length];
                for (var i = 0; i < values.Length; i++)
                    values[i] = codecs[i]._read(ref reader);
                return reader.Failed ? null : make.Invoke(values);
            });
    }
}
