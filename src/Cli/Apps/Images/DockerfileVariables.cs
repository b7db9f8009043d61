using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Gives a Dockerfile those variables of a member's build that it asks for.</summary>
static class DockerfileVariables
{
    const string MountFlag = "--mount=";

    /// <summary>The variables that override the project's own values in the steps of a build.</summary>
    public static Dictionary<string, string> OfferedIn(Func<string, string?> environment)
        => (environment(GeneratedVariables.BuildNames) ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries)
            .ToDictionary(static name => name, name => environment(name) ?? "");

    /// <param name="text">That of the Dockerfile.</param>
    public static ImageSource.Build AddTo(ImageSource.Build build, string text, Dictionary<string, string> offered)
    {
        var instructions = Dockerfile.Parse(text).Instructions;
        var declared = instructions.Where(static one => one.Keyword == "ARG")
            .SelectMany(static one => DockerfileWords.Split(one.Arguments)).Select(static word => word.Split('=')[0]);
        // The id of a secret is often written in lower case.
        var secrets =
            from flag in instructions.SelectMany(static one => one.Flags)
            where flag.StartsWith(MountFlag, StringComparison.Ordinal)
            let mount = new RunMount(flag[MountFlag.Length..].Trim('"'))
            where mount.Type == "secret"
            let id = mount["id"] ?? Path.GetFileName(mount["target"] ?? "")
            let value = offered.GetValueOrDefault(id) ?? offered.GetValueOrDefault(id.ToUpperInvariant())
            where value is not null
            select KeyValuePair.Create(id, value);
        return build with
        {
            Args = offered.IntersectBy(declared, static one => one.Key).UnionBy(build.Args, static one => one.Key)
                .ToDictionary(),
            Secrets = build.Secrets.UnionBy(secrets, static one => one.Key).ToDictionary(),
        };
    }
}
