namespace QuilActors.Protocols.Services;

/// <summary>Proves that a member holds the lease of a build.</summary>
sealed record BuildClaim(string App, int Number, long Token, bool IsPreview);
