using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>The first four bytes of a chain's filter, by which an address names its chain. It prevents mistakes, and
/// authenticates nothing.</summary>
readonly record struct ChainId(uint Value)
{
    public const int Length = sizeof(uint);

    public static ChainId Of(Bytes32 filter) => Read(filter.ToArray());

    public static ChainId Read(ReadOnlySpan<byte> bytes) => new(BinaryPrimitives.ReadUInt32BigEndian(bytes));

    public byte[] ToArray() => Convert.FromHexString(ToString());

    public override string ToString() => Value.ToString("x8", System.Globalization.CultureInfo.InvariantCulture);
}
