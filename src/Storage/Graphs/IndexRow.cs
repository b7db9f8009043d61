using System.Runtime.CompilerServices;
using QuilActors.Storage.Indexes;

namespace QuilActors.Storage.Graphs;

/// <summary>A quad as four term numbers, compared from left to right.</summary>
readonly record struct IndexRow(long S, long P, long O, long G) : IComparable<IndexRow>
{
    /// <summary>A hash to sum into a checksum of a set of rows. The salted term numbers prevent crafted
    /// collisions.</summary>
    public ulong Sum => Mix(Mix(Mix(Mix((ulong)S) + (ulong)P) + (ulong)O) + (ulong)G);

    /// <summary>The columns of a cursor.</summary>
    public static IndexRow At(IndexConnection.Cursor row)
        => new(row.Number(0), row.Number(1), row.Number(2), row.Number(3));

    /// <summary>A bijective bit mixer.</summary>
    public static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 32)) * 0x9e3779b97f4a7c15;
        return value ^ (value >> 29);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int CompareTo(IndexRow other) => S != other.S ? (S < other.S ? -1 : 1)
        : P != other.P ? (P < other.P ? -1 : 1) : O != other.O ? (O < other.O ? -1 : 1) : G.CompareTo(other.G);
}
