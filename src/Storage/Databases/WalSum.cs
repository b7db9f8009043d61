using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace QuilActors.Storage.Databases;

/// <summary>SQLite's running checksum, in the byte order of this machine; see https://sqlite.org/fileformat.html.
/// </summary>
readonly record struct WalSum(uint First, uint Second)
{
    public const int Bytes = 2 * sizeof(uint);

    /// <summary>As a header in the log stores it.</summary>
    public static WalSum Read(ReadOnlySpan<byte> stored) => new(
        BinaryPrimitives.ReadUInt32BigEndian(stored), BinaryPrimitives.ReadUInt32BigEndian(stored[sizeof(uint)..]));

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public WalSum Add(ReadOnlySpan<byte> bytes)
    {
        var words = MemoryMarshal.Cast<byte, uint>(bytes);
        var (first, second) = this;
        for (var at = 0; at < words.Length; at += 2)
        {
            first = unchecked(first + words[at] + second);
            second = unchecked(second + words[at + 1] + first);
        }
        return new(first, second);
    }
}
