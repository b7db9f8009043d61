using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Gives a Dockerfile those variables of a member's build that it asks for.</summary>
static partial class DockerfileVariables
{
    /// <summary>The variables that override the project's own values in the steps of a build.</summary>
    public static Dictionary<string, string> OfferedIn(Func<string, string?> environment)
        => (environment(GeneratedVariables.BuildNames) ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)
            .ToDictionary(static name => name, name => environment(name) ?? "");

    /// <param name="text">That of the Dockerfile.</param>
    public static ImageSource.Build AddTo(ImageSource.Build build, string text, Dictionary<string, string> offered)
    {
        var declared = Declaration().Matches(Continuation().Replace(text, " "))
            .SelectMany(static line => line.Groups["name"].Captures).Select(static name => name.Value);
        return build with
        {
            Args = offered.IntersectBy(declared, static one => one.Key).UnionBy(build.Args, static one => one.Key)
                .ToDictionary(),
        };
    }

    [GeneratedRegex(@"\\[ \t]*\r?\n")]
    private static partial Regex Continuation();

    [GeneratedRegex("""^[ \t]*ARG([ \t]+(?<name>\w+)(=(?>"[^"\n]*"|'[^'\n]*'|\S)*)?)+""",
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Declaration();
}
