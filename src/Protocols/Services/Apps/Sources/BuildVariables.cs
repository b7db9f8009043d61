using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The stored variables, as one build on a member gets them.</summary>
/// <param name="ForSteps">Listed ones, which its steps and the declared ARGs of its Dockerfiles get too.</param>
/// <param name="Withheld">Listed ones that only fill the references of a Compose file. They are in no file and no
/// environment of the build's sandbox.</param>
/// <param name="BuildOnly">See <see cref="AppSource.Variables"/>.</param>
sealed partial record BuildVariables(
    IReadOnlyDictionary<string, string> ForSteps, IReadOnlyDictionary<string, string> Withheld,
    IReadOnlyDictionary<string, string> BuildOnly)
{
    public static BuildVariables None { get; } = Of([], new Dictionary<string, string>());

    public bool IsEmpty => ForSteps.Count + Withheld.Count + BuildOnly.Count == 0;

    /// <summary>Those that override the project's files.</summary>
    public IEnumerable<KeyValuePair<string, string>> Listed => ForSteps.Concat(Withheld);

    /// <summary>The longest come first. Short ones would occur in the output by chance.</summary>
    string[] Secrets => field ??=
    [
        .. Listed.Concat(BuildOnly).Where(static one => LooksSecret(one.Key, one.Value))
            .SelectMany(static one => one.Value.Split('\n')).Where(static part => part.Length >= 8)
            .OrderByDescending(static part => part.Length),
    ];

    public static BuildVariables Of(
        IEnumerable<KeyValuePair<string, ListedVariable>> listed, IReadOnlyDictionary<string, string> buildOnly)
    {
        var byReach = listed.ToLookup(
            static one => one.Value.IsForBuilds, static one => KeyValuePair.Create(one.Key, one.Value.Value!));
        return new(byReach[true].ToDictionary(), byReach[false].ToDictionary(), buildOnly);
    }

    public static bool LooksSecret(string name, string value) => SecretAssignment().IsMatch($"{name}={value}");

    /// <summary>Hides the values that look secret in a line of a build's output.</summary>
    public string Mask(string line) => Secrets.Aggregate(
        line, static (text, secret) => text.Replace(secret, "***", StringComparison.Ordinal));

    public override string ToString() => "the variables of a build";

    [GeneratedRegex(@"^[^=]*(pass|secret|token|key|auth|credential)|=\w+://[^/]*:[^/]*@", RegexOptions.IgnoreCase)]
    private static partial Regex SecretAssignment();
}
