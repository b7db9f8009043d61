using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>A seat that a validator has won.</summary>
/// <param name="Winner">The validator's owner.</param>
/// <param name="ClosesAt">The last frame that can execute its confirmation.</param>
/// <param name="IsEarly">The seat is vacant or silent, and was drawn out of turn.</param>
sealed record SeatDraw(int Index, Bytes32 Winner, Bytes32 Seed, ulong ClosesAt, bool IsEarly, bool IsConfirmed = false)
    : ICanonical<SeatDraw>
{
    public const int BytesExact = (2 * Bytes32.Length) + 8 + 3;

    /// <summary>A seat in rotation changes only when the window closes, or a quick winner would sit longer.</summary>
    public bool IsReady(ulong frame) => IsConfirmed && (IsEarly || frame >= ClosesAt);

    public void Write(CanonicalWriter writer)
    {
        writer.U8((byte)Index);
        writer.B32(Winner);
        writer.B32(Seed);
        writer.U64(ClosesAt);
        writer.Flag(IsEarly);
        writer.Flag(IsConfirmed);
    }

    public static SeatDraw Read(ref CanonicalReader reader)
        => new(reader.U8(), reader.B32(), reader.B32(), reader.U64(), reader.Flag(), reader.Flag());
}

/// <summary>The next change of a seat. It takes effect once <paramref name="Frame"/> is final.</summary>
sealed record SeatChange(int Index, Seat Seat, ulong Frame);

/// <summary>The changes of seats that are in progress.</summary>
/// <param name="Missed">For each seat, the final checkpoints that it has missed in a row.</param>
sealed record Rotation(ImmutableArray<uint> Missed) : ICanonical<Rotation>
{
    public static Rotation None { get; } = Of(0);

    /// <summary>The seats whose turn has come, until a winner takes them.</summary>
    public ImmutableSortedSet<int> Due { get; init; } = [];

    /// <summary>Oldest first. A seat has at most an early draw and one in rotation.</summary>
    public ImmutableArray<SeatDraw> Draws { get; init; } = [];

    public SeatChange? Next { get; init; }

    /// <summary>The owner of each seat that has been won and not yet taken.</summary>
    public IEnumerable<Bytes32> Winners
        => Draws.Select(static draw => draw.Winner).Concat(Next is { Seat.IsFounder: false } ? [Next.Seat.Owner] : []);

    public static Rotation Of(int seats) => new(ImmutableArray.Create(new uint[seats]));

    public void Write(CanonicalWriter writer)
    {
        writer.Count(Missed.Length);
        foreach (var missed in Missed)
            writer.U32(missed);
        writer.Count(Due.Count);
        foreach (var index in Due)
            writer.U8((byte)index);
        Canonical.WriteList(writer, Draws);
        writer.Flag(Next is not null);
        if (Next is null)
            return;
        writer.U8((byte)Next.Index);
        Next.Seat.Write(writer);
        writer.U64(Next.Frame);
    }

    public static Rotation Read(ref CanonicalReader reader)
        => new(reader.List(ValidatorTerms.SeatsMax, 4, static (ref r) => r.U32()).ToImmutableArray())
        {
            Due = [.. reader.List(ValidatorTerms.SeatsMax, 1, static (ref r) => (int)r.U8())],
            Draws = [.. Canonical.ReadList<SeatDraw>(ref reader, 2 * ValidatorTerms.SeatsMax, SeatDraw.BytesExact)],
            Next = reader.Flag() ? new SeatChange(reader.U8(), Seat.Read(ref reader), reader.U64()) : null,
        };
}
