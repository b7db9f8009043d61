using QuilActors.Cli.Doctor;
using QuilActors.Cli.Market;
using QuilActors.Cli.Server;
using QuilActors.Cli.Shell;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Cli.Tests.Server;

/// <summary>What founding or joining a secure network decides. The drill <c>public-network</c> runs the whole.
/// </summary>
public sealed class SecureServerTests
{
    /// <summary>Squarings a second of a 2 GHz Xeon.</summary>
    const double Usual = 37_800;

    static readonly ConsensusProfile Founded = ConsensusProfile.Mainnet.Calibrated(230_000) with
    { IsFairLaunch = true };

    [Fact]
    public void The_genesis_gets_the_squarings_of_seven_seconds_and_a_fair_launch()
        => Assert.Equal(Founded, Plan("--profile MainNet").Profile);

    [Theory]
    [InlineData("", "devnet", false, 16_384)]
    [InlineData("--fair-launch", "devnet", true, 16_384)]
    [InlineData("--profile mainnet --no-fair-launch", "mainnet", false, 230_000)]
    [InlineData("--profile mainnet --fair-launch false", "mainnet", false, 230_000)]
    [InlineData("--profile mainnet --pulse-squarings 150000", "mainnet", true, 150_000)]
    public void The_options_choose_the_genesis(string options, string name, bool isFair, uint squarings)
    {
        var profile = Plan(options).Profile!;
        Assert.Equal((name, isFair, squarings), (profile.Name, profile.IsFairLaunch, profile.MasterDifficulty));
    }

    [Theory]
    [InlineData("", 24_600, "149,000 squarings in 7 s, but a secure network needs 150,000")]
    [InlineData("--pulse-squarings 150000", 24_600, "but a secure network needs 150,000")]
    [InlineData("--pulse-squarings 231000", Usual, "less than --pulse-squarings")]
    public void A_slow_machine_founds_nothing(string options, double perSecond, string cause)
    {
        var plan = Plan($"--profile mainnet {options}", perSecond: perSecond);
        var finding = Assert.Single(plan.Findings);
        Assert.Equal((null, Health.Fault), (plan.Profile, finding.Health));
        Assert.Contains(cause, finding.Found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--profile testnet")]
    [InlineData("--pulse-squarings 200000")]
    [InlineData("--profile mainnet --pulse-squarings 149999")]
    [InlineData("--fair-launch --no-fair-launch")]
    public void Options_that_cannot_be_honoured_are_refused(string options)
        => Assert.Equal(ExitCode.Usage, Assert.Throws<CliException>(() => Plan(options)).ExitCode);

    [Theory]
    [InlineData(true, "--profile devnet")]
    [InlineData(true, "--no-fair-launch")]
    [InlineData(true, "--pulse-squarings 200000")]
    [InlineData(false, "--profile mainnet")]
    [InlineData(false, "--fair-launch")]
    public void A_repetition_cannot_change_the_genesis(bool isSecure, string options)
    {
        var refusal = Assert.Throws<CliException>(() => Plan(options, isSecure ? Founded : ConsensusProfile.Devnet));
        Assert.Equal((ExitCode.Conflict, "OtherGenesis"), (refusal.ExitCode, refusal.Code));
    }

    [Theory]
    [InlineData("")]
    [InlineData("--profile mainnet --fair-launch --pulse-squarings 230000")]
    public void A_repetition_on_a_slower_machine_only_warns(string options)
    {
        var plan = Plan(options, Founded, Usual / 2);
        Assert.Equal((null, Health.Warning), (plan.Profile, plan.Findings[0].Health));
    }

    [Theory]
    [InlineData(230_000, 26_500, "Ok")]
    [InlineData(230_000, 26_400, "Fault")]
    [InlineData(1_150_000, Usual, "Warning")]
    public void A_joining_server_must_compute_a_pulse_within_a_slot(uint squarings, double perSecond, string health)
    {
        var findings = SpeedCheck.ToRun(ConsensusProfile.Mainnet.Calibrated(squarings), _ => new(perSecond, 2_048));
        Assert.Equal(health, $"{findings.First().Health}");
    }

    [Theory]
    [InlineData(false, 4, "profile devnet")]
    [InlineData(true, 3, "fewer than 4 servers")]
    [InlineData(true, 4, null)]
    public void Servers_that_are_not_fit_for_a_market_are_warned(bool isSecure, int members, string? warning)
    {
        var status = new NodeStatus
        {
            Name = "n1",
            PeerId = "",
            Version = "",
            Vdf = new VdfStatus { Profile = "", Secure = isSecure },
            Redundancy = new(members, members),
        };
        Assert.Equal(warning is null, OpeningQuestion.WarningOf(status) is null);
        Assert.Contains(warning ?? "", OpeningQuestion.WarningOf(status) ?? "", StringComparison.Ordinal);
    }

    static GenesisPlan Plan(string arguments, ConsensusProfile? existing = null, double perSecond = Usual)
    {
        var options = new GenesisOptions();
        var parsed = Verb.Plain("init", "", (_, _) => Task.FromResult(0), options.All).Parse(arguments);
        Assert.Empty(parsed.Errors);
        return options.Read(parsed, existing, _ => new DelaySpeed(perSecond, 2_048));
    }
}
