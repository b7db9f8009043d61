using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Up;

/// <summary><c>--fair-launch</c> of <c>quil up</c> and <c>quil init</c>.</summary>
static class FairLaunchOption
{
    public static Option<bool> Create() => new("--fair-launch")
    { Description = "anybody can mine coins, and founders get a hundredth of what is mined (experimental)" };

    /// <summary>The profile with which to prepare a home that is to have a fair launch.</summary>
    /// <param name="named">Null keeps that of an existing home, and means devnet for a new one.</param>
    /// <exception cref="SetupException">The home was founded without one.</exception>
    public static ConsensusProfile? ProfileFor(DevnetLayout layout, ConsensusProfile? named = null)
        => !File.Exists(layout.GenesisFile) ? (named ?? ConsensusProfile.Devnet) with { IsFairLaunch = true }
            : GenesisSetup.Read(layout.GenesisFile).Profile.IsFairLaunch ? named
            : throw new SetupException($"{layout.GenesisFile} has no fair launch, and a genesis cannot be changed",
                "leave out --fair-launch, or choose a new folder with --home", SetupFault.Conflict);
}
