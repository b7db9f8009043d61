namespace QuilActors.Protocols.Consensus;

/// <summary>The positions of the leaders of a frame and of its three nearest ancestors, on an open chain.</summary>
/// <param name="Packed">A byte for each, with the newest lowest. A snapshot without them reads as 0.</param>
readonly record struct RecentPositions(uint Packed)
{
    public int Newest => (byte)Packed;

    public int Sum => (byte)Packed + (byte)(Packed >> 8) + (byte)(Packed >> 16) + (byte)(Packed >> 24);

    /// <summary>Whether the frame with this state records them.</summary>
    public static bool AreKept(ChainState state) => state.Validators.IsOpen && state.Level >= ChainLevel.Resilience;

    public RecentPositions Then(int position) => new((Packed << 8) | (byte)position);
}
