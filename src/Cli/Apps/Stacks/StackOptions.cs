using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The options for services, which <c>quil app deploy</c> and <c>quil app dev</c> share.</summary>
sealed class StackOptions
{
    readonly Option<string[]> _with = new("--with")
    { Description = $"add {AddOns.Choices}; also as postgres:18 or postgres=IMAGE", HelpName = "service" };

    readonly Option<string?> _web = new("--web")
    { Description = "Compose: where the URL leads, or none", HelpName = "service:port" };

    readonly Option<string[]> _files = new("--file", "-f")
    { Description = "Compose: merge this file too", HelpName = "file" };

    readonly Option<string[]> _envFiles = new("--env-file")
    { Description = "Compose: read this instead of .env", HelpName = "file" };

    readonly Option<string[]> _profiles = new("--profile")
    { Description = "Compose: run this profile too", HelpName = "name" };

    readonly Option<string[]> _allowed = new("--allow-path")
    { Description = "Compose: allow uploads from this path", HelpName = "path" };

    public Option[] All => [_with, _web, _files, _envFiles, _profiles, _allowed];

    public List<string> AddOnsOf(ParseResult parsed)
        => [.. (parsed.GetValue(_with) ?? []).SelectMany(static list => list.Split(','))];

    public ComposeFlags FlagsOf(ParseResult parsed) => new()
    {
        Web = parsed.GetValue(_web)?.Trim(),
        Files = parsed.GetValue(_files) ?? [],
        EnvFiles = parsed.GetValue(_envFiles) ?? [],
        Profiles = parsed.GetValue(_profiles) ?? [],
        // An unset variable in a script must not allow the working directory.
        AllowedPaths = Array.FindAll(parsed.GetValue(_allowed) ?? [], static path => path != ""),
    };
}
