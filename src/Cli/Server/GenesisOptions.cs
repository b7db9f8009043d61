using QuilActors.Cli.Doctor;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Server;

/// <summary>What the options and this machine mean for a network's genesis.</summary>
/// <param name="Profile">That of a new network; null for an existing one, and after a fault.</param>
/// <param name="Steps">Each to follow "This will".</param>
sealed record GenesisPlan(ConsensusProfile? Profile, Finding[] Findings, string[] Steps);

/// <summary>The options of <c>quil server init</c> that go into the genesis, and so can never change.</summary>
sealed class GenesisOptions
{
    readonly Option<string?> _profile = ProfileOption.Create(
        "consensus profile of a new network: devnet (default, for apps), or mainnet (secure, for a public market)");

    public Symbol[] All => [_profile];

    /// <param name="existing">The home's genesis, if it has one.</param>
    /// <param name="measure">Called only for a new secure network.</param>
    /// <exception cref="CliException">An option contradicts the existing genesis.</exception>
    public GenesisPlan Read(ParseResult parsed, Genesis? existing, Func<ConsensusProfile, DelaySpeed> measure)
    {
        var named = ProfileOption.Read(parsed, _profile);
        if (existing is { Profile: var known })
        {
            if (named is not null && named.Name != known.Name)
                throw Unchangeable($"the profile {known.Name}", _profile);
            return new(null, [.. SpeedCheck.For(known).Select(Preflight.AtMostWarning)], []);
        }
        var profile = named ?? ConsensusProfile.Devnet;
        if (!profile.Secure)
            return new(profile, [], []);
        var speed = measure(profile);
        if (SpeedCheck.ToFound(speed) is var finding && finding.Health == Health.Fault)
            return new(null, [finding], []);
        return new(profile.Calibrated(speed.PulseSquarings), [finding, .. SpeedCheck.Cores(Environment.ProcessorCount)],
        [
            $"give it the profile {profile.Name} for good, with pulses that are fitted to this processor; they keep "
                + "up to two cores busy",
        ]);
    }

    static CliException Unchangeable(string has, Option option) => new(ExitCode.Conflict, "OtherGenesis",
        $"the network in {ServerHome.Folder} has {has}, which cannot be changed; nothing was changed",
        $"leave out {option.Name}; for a new network, stop the node and move that folder's contents away");
}
