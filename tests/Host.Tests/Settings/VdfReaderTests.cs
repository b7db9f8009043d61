using QuilActors.Hocon;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Host.Tests.Settings;

public sealed class VdfReaderTests
{
    static VdfSettings Load(params string[] sets)
        => SettingsLoader.Read(SettingsLoader.LoadTree([], sets, _ => null)).Vdf;

    static SettingsProblem Problem(params string[] sets)
        => Assert.Single(Assert.Throws<SettingsException>(() => Load(sets)).Problems);

    [Theory]
    [InlineData("threads", 1, 64)]
    [InlineData("proof-workers", 1, 64)]
    [InlineData("slice", 64, 65_536)]
    [InlineData("difficulty", 1, 10_000_000)]
    [InlineData("verify.workers", 1, 64)]
    [InlineData("verify.mailbox", 1, 65_536)]
    [InlineData("verify.discriminant-cache", 1, 1 << 20)]
    [InlineData("verify.peer-burst", 1, 1024)]
    public void Numbers_are_taken_up_to_their_bounds_and_refused_beyond(string key, int least, int greatest)
    {
        Load($"quil.vdf.{key}={least}");
        Load($"quil.vdf.{key}={greatest}");
        foreach (var wrong in (int[])[least - 1, greatest + 1])
        {
            var problem = Problem($"quil.vdf.{key}={wrong}");
            Assert.Equal($"quil.vdf.{key}", problem.Path);
            Assert.Contains($"{least}..{greatest}", problem.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void An_unknown_profile_is_refused_with_the_list_of_the_known_ones()
    {
        var message = Problem("quil.vdf.profile=devnet").Message;
        Assert.All(VdfProfile.All, profile => Assert.Contains(profile.Name, message, StringComparison.Ordinal));
        Assert.Equal("quil.vdf.difficulty", Problem("quil.vdf.profile=test-256", "quil.vdf.difficulty=1000001").Path);
    }

    [Fact]
    public void A_chain_with_another_profile_or_difficulty_is_refused_by_both_names()
    {
        VdfSetup.Require(Load(), ConsensusProfile.Devnet);
        VdfSetup.Require(Load("quil.vdf.profile=devnet-512", "quil.vdf.difficulty=8192"), ConsensusProfile.Devnet);
        Assert.Equal("quil.vdf.profile is quilactors-2048, but the genesis of this chain says devnet-512",
            Refused("quil.vdf.profile=quilactors-2048"));
        Assert.Equal("quil.vdf.difficulty is 8193, but the genesis of this chain says 8192",
            Refused("quil.vdf.difficulty=8193"));
    }

    static string Refused(string set)
        => Assert.Throws<SetupException>(() => VdfSetup.Require(Load(set), ConsensusProfile.Devnet)).Message;

    [Fact]
    public void The_reference_is_what_pools_have_without_settings()
    {
        using var meter = new System.Diagnostics.Metrics.Meter("test");
        var metrics = new Actors.Proving.VdfMetrics(meter);
        var usual = VdfSetup.Verifiers(Load().Verify, metrics);
        Assert.Equal(usual, new Actors.Proving.VdfVerifierSettings(
            PeerRefill: TimeSpan.FromSeconds(2), Metrics: metrics)
        { Lowered = usual.Lowered });
        Assert.Equal(
            new Actors.Proving.VdfVerifierSettings(2, 3, 4, 5, TimeSpan.FromSeconds(6), metrics)
            { Lowered = usual.Lowered },
            VdfSetup.Verifiers(Load("quil.vdf.verify={workers=2,mailbox=3,discriminant-cache=4,peer-burst=5,"
                + "peer-refill=6s}").Verify, metrics));
    }
}
