using System.Diagnostics;
using System.Security.Cryptography;
using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Bench.Cluster;

/// <summary>Has verifiers check proofs of new challenges, as many at once as a node does that catches up.</summary>
static class CheckLoad
{
    const int Proofs = 160, ChallengeBytes = 32;

    /// <summary>A check takes as long for any that is above the bits of its prime.</summary>
    const uint Difficulty = 300;

    static readonly TimeSpan Most = TimeSpan.FromMinutes(2);

    /// <summary>Checks a second.</summary>
    public static double Rate(IActorRef verifiers)
    {
        using var arithmetic = VdfArithmetics.Auto().Create();
        var prover = new WesolowskiProver(VdfProfile.Devnet512, arithmetic);
        VerifyVdf[] requests = [.. Enumerable.Range(0, Proofs)
            .Select(_ => RandomNumberGenerator.GetBytes(ChallengeBytes))
            .Select(input => new VerifyVdf(input, Difficulty, prover.Prove(input, Difficulty), VdfProfile.Devnet512))];
        var (next, begun) = (-1, Stopwatch.GetTimestamp());
        Blocking.Wait([.. Enumerable.Range(0, VerificationPipeline.Max).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is var at && at < Proofs)
            {
                if (!(await verifiers.Ask<VdfVerified>(requests[at], Most)).Verdict.IsValid)
                    throw new InvalidOperationException("the benchmark is void: a proof was refused");
            }
        })]);
        return Proofs / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }
}
