using System.Collections.Immutable;

namespace QuilActors.Cli.Apps;

/// <summary>The settings that a Dockerfile gives its image, without those of a registry's base image.</summary>
sealed record FinalStage
{
    /// <summary>Null if it sets none.</summary>
    public string? Workdir { get; init; }

    public ImmutableList<string> Volumes { get; init; } = [];

    public ImmutableDictionary<string, string> Environment { get; init; } = [];

    public string Entrypoint { get; init; } = "";

    public string Command { get; init; } = "";

    /// <summary>Whether it takes the standalone server from a build of Next.js.</summary>
    public bool HasStandaloneServer { get; init; }

    /// <summary>Leaves mistakes to the builder.</summary>
    public static FinalStage Of(string text)
    {
        var file = Dockerfile.Parse(text);
        var (stage, name) = (new FinalStage(), "");
        var (earlier, arguments) = (new Dictionary<string, FinalStage>(), new Dictionary<string, string>());
        foreach (var one in file.Instructions)
        {
            var words = DockerfileWords.Split(one.Arguments).ConvertAll(Expand);
            if (one.Keyword == "FROM" && words is [var image, ..])
            {
                earlier[name] = stage;
                stage = earlier.GetValueOrDefault(image.ToLowerInvariant()) ?? new();
                name = words[^1].ToLowerInvariant();
            }
            foreach (var (key, value) in one.Keyword == "ARG" ? Assignments(words) : [])
                arguments[key] = value;
            stage = one.Keyword switch
            {
                "WORKDIR" => stage with { Workdir = ProjectLayout.Resolve(Expand(one.Arguments), stage.Workdir ?? "") },
                "VOLUME" => stage with { Volumes = stage.Volumes.AddRange(one.Json?.Select(Expand) ?? words) },
                "ENV" when words is [var key, _, ..] && !key.Contains('=', StringComparison.Ordinal)
                    => stage with { Environment = stage.Environment.SetItem(key, string.Join(' ', words.Skip(1))) },
                "ENV" => stage with { Environment = stage.Environment.SetItems(Assignments(words)) },
                "ENTRYPOINT" => stage with { Entrypoint = StartScripts.LineOf(one.Json ?? [one.Arguments]) },
                "CMD" => stage with { Command = StartScripts.LineOf(one.Json ?? [one.Arguments]) },
                "COPY" when one.Arguments.Contains(".next/standalone", StringComparison.Ordinal)
                    => stage with { HasStandaloneServer = true },
                _ => stage,
            };
        }
        return stage;

        string? Find(string key) => stage.Environment.GetValueOrDefault(key) ?? arguments.GetValueOrDefault(key);

        string Expand(string word)
        {
            try
            {
                return new DockerfileWords(word, Find, file.Escape, hasQuotes: true).Expand();
            }
            catch (FormatException)
            {
                return word;
            }
        }
    }

    static IEnumerable<KeyValuePair<string, string>> Assignments(List<string> words) => words
        .Select(static word => word.Split('=', 2)).Where(static parts => parts is [_, _])
        .Select(static parts => KeyValuePair.Create(parts[0], parts[1]));
}
