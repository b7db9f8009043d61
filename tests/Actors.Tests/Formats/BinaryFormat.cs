using System.Text.Json.Nodes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Formats;

/// <param name="Read">Decodes a sample, or throws.</param>
/// <param name="Write">Encodes what was read, or returns null if the format is only read.</param>
/// <param name="IsExact">False if the bytes depend on a compression library or a nonce.</param>
sealed record BinaryFormat(Func<byte[], object> Read, Func<object, byte[]?> Write, bool IsExact = true)
{
    public static BinaryFormat Of<T>(Func<byte[], T?> read, Func<T, byte[]>? write = null, bool isExact = true) => new(
        bytes => read(bytes) ?? throw new InvalidDataException($"the sample is not a {typeof(T).Name}"),
        value => write?.Invoke((T)value), isExact);

    public static BinaryFormat OfFields<T>(CanonicalRead<T> read, Func<T, Action<CanonicalWriter>> write)
        => Of(bytes => Fields.Split(bytes, read), value => Fields.Join(writer => write(value)(writer)));

    public JsonObject SampleOf(byte[] bytes)
        => new() { ["value"] = FieldValues.Of(Read(bytes)), ["bytes"] = Convert.ToBase64String(bytes) };
}
