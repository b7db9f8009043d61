namespace QuilActors.Protocols.Vdf;

/// <summary>The answer of a verifier.</summary>
public readonly struct VdfVerdict
{
    internal VdfVerdict(VdfReject reason, VdfPart part = VdfPart.None) => (Reason, Part) = (reason, part);

    internal static VdfVerdict Valid => new(VdfReject.None) { IsValid = true };

    /// <summary>Another machine of this node has found the proof valid.</summary>
    public static VdfVerdict ValidElsewhere => Valid;

    /// <summary>A proof that was not looked at: the caller gave up or there is no room.</summary>
    /// <exception cref="ArgumentException">The reason says something about the proof.</exception>
    public static VdfVerdict NotChecked(VdfReject reason)
        => reason is VdfReject.Cancelled or VdfReject.Busy
            ? new(reason)
            : throw new ArgumentException("only Cancelled and Busy are no verdict", nameof(reason));

    /// <summary>The verdict of a simulation, whose proofs are tokens that stand for a delay: its judge says whether the
    /// token is the one.</summary>
    internal static VdfVerdict OfToken(bool isTheOne) => isTheOne ? Valid : new(VdfReject.ProofMismatch);

    /// <summary><see cref="VdfReject.None"/> for a valid proof.</summary>
    public VdfReject Reason { get; }

    public VdfPart Part { get; }

    public bool IsValid { get; private init; }

    /// <summary>The proof is wrong, whoever asks: its sender may be blamed.</summary>
    public bool IsInvalid => Reason is not (VdfReject.None or VdfReject.Cancelled or VdfReject.Busy);

    public override string ToString()
        => IsValid ? "valid" : Part == VdfPart.None ? $"{Reason}" : $"{Reason} ({Part})";
}
