using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Shell;

/// <summary>The option that names the consensus profile of a new network.</summary>
static class ProfileOption
{
    public static Option<string?> Create(string description)
        => new("--profile") { Description = description, HelpName = "NAME" };

    /// <returns>Null if the option is left out.</returns>
    public static ConsensusProfile? Read(ParseResult parsed, Option<string?> option)
        => parsed.GetValue(option) is not { } name ? null : ConsensusProfile.All
            .FirstOrDefault(one => one.Name.Equals(name.Trim(), StringComparison.OrdinalIgnoreCase))
            ?? throw new CliException(ExitCode.Usage, "BadProfile", $"there is no profile '{name}'",
                $"name {string.Join(" or ", ConsensusProfile.All.Select(static one => one.Name))}");
}
