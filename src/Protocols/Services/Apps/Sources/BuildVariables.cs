namespace QuilActors.Protocols.Services.Apps;

/// <summary>The stored variables, as one build on a member gets them.</summary>
/// <param name="ForSteps">Listed ones, which its steps and the declared ARGs of its Dockerfiles get too.</param>
/// <param name="Withheld">Listed ones that only fill the references of a Compose file. They are in no file and no
/// environment of the build's sandbox.</param>
/// <param name="BuildOnly">See <see cref="AppSource.Variables"/>.</param>
sealed record BuildVariables(
    IReadOnlyDictionary<string, string> ForSteps, IReadOnlyDictionary<string, string> Withheld,
    IReadOnlyDictionary<string, string> BuildOnly)
{
    public static BuildVariables None { get; } = Of([], new Dictionary<string, string>());

    public bool IsEmpty => ForSteps.Count + Withheld.Count + BuildOnly.Count == 0;

    /// <summary>Those that override the project's files.</summary>
    public IEnumerable<KeyValuePair<string, string>> Listed => ForSteps.Concat(Withheld);

    public static BuildVariables Of(
        IEnumerable<KeyValuePair<string, ListedVariable>> listed, IReadOnlyDictionary<string, string> buildOnly)
    {
        var byReach = listed.ToLookup(
            static one => one.Value.IsForBuilds, static one => KeyValuePair.Create(one.Key, one.Value.Value!));
        return new(byReach[true].ToDictionary(), byReach[false].ToDictionary(), buildOnly);
    }

    public override string ToString() => "the variables of a build";
}
