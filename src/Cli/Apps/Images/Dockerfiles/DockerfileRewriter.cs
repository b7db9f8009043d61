using System.Collections.Immutable;
using System.Text.Json;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Translates BuildKit's syntax into instructions that Buildah 1.28 and later build with the same result. It
/// does no I/O.</summary>
/// <remarks>Here-documents are rewritten for every version: 1.28 and Ubuntu's 1.33 lack them, and later ones mount a
/// script below /dev, which their chroot isolation skips.</remarks>
sealed class DockerfileRewriter
{
    /// <summary>Buildah reads no longer line.</summary>
    const int LineCharsMax = 65_000;

    readonly RewriteScope _scope;
    readonly RewrittenDockerfile _result;
    readonly int _lastRunLine;

    DockerfileRewriter(Dockerfile file, RewriteScope scope)
    {
        (_scope, _result) = (scope, new(file.Escape, scope.Build.Target));
        _lastRunLine = file.Instructions.LastOrDefault(static one => one.Keyword == "RUN")?.Line ?? 0;
    }

    public static RewrittenDockerfile Rewrite(Dockerfile file, RewriteScope scope)
    {
        var rewriter = new DockerfileRewriter(file, scope);
        var (stage, native) = (rewriter._result.Head, ImagePlatform.ForDocker(ImagePlatform.Native));
        stage.State = new()
        {
            Escape = file.Escape,
            Arguments = PlatformArguments("TARGET", scope.Platform).AddRange(PlatformArguments("BUILD", native)),
        };
        foreach (var instruction in file.Instructions.SelectMany(Separate))
        {
            stage = instruction.Keyword == "FROM" ? rewriter.BeginStage(instruction) : stage;
            rewriter.Add(stage, instruction);
        }
        if (rewriter._result.FindBuilt() is [.., var target])
            target.Steps.AddRange(target.Volumes);
        return rewriter._result;
    }

    /// <summary>An argument may refer to an earlier one of its line.</summary>
    static IEnumerable<Instruction> Separate(Instruction instruction)
        => instruction.Keyword != "ARG" || !ArgumentRewriter.HasOperation(instruction) ? [instruction]
            : DockerfileWords.Split(instruction.Arguments)
                .Select(word => instruction with { Arguments = word, Source = $"ARG {word}" });

    static ImmutableDictionary<string, string> PlatformArguments(string prefix, string platform)
        => ((string[])["PLATFORM", "OS", "ARCH", "VARIANT"]).Zip([platform, .. platform.Split('/'), ""])
            .ToImmutableDictionary(one => prefix + one.First, static one => one.Second);

    /// <summary>Buildah takes only one number, which a symbolic mode may lack. The modes of a project's files and
    /// folders are assumed to be those of a checkout.</summary>
    static Instruction WithOctalMode(Instruction copy, StageState state, params int[] modes)
    {
        if (copy.ValueOf("--chmod") is not { } written || state.Expand(written) is var text
            && Array.ConvertAll(modes, mode => SymbolicMode.Apply(text, mode)) is var results && results[0] is null)
            return copy;
        var rest = copy.Without("--chmod");
        return results.Distinct().Count() == 1
            ? rest with { Flags = [.. rest.Flags, $"--chmod={Convert.ToString(results[0]!.Value, 8)}"] }
            : results.SequenceEqual(modes.Cast<int?>()) ? rest
            : throw new FormatException($"Buildah cannot apply --chmod={text}; write an octal mode, such as 755");
    }

    BuildStage BeginStage(Instruction from)
    {
        var (global, words) = (_result.Head.State, DockerfileWords.Split(from.Arguments));
        var image = global.Expand(words.FirstOrDefault(""));
        var parent = image.All(char.IsAsciiDigit) ? null : _result.FindStage(image);
        var stage = new BuildStage(words is [_, _, var name] ? name : $"{_result.Stages.Count}")
        {
            Base = parent is not null || image is "scratch" or "" ? null
                : new(image, global.Expand(from.ValueOf("--platform") ?? _scope.Platform)),
        };
        var inherited = parent?.State ?? (stage.Base is null ? null : _scope.Bases.GetValueOrDefault(stage.Base));
        stage.State = (inherited ?? new()) with { Escape = global.Escape };
        if (parent is not null)
        {
            stage.Needs.Add(parent);
            stage.Volumes.AddRange(parent.Volumes);
        }
        _result.Stages.Add(stage);
        return stage;
    }

    void Add(BuildStage stage, Instruction instruction)
    {
        _result.DependsOnBases |= instruction.Documents is not [] || instruction.ValueOf("--mount") is not null
            || ArgumentRewriter.HasOperation(instruction);
        try
        {
            var resolved = ArgumentRewriter.ResolveOperations(instruction, stage.State);
            stage.Steps.AddRange(resolved[..^1].Select(one => (one, instruction)));
            var written = instruction.Keyword == "VOLUME" && instruction.Line < _lastRunLine && _scope.IsBefore(37)
                ? PutOff(stage, instruction) : Translate(stage, resolved[^1]);
            _result.HasMovedSteps |= written is [];
            if (written.Exists(one => one.Text.Length > LineCharsMax && one.Text != instruction.Text))
                throw new FormatException("this script is too long for Buildah; move it into a file, and COPY that");
            stage.Steps.AddRange(written.Select(one => (one, instruction)));
            if (instruction.Keyword == "FROM")
                Inherit(stage, instruction);
        }
        catch (FormatException e)
        {
            stage.Faults.Add($"{instruction.Line}: {e.Message}");
            // The stage may not be built at all.
            stage.Steps.Add((new(instruction.Line, "RUN", [], "false"), instruction));
        }
        stage.State = stage.State.After(instruction, _scope.Build.Args, _result.Head.State);
    }

