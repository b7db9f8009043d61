using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Collects what the user must learn about a Compose project, so that one run reports all of it.</summary>
sealed class Diagnostics
{
    const int ShownMax = 200;

    readonly List<(SourceLine At, string Text)> _refusals = [], _warnings = [], _notes = [];
    readonly Dictionary<SourceLine, string> _unset = [];

    public FlagAdvice Advice { get; init; } = FlagAdvice.Command;

    /// <summary>The app's name if a member builds it, where no shell can set a variable; otherwise null.</summary>
    public string? BuiltApp => Advice.IsOnMember ? Advice.App : null;

    /// <summary>The lines that refer to a variable without a value.</summary>
    public IEnumerable<SourceLine> UnsetLines => _unset.Keys;

    public bool HasRefusals => _refusals.Count > 0;

    public void Refuse(SourceLine at, string reason)
        => _refusals.Add((at, _unset.TryGetValue(at, out var name) ? $"{reason} (${name} is not set)" : reason));

    /// <summary>A variable has no value, which may also be the cause of a refusal in that line.</summary>
    public void Unset(SourceLine at, string name)
    {
        _unset.TryAdd(at, name);
        Warn(at, BuiltApp is null ? $"${name} is set neither in .env nor in your shell, so it is empty"
            : $"${name} is not set, so it is empty; {HowToSet(name)}");
    }

    public string HowToSet(string variable) => BuiltApp is null ? "set it in .env or in your shell"
        : Advice.Caller == DeployCaller.Form ? "set it under Variables"
        : $"set it with `quil app secret set {BuiltApp} {variable}`, or under Variables in the dashboard";

    /// <summary>The app may lose data, or may not work.</summary>
    public void Warn(SourceLine at, string text) => _warnings.Add((at, text));

    /// <summary>Something differs from Docker, probably without harm.</summary>
    public void Note(SourceLine at, string text) => _notes.Add((at, text));

    public List<string> Warnings() => Grouped(_warnings);

    public List<string> Notes() => Grouped(_notes);

    /// <summary>Adds a refusal after which reading cannot continue, and returns the error to throw.</summary>
    public CliException Fatal(SourceLine at, string reason)
    {
        Refuse(at, reason);
        return Error();
    }

    /// <exception cref="CliException">Its message has a line for each refusal.</exception>
    public void ThrowIfRefused()
    {
        if (HasRefusals)
            throw Error();
    }

    static IEnumerable<(SourceLine At, string Text)> Sorted(List<(SourceLine At, string Text)> all)
        => all.Distinct().OrderBy(static one => one.At.File, StringComparer.Ordinal).ThenBy(static one => one.At.Line);

    /// <summary>A text that applies to several lines of a file appears once.</summary>
    static List<string> Grouped(List<(SourceLine At, string Text)> all) =>
    [
        .. from one in Sorted(all)
           group one.At by (one.At.File, one.Text) into same
           let more = string.Concat(same.Skip(1).Select(static at => $",{at.Line}"))
           select $"{same.First()}{more}: {same.Key.Text}",
    ];

    CliException Error()
    {
        var lines = Sorted(_refusals).Select(static one => $"{one.At}: {one.Text}").ToList();
        return new(ExitCode.Usage, "Settings", lines is [var only] ? only
            : $"there are {lines.Count} problems:\n{string.Join('\n', lines.Take(ShownMax))}");
    }
}
