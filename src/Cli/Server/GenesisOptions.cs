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

    readonly Option<uint> _squarings = NumberOption.Of("--pulse-squarings",
        $"with mainnet: a shorter pulse, for slower servers; 0 takes what lasts {Calibration.PulseSeconds} s here",
        0u, Calibration.SquaringsMax, 0u);

    readonly Option<bool> _fair = new("--fair-launch")
    { Description = "let anybody earn coins by mining; the default with mainnet" };

    readonly Option<bool> _notFair = new("--no-fair-launch")
    { Description = "give the emission to the founders until there are deals; the default with devnet" };

    public Symbol[] All => [_profile, _squarings, _fair, _notFair];

    /// <param name="existing">The profile in the home's genesis, if it has one.</param>
    /// <param name="measure">Called only for a secure network.</param>
    /// <exception cref="CliException">The options contradict each other or the existing genesis.</exception>
    public GenesisPlan Read(ParseResult parsed, ConsensusProfile? existing, Func<ConsensusProfile, DelaySpeed> measure)
    {
        var (named, isFair) = (ProfileOption.Read(parsed, _profile), IsFair(parsed));
        var profile = named ?? existing ?? ConsensusProfile.Devnet;
        var squarings = SquaringsOf(parsed, profile);
        if (existing is not null)
        {
            RequireSame(existing, profile.Name, isFair, squarings);
            return new(null, [.. SpeedCheck.ToRun(existing, measure).Select(Preflight.AtMostWarning)], []);
        }
        profile = profile with { IsFairLaunch = isFair ?? profile.Secure };
        string[] launch = profile.Secure || profile.IsFairLaunch ? [$"use the {FairLaunch.FoundersNote(profile)}"] : [];
        if (!profile.Secure)
            return new(profile, [], launch);
        var speed = measure(profile);
        if (SpeedCheck.ToFound(speed, squarings) is var finding && finding.Health == Health.Fault)
            return new(null, [finding], []);
        var step = $"give it the profile {profile.Name} for good, whose pulses and frames keep up to two cores busy";
        return new(profile.Calibrated(squarings ?? speed.PulseSquarings),
            [finding, .. SpeedCheck.Cores(Environment.ProcessorCount)], [step, .. launch]);
    }

    bool? IsFair(ParseResult parsed) => (Given(parsed, _fair), !Given(parsed, _notFair)) switch
    {
        ({ } fair, { } other) when fair != other
            => throw Usage($"{_fair.Name} contradicts {_notFair.Name}", "leave one out"),
        var (fair, other) => fair ?? other,
    };

    static bool? Given(ParseResult parsed, Option<bool> flag)
        => parsed.GetResult(flag) is { Implicit: false } ? parsed.GetValue(flag) : null;

    uint? SquaringsOf(ParseResult parsed, ConsensusProfile profile) => parsed.GetValue(_squarings) switch
    {
        0 => null,
        _ when !profile.Secure => throw Usage($"{_squarings.Name} needs a secure profile", "add --profile mainnet"),
        < Calibration.SquaringsMin => throw Usage(
            $"a pulse of fewer than {Calibration.SquaringsMin} squarings is not secure", "choose at least that many"),
        var count => count,
    };

    void RequireSame(ConsensusProfile existing, string name, bool? isFair, uint? squarings)
    {
        if (name != existing.Name)
            throw Unchangeable($"the profile {existing.Name}", _profile);
        if (isFair == !existing.IsFairLaunch)
            throw isFair == true ? Unchangeable("no fair launch", _fair) : Unchangeable("a fair launch", _notFair);
        if (squarings is not null && squarings != existing.MasterDifficulty)
            throw Unchangeable($"pulses of {existing.MasterDifficulty} squarings", _squarings);
    }

    static CliException Unchangeable(string has, Option option) => new(ExitCode.Conflict, "OtherGenesis",
        $"the network in {ServerHome.Folder} has {has}, which is fixed by its genesis; nothing was changed",
        $"leave out {option.Name}; for a new network, stop the node and move that folder's contents away");

    static CliException Usage(string message, string hint) => new(ExitCode.Usage, "Usage", message, hint);
}
