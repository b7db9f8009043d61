using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>All validators together, as one more prover of each frame. It scores for its seats, not for the votes that
/// the frame includes: a leader that left votes out would otherwise raise its own share.</summary>
static class ValidatorPool
{
    public const string Name = "validators";

    /// <summary>The points of all seats in one frame.</summary>
    public const uint VoteWeight = 48;

    /// <summary>No key has this address, so nobody can claim its earnings.</summary>
    public static Bytes32 Address { get; } = new TaggedHash("qa/val/pool").Of(ReadOnlySpan<byte>.Empty);

    public static ProverReward? In(FrameReward reward)
        => reward.Provers.FirstOrDefault(static prover => prover.Prover == Address);

    /// <summary>The score of one seat in one frame, Q32.32.</summary>
    public static UInt128 SeatScore(int seats) => ((UInt128)VoteWeight << 32) / (uint)seats;

    /// <summary>The pool has no gossip term, and keeps the score of its seats in that field.</summary>
    public static UInt128 VoteScore(ProverReward pool) => pool.MeshScore;

    /// <summary>The scores of the pool and of a founder that leads, by ascending address.</summary>
    public static IReadOnlyList<ProverReward> Scores(Bytes32 leader, SeatWork work)
    {
        var leading = (UInt128)WorkScore.LeaderWeight << 32;
        ProverReward[] provers =
        [
            new(leader, 0, work.IsLedByFounder ? leading : 0, 0, 0, 0),
            new(Address, 0, work.IsLedByFounder ? 0 : leading, 0, 0, 0)
            {
                MeshScore = SeatScore(work.Seats) * (uint)work.ValidatorSeats,
            },
        ];
        return [.. provers.Where(static prover => prover.Score > 0).OrderBy(static prover => prover.Prover)];
    }
}
