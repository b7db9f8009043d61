namespace QuilActors.Sandbox;

/// <summary>A file as a deploy has shipped it. Property names are a stored format.</summary>
/// <param name="Hash">Its SHA-256, the target of a link, or <see cref="None"/> once it is no longer shipped.</param>
sealed record ShippedFile(string Hash, int Mode)
{
    public const string None = "";

    /// <summary>The bind that first shipped it; null if that is unknown.</summary>
    public string? Source { get; init; }

    /// <summary>When the version was deployed that first shipped it; 0 if that is unknown.</summary>
    public long Since { get; init; }

    /// <summary>The latest one, for an earlier version to undo.</summary>
    public BindChange? Change { get; init; }

    /// <summary>One that is recorded, and may not have been made.</summary>
    public BindChange? Pending { get; init; }
}

/// <summary>What a version has done to one file. Contents are written as in <see cref="ShippedFile.Hash"/>.</summary>
/// <param name="From">What was shipped before.</param>
/// <param name="To">What this version ships.</param>
/// <param name="Found">What the volume had.</param>
/// <param name="Left">What the volume has afterwards.</param>
sealed record BindChange(long DeployedAt, string From, string To, string Found, string Left);
