namespace QuilActors.Protocols.Services;

/// <summary>Proves that a member holds the lease of a build.</summary>
sealed record BuildClaim(string App, int Number, long Token, bool IsPreview)
{
    public DeployCaller Caller { get; init; }

    /// <summary>Whether an app that it creates has the outbound access of a stack.</summary>
    public bool IsOpenByDefault { get; init; }
}

/// <summary>How a deploy was asked for.</summary>
enum DeployCaller { Command, Push, Form, Repository }
