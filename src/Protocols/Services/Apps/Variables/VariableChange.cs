namespace QuilActors.Protocols.Services.Apps;

/// <summary>A change of an app's list of variables.</summary>
sealed record VariableChange
{
    /// <summary>The variables to add or change, by name.</summary>
    public IReadOnlyDictionary<string, VariableSetting>? Set { get; init; }

    /// <summary>The names of the variables to remove, for builds and for the app.</summary>
    public IReadOnlyList<string>? Remove { get; init; }

    /// <summary>Whether the app gets the change only with its next deploy. Otherwise it restarts now.</summary>
    public bool IsDeferred { get; init; }
}

/// <param name="Value">Absent to keep the present value.</param>
/// <param name="ForBuilds">Whether the steps of a build and the declared ARGs of a Dockerfile get it. If this is
/// absent, a new variable is withheld from them, and any other keeps its reach.</param>
sealed record VariableSetting(string? Value = null, bool? ForBuilds = null)
{
    /// <summary>True if the value is no secret, and may be read back. It needs a value. Without this, a new value is
    /// a secret, and the present one stays as it is.</summary>
    public bool? IsPlain { get; init; }

    public override string ToString() => "a variable's setting";
}