    /// <summary>Under Docker, a stage has the arguments of the stage that it starts from.</summary>
    void Inherit(BuildStage stage, Instruction from)
    {
        stage.Steps.AddRange(ArgumentRewriter.Inherit(from, stage.State, _scope.Build.Args));
        _result.DependsOnBases |= !stage.State.Arguments.IsEmpty && _result.Stages.SelectMany(static one => one.Steps)
            .Any(static step => step.Origin.Keyword == "ARG" && step.Origin.Arguments.Contains('$'));
    }

    /// <summary>Buildah would drop what a later <c>RUN</c> writes below the volume.</summary>
    List<Instruction> PutOff(BuildStage stage, Instruction volume)
    {
        _result.DependsOnBases |= volume.Arguments.Contains('$');
        var paths = WordsOf(volume).Select(stage.State.Expand);
        stage.Volumes.Add((volume with { Arguments = JsonSerializer.Serialize(paths) }, volume));
        return [];
    }

    static List<string> WordsOf(Instruction instruction)
        => instruction.Json is { } words ? [.. words] : DockerfileWords.Split(instruction.Arguments);

    /// <summary>Buildah fails at a pattern that matches nothing, which Docker skips.</summary>
    /// <returns>Null if no source is left.</returns>
    Instruction? WithoutEmptyPatterns(Instruction copy, StageState state)
    {
        if (copy.ValueOf("--from") is not null || WordsOf(copy) is not [_, .., var destination] words)
            return copy;
        _result.DependsOnBases |= words[..^1].Exists(word => word.Contains('$') && IsPattern(state.Expand(word)));
        var kept = words[..^1].FindAll(
            word => state.Expand(word) is var source && (!IsPattern(source) || _scope.MayMatch(source)));
        return kept.Count == words.Count - 1 ? copy : kept is [] ? null : copy with
        {
            Arguments = copy.Json is null ? string.Join(' ', [.. kept, destination])
                : JsonSerializer.Serialize<string[]>([.. kept, destination]),
        };

        static bool IsPattern(string source) => source.AsSpan().ContainsAny("*?[") && !source.Contains(':')
            && !source.Contains("**", StringComparison.Ordinal);
    }

    List<Instruction> Translate(BuildStage stage, Instruction instruction) => instruction.Keyword switch
    {
        "RUN" or "COPY" or "ADD" when instruction.Documents is []
            && Dockerfile.WordsOf(instruction.Arguments) is [var first, ..] && Dockerfile.IsMarker(first)
            => throw new FormatException($"the here-document {first} has no end; put its name alone on a line"),
        // Buildah lacks most operators, and skips a stage that only a variable names.
        "FROM" when DockerfileWords.Split(instruction.Arguments) is [var image, .. var rest] && image.Contains('$')
            && _result.Head.State.Expand(image) is [_, ..] name
            => [instruction with { Arguments = string.Join(' ', [name, .. rest]) }],
        "RUN" => [new RunRewriter(_scope, _result, stage, instruction).Rewrite()],
        "COPY" or "ADD" => Copy(stage, instruction.Without("--link")),
        "ARG" when DockerfileWords.Split(instruction.Arguments) is [_, _, ..] several && _scope.IsBefore(39)
            => several.ConvertAll(one => instruction with { Arguments = one }),
        "HEALTHCHECK" when _scope.IsBefore(36) => [instruction.Without("--start-interval")],
        _ => [instruction],
    };

    List<Instruction> Copy(BuildStage stage, Instruction copy)
    {
        if (copy.ValueOf("--from") is { } from && _result.FindStage(stage.State.Expand(from)) is { } earlier)
        {
            stage.Needs.Add(earlier);
            // Buildah knows a stage only by the exact spelling of its name.
            if (from != earlier.Name && !from.All(char.IsAsciiDigit))
                copy = copy with { Flags = [$"--from={earlier.Name}", .. copy.Without("--from").Flags] };
        }
        if (copy.Documents is [])
        {
            return WithoutEmptyPatterns(copy, stage.State) is not { } rest ? []
                : [WithOctalMode(rest, stage.State, SymbolicMode.OfFile, SymbolicMode.OfProgram)];
        }
        var words = Dockerfile.WordsOf(copy.Arguments);
        var paths = copy.Documents.Select(one => _result.AddFile(one.Name, ContentOf(one, stage.State)));
        var own = copy.Without("--from");
        own = own with
        {
            Keyword = "COPY",
            Flags = [$"--from={RewrittenDockerfile.Context}", .. own.Flags],
            Arguments = string.Join(' ', [.. paths, words[^1]]),
            Documents = [],
        };
        words.RemoveAll(word => copy.Documents.Any(one => one.Marker == word));
        List<Instruction> others = words.Count < 2 ? []
            : Copy(stage, copy with { Arguments = string.Join(' ', words), Documents = [] });
        return words is [] ? throw new FormatException($"{copy.Keyword} needs a destination after its here-document")
            : [.. others, WithOctalMode(own, stage.State, SymbolicMode.OfFile)];
    }

    static string ContentOf(HereDocument document, StageState state)
    {
        try
        {
            return document.IsQuoted ? document.Content
                : new DockerfileWords(document.Content, state.Find, '\\', hasQuotes: false).Expand();
        }
        catch (FormatException e)
        {
            throw new FormatException($"{e.Message}; to keep the text as it is, write <<\"{document.Name}\"");
        }
    }
}
