using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Protocols.Vdf;

/// <summary>Verifies Wesolowski VDF proofs, cheapest check first. It never throws on untrusted bytes.</summary>
sealed class WesolowskiVerifier
{
    readonly VdfProfile _profile;
    readonly VdfArithmetic _arithmetic;
    readonly DiscriminantCache _cache;
    readonly bool _allowNonReducedProof;

    /// <param name="profile">The profile of all proofs.</param>
    /// <param name="arithmetic">The calling thread's arithmetic.</param>
    /// <param name="cache">The calling thread's cache.</param>
    /// <param name="allowNonReducedProof">Accept an unreduced pi, only for Quilibrium's historical proofs.</param>
    /// <exception cref="ArgumentException">Unreduced proofs were allowed for a QuilActors profile.</exception>
    public WesolowskiVerifier(
        VdfProfile profile, VdfArithmetic arithmetic, DiscriminantCache cache, bool allowNonReducedProof = false)
    {
        ArgumentNullException.ThrowIfNull(profile);
        if (allowNonReducedProof && profile.OwnTranscript)
            throw new ArgumentException($"{profile} takes reduced forms only", nameof(allowNonReducedProof));
        _profile = profile;
        _arithmetic = arithmetic;
        _cache = cache;
        _allowNonReducedProof = allowNonReducedProof;
    }

    /// <summary>The rules that need neither the discriminant nor the group: lengths, ranges and shapes. A verdict of
    /// <see cref="VdfReject.None"/> here is not valid yet.</summary>
    public static VdfVerdict CheckShape(
        VdfProfile profile, ReadOnlySpan<byte> challenge, uint difficulty, ReadOnlySpan<byte> proof,
        bool allowNonReducedProof = false)
    {
        ArgumentNullException.ThrowIfNull(profile);
        if (!profile.Accepts(difficulty))
            return new(VdfReject.DifficultyOutOfRange);
        if (!profile.Accepts(challenge))
            return new(VdfReject.ChallengeOutOfRange);
        if (proof.Length != profile.ProofBytes)
            return new(VdfReject.WrongLength);
        var y = QuadraticForm.CheckShape(proof[..profile.FormBytes], profile.DiscriminantBits);
        if (y != FormReject.None)
            return new(y.ToVdf(), VdfPart.Y);
        var piBytes = proof[profile.FormBytes..];
        var pi = allowNonReducedProof
            ? QuadraticForm.CheckAnyShape(piBytes, profile.DiscriminantBits)
            : QuadraticForm.CheckShape(piBytes, profile.DiscriminantBits);
        return new(pi.ToVdf(), pi == FormReject.None ? VdfPart.None : VdfPart.Pi);
    }

    /// <summary>Derives the discriminant, or takes it from the cache, and checks everything.</summary>
    /// <param name="challenge">The challenge that the proof claims to answer.</param>
    /// <param name="difficulty">T.</param>
    /// <param name="proof">form(y) || form(pi).</param>
    /// <param name="cancellation">Checked between derivation steps; the verdict is then Cancelled.</param>
    public VdfVerdict Verify(
        ReadOnlySpan<byte> challenge, uint difficulty, ReadOnlySpan<byte> proof,
        CancellationToken cancellation = default)
    {
        var shape = CheckShape(_profile, challenge, difficulty, proof, _allowNonReducedProof);
        if (shape.Reason != VdfReject.None)
            return shape;
        var discriminant = _cache.Find(_profile, challenge);
        if (discriminant is null)
        {
            using var derivation = new DiscriminantDerivation(_profile, challenge);
            while (!derivation.Advance(1))
                if (cancellation.IsCancellationRequested)
                    return VdfVerdict.NotChecked(VdfReject.Cancelled);
            discriminant = derivation.Result;
            _cache.Add(discriminant);
        }
        return Verify(discriminant, difficulty, proof);
    }

    /// <summary>The rules on the discriminant and the equation pi^B x^r = y, for the challenge's own discriminant.
    /// </summary>
    /// <param name="discriminant">Derived from the challenge.</param>
    /// <param name="difficulty">T.</param>
    /// <param name="proof">form(y) || form(pi).</param>
    /// <param name="supplied">The |D| that came with the proof, big endian, to be compared; empty for none.</param>
    /// <exception cref="ArgumentException">The discriminant is of another profile.</exception>
    public VdfVerdict Verify(
        ChallengeDiscriminant discriminant, uint difficulty, ReadOnlySpan<byte> proof,
        ReadOnlySpan<byte> supplied = default)
    {
        ArgumentNullException.ThrowIfNull(discriminant);
        if (discriminant.Profile != _profile)
            throw new ArgumentException($"not a discriminant of {_profile.Name}", nameof(discriminant));
        var challenge = discriminant.Challenge.Span;
        var shape = CheckShape(_profile, challenge, difficulty, proof, _allowNonReducedProof);
        if (shape.Reason != VdfReject.None)
            return shape;
        if (!supplied.IsEmpty && discriminant.Check(supplied) is var wrong and not VdfReject.None)
            return new(wrong);
        var d = discriminant.Value;
        ReadOnlySpan<byte> yBytes = proof[.._profile.FormBytes], piBytes = proof[_profile.FormBytes..];
        var reject = QuadraticForm.TryDecode(yBytes, d, out var y);
        if (reject != FormReject.None)
            return new(reject.ToVdf(), VdfPart.Y);
        var pi = default(QuadraticForm);
        reject = _allowNonReducedProof
            ? QuadraticForm.TryDecodeAny(piBytes, d, out pi)
            : QuadraticForm.TryDecode(piBytes, d, out pi);
        if (reject != FormReject.None)
            return new(reject.ToVdf(), VdfPart.Pi);
        return Holds(d, y, yBytes, pi, difficulty) ? VdfVerdict.Valid : new(VdfReject.ProofMismatch);
    }

    bool Holds(Discriminant d, in QuadraticForm y, ReadOnlySpan<byte> yBytes, in QuadraticForm pi, uint difficulty)
    {
        var xBytes = new byte[_profile.FormBytes];
        QuadraticForm.Generator(d).Encode(xBytes);
        var prime = HashToPrime.Derive(_profile, d, xBytes, yBytes, difficulty, out _);
        return ProofPower.Of(_arithmetic.Group, d, pi, prime.Value, prime.PowerOfTwo(difficulty)) == y;
    }
}
