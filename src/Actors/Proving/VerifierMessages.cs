using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Proving;

/// <summary>To the verifier pool: check a proof. Answered to the sender by one <see cref="VdfVerified"/>.</summary>
/// <param name="Challenge">Computed locally, or claimed by a peer.</param>
/// <param name="Difficulty">T, in squarings.</param>
/// <param name="Proof">form(y) || form(pi).</param>
/// <param name="Profile">The chain's VDF profile.</param>
/// <param name="From">The peer who claims the challenge: deriving its discriminant counts against the peer's budget.
/// Null when the challenge follows from what this node knows.</param>
/// <param name="Deadline">After it the answer is Cancelled; null for none.</param>
sealed record VerifyVdf(
    ReadOnlyMemory<byte> Challenge, uint Difficulty, ReadOnlyMemory<byte> Proof, VdfProfile Profile,
    PeerId? From = null, Instant? Deadline = null)
{
    /// <summary>Nothing waits for the verdict, so the proof is checked on a spare thread of low priority. A valid one
    /// is remembered for later requests. The sender must limit how many it has under way.</summary>
    internal bool IsSpare { get; init; }
}

/// <summary>The verdict on a request.</summary>
sealed record VdfVerified(VerifyVdf Request, VdfVerdict Verdict);
