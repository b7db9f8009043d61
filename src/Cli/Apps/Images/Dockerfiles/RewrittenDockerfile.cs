using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>A Dockerfile for Buildah, with the files that it needs beside the user's context.</summary>
sealed partial class RewrittenDockerfile(char escape, string? target)
{
    /// <summary>The name of the further build context that has <see cref="Files"/>.</summary>
    public const string Context = "quil-documents";

    readonly List<BuildStage> _added = [];

    /// <summary>The instructions before the first stage.</summary>
    public BuildStage Head { get; } = new("");

    /// <summary>The user's.</summary>
    public List<BuildStage> Stages { get; } = [];

    /// <summary>By their relative paths.</summary>
    public Dictionary<string, (string Content, bool IsProgram)> Files { get; } = [];

    /// <summary>In the order of <see cref="Text"/>.</summary>
    public IReadOnlyList<BuildStage> AllStages => [.. _added, .. Stages];

    /// <summary>If false, the user's file will do.</summary>
    public bool IsChanged => HasMovedSteps || Steps.Any(static step => step.Written.Text != step.Origin.Text);

    /// <summary>Whether an instruction was put off or left out.</summary>
    public bool HasMovedSteps { get; set; }

    /// <summary>Whether it would change if <see cref="RewriteScope.Bases"/> had the base images.</summary>
    public bool DependsOnBases { get; set; }

    public string Text => string.Join('\n', [$"# escape={escape}", "", .. Steps.Select(TextOf), ""]);

    IEnumerable<(Instruction Written, Instruction Origin)> Steps
        => AllStages.Prepend(Head).SelectMany(static stage => stage.Steps);

    /// <summary>The target and the stages that it needs.</summary>
    public List<BuildStage> FindBuilt()
    {
        var last = target is null ? Stages.LastOrDefault() : FindStage(target);
        List<BuildStage> built = last is null ? [] : [last];
        foreach (var stage in Enumerable.Reverse(Stages))
        {
            if (built.Exists(later => later.Needs.Contains(stage)))
                built.Insert(0, stage);
        }
        return built;
    }

    /// <param name="name">Or its index.</param>
    public BuildStage? FindStage(string name) => int.TryParse(name, out var index) ? Stages.ElementAtOrDefault(index)
        : Stages.FindLast(one => one.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>Adds a stage before all others.</summary>
    /// <param name="copied">The arguments of its <c>COPY</c>, if it has one.</param>
    /// <returns>Its name.</returns>
    public string AddStage(Instruction origin, string image, string? copied = null)
    {
        var stage = new BuildStage($"quil-mount-{_added.Count}");
        stage.Steps.Add((new(origin.Line, "FROM", [], $"{image} AS {stage.Name}"), origin));
        if (copied is not null)
            stage.Steps.Add((new(origin.Line, "COPY", [], copied), origin));
        _added.Add(stage);
        return stage.Name;
    }

    /// <returns>Its path. That depends on the content, so that Buildah's cache notices a change.</returns>
    public string AddFile(string name, string content, bool isProgram = false)
    {
        var path = $"{ImageCache.KeyOf($"{isProgram} {content}")[..16]}/{UnsafeInName().Replace(name, "_")}";
        Files[path] = (content, isProgram);
        return path;
    }

    /// <summary>The added stages raise the indexes of the others.</summary>
    string TextOf((Instruction Written, Instruction Origin) step)
    {
        var flags = step.Written.Flags.Select(flag => StageIndex().Replace(
            flag, index => $"{int.Parse(index.Value, CultureInfo.InvariantCulture) + _added.Count}"));
        var text = (step.Written with { Flags = [.. flags] }).Text;
        return text == step.Origin.Text ? step.Origin.Source : text;
    }

    [GeneratedRegex(@"(?<=^--from=|,from=)[0-9]{1,4}(?=,|$)")]
    private static partial Regex StageIndex();

    [GeneratedRegex(@"[^\w.+@-]|^\.+$")]
    private static partial Regex UnsafeInName();
}
