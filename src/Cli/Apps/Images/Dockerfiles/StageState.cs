using System.Collections.Immutable;

namespace QuilActors.Cli.Apps;

/// <summary>What the base image and the earlier instructions of a stage have set.</summary>
sealed record StageState
{
    public char Escape { get; init; } = '\\';

    public ImmutableDictionary<string, string> Environment { get; init; } = [];

    public ImmutableDictionary<string, string> Arguments { get; init; } = [];

    public string WorkingDirectory { get; init; } = "/";

    public IReadOnlyList<string> Shell { get; init; } = ["/bin/sh", "-c"];

    public string? Find(string name) => Environment.GetValueOrDefault(name) ?? Arguments.GetValueOrDefault(name);

    /// <summary>A malformed word stays as it is, so that the builder reports it.</summary>
    public string Expand(string word)
    {
        try
        {
            return new DockerfileWords(word, Find, Escape, hasQuotes: true).Expand();
        }
        catch (FormatException)
        {
            return word;
        }
    }

    /// <summary>An absolute path of the image, without dots.</summary>
    public string Resolve(string path)
    {
        var names = new Stack<string>();
        foreach (var name in (path.StartsWith('/') ? path : $"{WorkingDirectory}/{path}").Split('/'))
        {
            if (name == "..")
                names.TryPop(out _);
            else if (name is not ("" or "."))
                names.Push(name);
        }
        return "/" + string.Join('/', names.Reverse());
    }

    /// <param name="given">The values of <c>--build-arg</c>.</param>
    /// <param name="global">What precedes the first stage.</param>
    public StageState After(Instruction instruction, IReadOnlyDictionary<string, string> given, StageState global)
    {
        var words = DockerfileWords.Split(instruction.Arguments);
        var pairs = words.ConvertAll(static word => word.Split('=', 2));
        return instruction.Keyword switch
        {
            "ARG" => pairs.Aggregate(this, (state, pair) => (given.GetValueOrDefault(pair[0])
                ?? (pair is [_, var fallback] ? state.Expand(fallback) : global.Find(pair[0]))) is { } value
                    ? state with { Arguments = state.Arguments.SetItem(pair[0], value) } : state),
            "ENV" when pairs is [[var name], ..] => this with
            {
                Environment = Environment.SetItem(name, Expand(instruction.Arguments[name.Length..].Trim())),
            },
            "ENV" => this with
            {
                Environment = Environment.SetItems(
                    pairs.Select(pair => KeyValuePair.Create(pair[0], Expand(pair[^1])))),
            },
            "WORKDIR" => this with { WorkingDirectory = Resolve(Expand(instruction.Arguments)) },
            "SHELL" when instruction.Json is [_, ..] shell => this with { Shell = shell },
            _ => this,
        };
    }
}
