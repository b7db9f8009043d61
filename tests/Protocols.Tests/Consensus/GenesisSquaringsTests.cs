using System.Text.Json.Nodes;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class GenesisSquaringsTests
{
    static string FileOf(ConsensusProfile profile)
    {
        var hash = new TaggedHash("qa/test").Of([1]);
        return GenesisFile.ToJson(new Genesis(profile, hash, 0, new byte[1], hash, 2, [hash]));
    }

    [Fact]
    public void A_genesis_without_the_fields_keeps_its_difficulty()
    {
        var file = FileOf(ConsensusProfile.Devnet);
        Assert.DoesNotMatch("Squarings|vdf", file);
        var profile = GenesisFile.Parse(file).Profile;
        Assert.Equal((16_384u, 8_192u), (profile.MasterDifficulty, profile.DataDifficulty));
    }

    [Fact]
    public void A_lower_difficulty_reads_back()
    {
        var light = ConsensusProfile.Devnet.WithVdf(VdfProfile.Test256, 512, 256);
        Assert.Equal(light, GenesisFile.Parse(FileOf(light)).Profile);
    }

    [Fact]
    public void A_secure_genesis_without_the_fields_keeps_all_its_rules()
    {
        var file = FileOf(ConsensusProfile.Mainnet);
        Assert.DoesNotMatch("Squarings|joinFrames", file);
        Assert.Equal(ConsensusProfile.Mainnet, GenesisFile.Parse(file).Profile);
    }

    [Fact]
    public void The_first_calibrated_genesis_keeps_its_meaning()
    {
        const string Sample = """
            {"format":"quilactors-genesis/1","profile":"mainnet",
             "filter":"24e7505dd14e2d4ff3d6c86b2a95fde351773ad77da5f0275ca464776b0a97f0",
             "time":"2027-01-04T17:49:26.944Z","seed":"2ccd8c52",
             "app":"ce407983cf1ffe8da7452f924641b0c918b3e8c57178fbf43bc22a1c96f238e5","shardBits":2,"indexSteps":4,
             "pulseSquarings":662000,"frameSquarings":661000,"joinFrames":8,"level":8,
             "members":["b79ad990ed973c9ba9f7dc656d87c57780d1d064ee17224a0b30ef39e72631f8"]}
            """;
        var profile = GenesisFile.Parse(Sample).Profile;

        Assert.Equal((662_000u, 661_000u, 8UL),
            (profile.MasterDifficulty, profile.DataDifficulty, profile.ConfirmFramesMin));
        Assert.Equal((2_048UL, 2_048UL), (profile.Validators.EpochFrames, profile.Validators.ConfirmFrames));
    }

    /// <summary>Earlier releases refuse each of these fields in a secure genesis.</summary>
    [Fact]
    public void A_calibrated_genesis_reads_back()
    {
        var profile = ConsensusProfile.Mainnet.Calibrated(230_000);
        var file = JsonNode.Parse(FileOf(profile))!;

        Assert.Equal((230_000, 230_000, 8),
            ((int)file["pulseSquarings"]!, (int)file["frameSquarings"]!, (int)file["joinFrames"]!));
        Assert.Equal(profile, GenesisFile.Parse(file.ToJsonString()).Profile);
        Assert.Equal(ConsensusProfile.Mainnet.EmissionDifficulty, profile.EmissionDifficulty);
    }

    [Theory]
    [InlineData(150_000, 5_120)]
    [InlineData(217_000, 4_096)]
    [InlineData(230_000, 3_072)]
    [InlineData(500_000, 2_048)]
    [InlineData(715_000, 1_024)]
    [InlineData(10_000_000, 1_024)]
    public void A_seed_keeps_its_length_and_fits_into_an_epoch_at_a_pulse_per_slot(uint squarings, ulong epochFrames)
    {
        var profile = ConsensusProfile.Mainnet.Calibrated(squarings);
        var (seeds, terms) = (profile.Seeds, profile.Validators);

        Assert.Equal(560_000_000, seeds.Steps * seeds.StepDifficulty);
        Assert.Equal(epochFrames, terms.EpochFrames);
        Assert.True(seeds.StepFrames >= ((double)seeds.StepDifficulty / squarings) + 2);
        Assert.True(((ulong)seeds.Steps * seeds.StepFrames) + (ulong)seeds.FinalitySlots <= terms.EpochFrames);
        Assert.True(terms.EpochFrames <= terms.RotationFrames * (ulong)terms.Seats, "no seat has two turns at once");
    }

    [Theory]
    [InlineData(false, "pulseSquarings", 0, "pulseSquarings must be 1 to 16384")]
    [InlineData(false, "frameSquarings", 8_193, "frameSquarings must be 1 to 8192")]
    [InlineData(true, "vdf", 1, "vdf cannot be set with the mainnet profile")]
    [InlineData(true, "frameSquarings", 512, "frameSquarings must be 150000 to 10000000")]
    [InlineData(true, "pulseSquarings", 149_999, "pulseSquarings must be 150000 to 10000000")]
    [InlineData(true, "pulseSquarings", 10_000_001, "pulseSquarings must be 150000 to 10000000")]
    [InlineData(true, "joinFrames", 7, "joinFrames must be 8 to 360")]
    [InlineData(false, "joinFrames", 8, "joinFrames cannot be set with the devnet profile")]
    public void Other_values_are_refused(bool isMainnet, string field, int value, string message)
    {
        var file = JsonNode.Parse(FileOf(isMainnet ? ConsensusProfile.Mainnet : ConsensusProfile.Devnet))!;
        file[field] = value;
        Assert.Equal(message, Assert.Throws<GenesisException>(() => GenesisFile.Parse(file.ToJsonString())).Message);
    }
}
