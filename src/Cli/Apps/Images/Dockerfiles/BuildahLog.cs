using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Follows Buildah's output, and puts the user's instructions in place of rewritten ones.</summary>
sealed partial class BuildahLog(RewrittenDockerfile file, Version buildah)
{
    const string ErrorStart = "Error: building at STEP \"", ErrorMiddle = "\": ";
    const int SummaryCharsMax = 100;

    /// <summary>Flags that no rewriting replaces, with the first version that has each.</summary>
    static readonly (string Flag, Version Since)[] LaterFlags
        = [("--checksum", new(1, 33)), ("--exclude", new(1, 38)), ("--parents", new(1, 40))];

    /// <summary>The last step that each stage has begun, with the text that Buildah has printed for it.</summary>
    readonly Dictionary<string, (Instruction Written, Instruction Origin, string Printed)> _lastSteps = [];

    Instruction? _written;
    int? _errorLinesLeft;

    /// <summary>The user's instruction that has begun last, or has failed; null before the first.</summary>
    public Instruction? Current { get; private set; }

    public string Summary => Current?.Text is { Length: > SummaryCharsMax } text ? $"{text[..SummaryCharsMax]}..."
        : $"{Current?.Text}";

    /// <summary>Null unless this version of Buildah lacks a flag of <see cref="Current"/>.</summary>
    public string? Note => (
        from later in LaterFlags
        where buildah < later.Since && Current?.Flags.Select(Instruction.NameOf).Contains(later.Flag) == true
        select $"note: {later.Flag} needs Buildah {later.Since}, and this is {buildah}; do without it, or install a "
            + "newer one, which quil.builds.buildah names on a member").FirstOrDefault();

    /// <summary>Buildah 1.28 cannot add several layers to a base image that has no history.</summary>
    public bool LacksHistory { get; private set; }

    bool IsRewritten => _written?.Text != Current?.Text;

    /// <returns>Null to leave the line out.</returns>
    public string? Translate(string line)
    {
        // For an unknown instruction, Buildah dumps its own state, with the values of all variables.
        line = line.Split(" &imagebuilder.Step{")[0];
        LacksHistory |= line.Contains("internal error: history lists", StringComparison.Ordinal);
        if (Step().Match(line) is { Success: true } step && Find(step) is var (written, origin))
        {
            (_written, Current) = (written, origin);
            _lastSteps[step.Groups[1].Value] = (written, origin, line[step.Length..]);
            // The steps of an added stage keep their own text.
            return IsRewritten && (written.Keyword == origin.Keyword || origin.Keyword != "RUN")
                ? step.Value + origin.Text : line;
        }
        if (line.StartsWith(ErrorStart, StringComparison.OrdinalIgnoreCase))
        {
            NoteFailed(line[ErrorStart.Length..]);
            // The error quotes the whole instruction, with the line breaks of its script.
            if (IsRewritten)
                _errorLinesLeft = _written!.Json?.Sum(static word => word.Count('\n')) ?? 0;
        }
        if (_errorLinesLeft is null)
            return line;
        if (_errorLinesLeft-- > 0)
            return null;
        _errorLinesLeft = null;
        return line.IndexOf(ErrorMiddle, StringComparison.Ordinal) is >= 0 and var cause
            ? ErrorStart + Summary + line[cause..] : line;
    }

    /// <summary>A step that reads another stage may be announced before that stage runs, so the last one need not be
    /// the one that has failed. Another one is blamed only if the error quotes more of it.</summary>
    void NoteFailed(string quoted)
    {
        var ranked = _lastSteps.Values.OrderByDescending(step => quoted.AsSpan().CommonPrefixLength(step.Printed))
            .ThenByDescending(step => ReferenceEquals(step.Written, _written)).ToList();
        if (ranked is [var (written, origin, _), ..])
            (_written, Current) = (written, origin);
    }

    (Instruction Written, Instruction Origin)? Find(Match step)
    {
        var stage = step.Groups[1].Success ? int.Parse(step.Groups[1].Value, CultureInfo.InvariantCulture) : 1;
        var number = int.Parse(step.Groups[2].Value, CultureInfo.InvariantCulture);
        return file.AllStages.ElementAtOrDefault(stage - 1)?.Steps is { } steps && number <= steps.Count
            ? steps[number - 1] : null;
    }

    [GeneratedRegex(@"^(?:\[([0-9]{1,4})/[0-9]+\] )?STEP ([1-9][0-9]{0,4})(?:/[0-9]+)?: ")]
    private static partial Regex Step();
}
