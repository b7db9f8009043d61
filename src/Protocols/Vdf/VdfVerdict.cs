namespace QuilActors.Protocols.Vdf;

/// <summary>The result of verifying a VDF proof: valid, invalid or not checked.</summary>
readonly struct VdfVerdict
{
    internal VdfVerdict(VdfReject reason, VdfPart part = VdfPart.None) => (Reason, Part) = (reason, part);

    internal static VdfVerdict Valid => new(VdfReject.None) { IsValid = true };

    /// <summary>Another machine of this node has found the proof valid.</summary>
    public static VdfVerdict ValidElsewhere => Valid;

    /// <summary>The proof was not checked, because the request was cancelled or the verifiers are busy.</summary>
    /// <exception cref="ArgumentException">The reason is neither Cancelled nor Busy.</exception>
    public static VdfVerdict NotChecked(VdfReject reason)
        => reason is VdfReject.Cancelled or VdfReject.Busy
            ? new(reason)
            : throw new ArgumentException($"the reason must be Cancelled or Busy, not {reason}", nameof(reason));

    /// <summary>The verdict in a simulation, where a token stands in for the proof and is valid if it
    /// matches.</summary>
    internal static VdfVerdict OfToken(bool isTheOne) => isTheOne ? Valid : new(VdfReject.ProofMismatch);

    /// <summary><see cref="VdfReject.None"/> for a valid proof.</summary>
    public VdfReject Reason { get; }

    public VdfPart Part { get; }

    public bool IsValid { get; private init; }

    /// <summary>The proof is definitely wrong, so its sender may be penalised.</summary>
    public bool IsInvalid => Reason is not (VdfReject.None or VdfReject.Cancelled or VdfReject.Busy);

    public override string ToString()
        => IsValid ? "valid" : Part == VdfPart.None ? $"{Reason}" : $"{Reason} ({Part})";
}
