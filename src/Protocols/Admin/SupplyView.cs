namespace QuilActors.Protocols.Admin;

/// <summary>A projection of the supply: <c>GET /api/v1/tokenomics</c>. Amounts are in QUIL, not units.</summary>
/// <param name="Assumed">A description of the assumptions.</param>
/// <param name="Points">By day.</param>
sealed record SupplyView(string Assumed, IReadOnlyList<SupplyPointView> Points);

/// <param name="Day">Days after 2024-06-23.</param>
/// <param name="WorldGib">Stored data in GiB.</param>
/// <param name="PerDay">Daily issuance.</param>
/// <param name="PerDayNext">The same with a difficulty of 10^8 or more.</param>
/// <param name="Supply">Total supply.</param>
/// <param name="SupplyLeast">The low estimate, with much data stored at the start.</param>
/// <param name="SupplyMost">The high estimate, with little data stored at the start.</param>
sealed record SupplyPointView(
    int Day, double WorldGib, double PerDay, double PerDayNext, double Supply, double SupplyLeast, double SupplyMost);
