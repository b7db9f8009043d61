using System.Runtime.InteropServices;
using System.Security.Cryptography;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Bench.Validators;

/// <summary>How often a share of the power has a third of mainnet's seats, which are independent draws.</summary>
static class OddsRows
{
    public const int YearDays = 365;

    const int Years = 2_000;

    static readonly ConsensusProfile Profile = ConsensusProfile.Mainnet;
    static readonly int Seats = Profile.Validators.Seats, Third = Seats - Voter.QuorumSize(Seats) + 1;

    static readonly long ChangesPerYear
        = YearDays * TimeSpan.MillisecondsPerDay / Profile.SlotMilliseconds / (long)Profile.Validators.RotationFrames;

    public static IEnumerable<BenchResult> All()
    {
        foreach (var percent in (int[])[10, 15, 18, 20, 25])
        {
            yield return new($"third-every-{percent}", 1 / ThirdsPerYear(percent / 100.0), "years");
            yield return new($"third-in-a-year-{percent}", 100 * ShareOfYears(percent / 100.0), "%");
        }
    }

    /// <summary>The expected number of changes that complete a third: the party lacks one seat, and wins that of
    /// another. It bounds the chance that this happens within a year.</summary>
    public static double ThirdsPerYear(double power)
    {
        var lacksOne = Math.Pow(1 - power, Seats - 1);
        for (var held = 1; held < Third; held++)
            lacksOne *= (double)(Seats - held) / held * power / (1 - power);
        return ChangesPerYear * lacksOne * (1 - power) * power;
    }

    /// <summary>Those changes come in clusters, so the chance itself is simulated.</summary>
    static double ShareOfYears(double power)
    {
        // A key stream, because the outputs of a seeded Random are correlated within one rotation.
        using var cipher = Aes.Create();
        var (zeros, reached) = (new byte[sizeof(ushort) * (Seats + ChangesPerYear)], 0.0);
        for (var year = 0; year < Years; year++)
        {
            cipher.Key = SHA256.HashData(BitConverter.GetBytes(year));
            if (ReachesThird(power, MemoryMarshal.Cast<byte, ushort>(cipher.EncryptCbc(zeros, new byte[16]))))
                reached++;
        }
        return reached / Years;
    }

    static bool ReachesThird(double power, ReadOnlySpan<ushort> draws)
    {
        var (seats, held) = (new int[Seats], 0);
        for (var change = 0; change < Seats + ChangesPerYear && held < Third; change++)
        {
            held -= seats[change % Seats];
            held += seats[change % Seats] = draws[change] < power * ushort.MaxValue ? 1 : 0;
        }
        return held >= Third;
    }
}
