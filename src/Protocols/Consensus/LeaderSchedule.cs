using System.Buffers.Binary;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>Who may lead a frame, and when. Members are ordered by the parent's selector. Once consensus is open, seats
/// are shuffled by the epoch's seed and the frame's number, so neither drafts nor the choice of keys matter.</summary>
static class LeaderSchedule
{
    static readonly TaggedHash Tag = new("qa/leader");

    /// <summary>The addresses that may lead a child of the parent, in order. A validator appears once per seat.
    /// </summary>
    public static IEnumerable<Bytes32> Order(FrameNode parent)
        => Order(parent.State, parent.Selector, parent.Number + 1);

    /// <summary>The order for any task, which members know by a selector and validators by a number.</summary>
    public static IEnumerable<Bytes32> Order(ChainState state, Bytes32 selector, ulong number)
    {
        if (!state.Validators.IsOpen)
            return state.Ring.LeaderOrder(selector).Select(static member => member.Address);
        var seats = state.Validators.Committee.Seats;
        return Shuffle(seats.Length, state.Validators.Seeds.ForLeaders, number).Select(seat => seats[seat].Address);
    }

    /// <summary>The first position of an address in an order; null if it has none.</summary>
    public static int? PositionIn(IEnumerable<Bytes32> order, Bytes32 address)
    {
        foreach (var (position, leader) in order.Index())
        {
            if (leader == address)
                return position;
        }
        return null;
    }

    public static int? PositionOf(FrameNode parent, Bytes32 address)
        => KeyOf(parent.State, address) is null ? null : PositionIn(Order(parent), address);

    /// <summary>How long after the parent's timestamp the turn of a position opens.</summary>
    public static int OpeningMilliseconds(FrameNode parent, int position, ConsensusProfile profile)
        => parent.State.Validators.IsOpen
            ? profile.MinSpacingMilliseconds + (position * profile.SlotMilliseconds)
            : ProverRing.OpeningMilliseconds(position, profile);

    /// <summary>The public key that verifies the frames of this address; null if it is unknown.</summary>
    public static Bytes32? KeyOf(ChainState state, Bytes32 address) => state.Validators.IsOpen
        ? state.Validators.Committee.Find(address)?.Key : state.Ring.Find(Bytes32.Zero, address)?.Member.PublicKey;

    /// <summary>A lazy Fisher-Yates shuffle of the seats' indices.</summary>
    public static IEnumerable<int> Shuffle(int seats, Bytes32 seed, ulong number)
    {
        int[] order = [.. Enumerable.Range(0, seats)];
        for (var position = 0; position < seats; position++)
        {
            var pick = position + (int)(Draw(seed, number, position) % (ulong)(seats - position));
            yield return order[pick];
            order[pick] = order[position];
        }
    }

    /// <summary>The first u64 of H_qa/leader(seed || u64 number || u8 position).</summary>
    public static ulong Draw(Bytes32 seed, ulong number, int position)
    {
        Span<byte> input = stackalloc byte[Bytes32.Length + sizeof(ulong) + 1];
        seed.CopyTo(input);
        BinaryPrimitives.WriteUInt64BigEndian(input[Bytes32.Length..], number);
        input[^1] = (byte)position;
        return Tag.Of(input).Prefix;
    }
}
