using System.Buffers.Binary;
using System.Numerics;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Deals;

/// <summary>Proof of work that pays into its signer's escrow (experimental). Each puzzle has a discriminant of its own
/// and one valid output, so a try costs all its squarings, whichever key it names.</summary>
/// <param name="Counter">Any number; it distinguishes the tries of one key on one checkpoint.</param>
/// <param name="Output">y || pi of the VDF on the puzzle.</param>
/// <param name="Stamp">Hashcash, which makes a forgery cost more than finding it out.</param>
sealed record Ticket(Checkpoint Checkpoint, ulong Counter, ReadOnlyMemory<byte> Output, ulong Stamp)
    : IMarketRequest, ICanonical<Ticket>
{
    static readonly TaggedHash PuzzleTag = new("qa/ticket/puzzle"), DrawTag = new("qa/ticket/draw"),
        StampTag = new("qa/ticket/stamp");

    public RequestKind Kind => RequestKind.Ticket;

    public Bytes32 Subject => PuzzleOf(Checkpoint, Bytes32.Zero, Counter);

    public static bool IsKindOf(Request request) => request.Kind == (byte)RequestKind.Ticket;

    /// <summary>The VDF's challenge. The checkpoint's selector binds it to one chain.</summary>
    public static Bytes32 PuzzleOf(Checkpoint checkpoint, Bytes32 publicKey, ulong counter) => PuzzleTag.Of(output =>
    {
        var writer = new CanonicalWriter(output);
        checkpoint.Write(writer);
        writer.B32(publicKey);
        writer.U64(counter);
    });

    /// <summary>True with the probability target / 2^64. The proof is not hashed, so only winners need one.</summary>
    /// <param name="y">The encoded reduced form.</param>
    public static bool Wins(Bytes32 puzzle, ReadOnlySpan<byte> y, ulong target) => Leading(DrawTag, puzzle, y) < target;

    public bool Wins(Bytes32 publicKey, ulong target)
        => Wins(PuzzleOf(Checkpoint, publicKey, Counter), Output.Span[..(Output.Length / 2)], target);

    public bool HasStamp(Bytes32 publicKey, int bits) => TryStamp(publicKey, bits, 1, out _);

    /// <summary>Searches from <see cref="Stamp"/> on.</summary>
    /// <param name="next">The stamped ticket, or the one with which to continue.</param>
    public bool TryStamp(Bytes32 publicKey, int bits, int tries, out Ticket next)
    {
        var content = StampTag.Of([.. PuzzleOf(Checkpoint, publicKey, Counter).ToArray(), .. Output.Span]);
        Span<byte> encoded = stackalloc byte[sizeof(ulong)];
        var stamp = Stamp;
        for (; tries > 0; tries--, stamp = unchecked(stamp + 1))
        {
            BinaryPrimitives.WriteUInt64BigEndian(encoded, stamp);
            if (BitOperations.LeadingZeroCount(Leading(StampTag, content, encoded)) >= bits)
                break;
        }
        next = this with { Stamp = stamp };
        return tries > 0;
    }

    public Ticket Stamped(Bytes32 publicKey, int bits)
    {
        var (ticket, isStamped) = (this, false);
        while (!isStamped)
            isStamped = ticket.TryStamp(publicKey, bits, int.MaxValue, out ticket);
        return ticket;
    }

    public byte[] ToArray() => Canonical.ToArray(this);

    public void Write(CanonicalWriter writer)
    {
        Checkpoint.Write(writer);
        writer.U64(Counter);
        writer.Bytes(Output.Span);
        writer.U64(Stamp);
    }

    public static Ticket Read(ref CanonicalReader reader) => new(
        Checkpoint.Read(ref reader), reader.U64(), reader.Bytes(FrameLimits.VdfOutputBytesMax).ToArray(), reader.U64());

    /// <summary>The first 64 bits of H(first || rest).</summary>
    static ulong Leading(TaggedHash tag, Bytes32 first, ReadOnlySpan<byte> rest)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length + rest.Length];
        first.CopyTo(bytes);
        rest.CopyTo(bytes[Bytes32.Length..]);
        tag.Of(bytes).CopyTo(bytes);
        return BinaryPrimitives.ReadUInt64BigEndian(bytes);
    }
}

/// <summary>What a miner works on.</summary>
/// <param name="Target">It judges all tickets of this checkpoint, so a winner stays a winner.</param>
/// <param name="PayUnits">What a ticket was worth at the checkpoint.</param>
sealed record TicketRound(Checkpoint Checkpoint, ulong Target, UInt128 PayUnits)
{
    /// <summary>The last frame in which its tickets pay.</summary>
    public ulong LastFrame => Checkpoint.Number + TicketTerms.LifeFrames;
}
