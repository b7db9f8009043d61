using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Gives Buildah the values that it would not work out itself, as <c>ARG</c> instructions.</summary>
static partial class ArgumentRewriter
{
    /// <summary>The builder expands the variables of these. A shell expands those of the others.</summary>
    static readonly string[] Expanded =
        ["ADD", "ARG", "COPY", "ENV", "EXPOSE", "LABEL", "STOPSIGNAL", "USER", "VOLUME", "WORKDIR"];

    /// <summary>Buildah knows only the operators <c>:-</c> and <c>:+</c>.</summary>
    [GeneratedRegex(@"\$\{\w+([-+?#%/]|:\?)([^{}]|\{[^{}]*\})*\}")]
    private static partial Regex Operation();

    public static bool HasOperation(Instruction instruction)
        => Expanded.Contains(instruction.Keyword) && Operation().IsMatch(instruction.Arguments);

    /// <summary>Declares the arguments that a stage has from its parent. Each comes with its text for the log.
    /// </summary>
    /// <param name="given">The values of <c>--build-arg</c>, which may be secrets, and so stay out of the file.</param>
    public static IEnumerable<(Instruction Written, Instruction Origin)> Inherit(
        Instruction from, StageState parent, IReadOnlyDictionary<string, string> given) =>
        from argument in parent.Arguments.OrderBy(static one => one.Key, StringComparer.Ordinal)
        where !parent.Environment.ContainsKey(argument.Key)
        let written = given.ContainsKey(argument.Key) ? argument.Key : $"{argument.Key}={Quote(argument.Value)}"
        select (Declare(@from, written), Declare(@from, $"{argument.Key} (inherited)"));

    /// <summary>Replaces each reference such as <c>${V#v}</c> with an argument that has its value.</summary>
    /// <returns>The declarations, and then the instruction.</returns>
    /// <exception cref="FormatException">A reference is malformed, or a required variable is not set.</exception>
    public static List<Instruction> ResolveOperations(Instruction instruction, StageState state)
    {
        var (declarations, text) = (new List<Instruction>(), instruction.Arguments);
        var arguments = !HasOperation(instruction) ? text : Operation().Replace(text, reference =>
        {
            var name = $"QUIL_VALUE_{instruction.Line}_{ImageCache.KeyOf($"{text} {reference.Index}")[..8]}";
            var replaced = text.Remove(reference.Index, reference.Length).Insert(reference.Index, $"${{{name}}}");
            // Within single quotes or after an escape, it is no reference.
            if (state.Expand(replaced).Contains(name, StringComparison.Ordinal))
                return reference.Value;
            var value = new DockerfileWords(reference.Value, state.Find, state.Escape, hasQuotes: true).Expand();
            declarations.Add(Declare(instruction, $"{name}={Quote(value)}"));
            return $"${{{name}}}";
        });
        return [.. declarations, instruction with { Arguments = arguments }];
    }

    static Instruction Declare(Instruction at, string argument) => new(at.Line, "ARG", [], argument);

    static string Quote(string value) => value.Contains('\n')
        ? throw new FormatException("Buildah cannot pass on a value with a line break; set it with ENV")
        : $"\"{value.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("$", @"\$")}\"";
}
