using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Lays an app's stored variables over those of a Compose project, and notes which ones the project reads.
/// </summary>
sealed class StoredValues(BuildVariables stored, Diagnostics report)
{
    readonly SortedSet<string> _referenced = new(StringComparer.Ordinal);

    /// <summary>Where the text that is being expanded goes into the steps of a build; otherwise null.</summary>
    SourceLine? _step;

    string App => report.BuiltApp ?? "APP";

    public bool IsEmpty => stored.IsEmpty;

    /// <inheritdoc cref="ComposeChoices.Referenced"/>
    public IReadOnlyList<string>? Referenced => ComposeChoices.Recordable(_referenced);

    public Variables Over(Variables own) => name =>
    {
        _referenced.Add(name);
        if (stored.ForSteps.TryGetValue(name, out var value))
            return value;
        if (!stored.Withheld.TryGetValue(name, out value))
            return own(name);
        if (_step is null)
            return value;
        report.Warn(_step, $"the secret {name} is withheld from build steps; to allow it here, set it with "
            + $"`quil app secret set {App} {name} --build`");
        return own(name);
    };

    /// <summary>Expands a text that the steps of a build can read, without the withheld variables.</summary>
    public T ForStep<T>(SourceLine at, Func<T> expand)
    {
        var outer = _step;
        _step = at;
        try
        {
            return expand();
        }
        finally
        {
            _step = outer;
        }
    }

    /// <summary>Overrides what a service has read from an <c>env_file</c>.</summary>
    /// <param name="addsAll">Whether it also gets the listed variables that the file lacks.</param>
    public void Override(Dictionary<string, string> values, SourceLine file, bool addsAll)
    {
        if (addsAll)
            _referenced.Add(ComposeChoices.AllVariables);
        foreach (var (name, value) in stored.Listed.Where(one => addsAll || values.ContainsKey(one.Key)))
            values[name] = value;
        var beaten = stored.BuildOnly.ExceptBy(stored.Listed.Select(static one => one.Key), static one => one.Key)
            .Where(one => values.GetValueOrDefault(one.Key, one.Value) != one.Value).Select(static one => one.Key);
        if (string.Join(", ", beaten) is [_, ..] names)
        {
            report.Warn(file, $"overrides {names}, which is stored only for builds; to make the stored value win, set "
                + $"it again with `quil app source {App} --env-file FILE`");
        }
    }

    /// <summary>Takes the place of an <c>env_file</c> that the source lacks.</summary>
    /// <param name="isOptional">Such a file was skipped before the list existed, so it gets only listed ones.</param>
    public void StandIn(Dictionary<string, string> values, SourceLine file, bool isOptional)
    {
        foreach (var (name, value) in stored.BuildOnly.Where(_ => !isOptional))
            values[name] = value;
        Override(values, file, addsAll: true);
        if (!isOptional || stored.Listed.Any())
            report.Note(file, "is not in the source, so the app's variables take its place");
    }
}
