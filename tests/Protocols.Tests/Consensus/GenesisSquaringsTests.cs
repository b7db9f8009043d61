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

    [Theory]
    [InlineData(false, "pulseSquarings", 0, "pulseSquarings must be 1 to 16384")]
    [InlineData(false, "frameSquarings", 8_193, "frameSquarings must be 1 to 8192")]
    [InlineData(true, "vdf", 1, "vdf cannot be set with the mainnet profile")]
    [InlineData(true, "frameSquarings", 512, "frameSquarings cannot be set with the mainnet profile")]
    public void Other_values_are_refused(bool isMainnet, string field, int value, string message)
    {
        var file = JsonNode.Parse(FileOf(isMainnet ? ConsensusProfile.Mainnet : ConsensusProfile.Devnet))!;
        file[field] = value;
        Assert.Equal(message, Assert.Throws<GenesisException>(() => GenesisFile.Parse(file.ToJsonString())).Message);
    }
}
