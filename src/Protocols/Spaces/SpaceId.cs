using System.Buffers.Binary;
using System.Globalization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Spaces;

/// <summary>A space's random id. Whoever knows it can fetch the ciphertext, so it stays out of logs.</summary>
readonly record struct SpaceId(UInt128 Value)
{
    public const int Length = 16;

    public static SpaceId Create(Entropy entropy) => new(BinaryPrimitives.ReadUInt128BigEndian(entropy(Length)));

    /// <summary>Accepts only 32 lower-case hexadecimal digits, so that a space has one name.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out SpaceId id)
    {
        var isNumber = UInt128.TryParse(
            text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value);
        id = new SpaceId(value);
        return isNumber && text.SequenceEqual(id.ToString());
    }

    public byte[] ToArray()
    {
        var bytes = new byte[Length];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Value);
        return bytes;
    }

    public override string ToString() => Convert.ToHexStringLower(ToArray());
}
