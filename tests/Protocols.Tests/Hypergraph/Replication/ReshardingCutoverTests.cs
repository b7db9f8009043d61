using QuilActors.Protocols.Hypergraph.Resharding;

namespace QuilActors.Protocols.Tests.Hypergraph.Replication;

public sealed class ReshardingCutoverTests
{
    /// <summary>Of five members. Stages by their first letters; T is Settled.</summary>
    [Theory]
    [InlineData('R', "RRRR", 0, 'Q')]
    [InlineData('R', "RR", 0, 'Q')]
    [InlineData('R', "R", 9_999, 'R')]
    [InlineData('R', "RRRC", 599, 'R')]
    [InlineData('R', "RRRC", 600, 'Q')]
    [InlineData('R', "RQC", 0, 'Q')]
    [InlineData('R', "S", 0, 'Q')]
    [InlineData('Q', "QQQR", 2, 'Q')]
    [InlineData('Q', "QQQR", 3, 'S')]
    [InlineData('Q', "QQQC", 0, 'S')]
    [InlineData('Q', "QCCC", 0, 'R')]
    [InlineData('Q', "T", 0, 'S')]
    public void A_member_goes_on_with_a_majority_and_waits_a_while_for_the_rest(
        char own, string others, int seconds, char next)
    {
        Assert.Equal(Stage(next), ReshardingCutover.Next(
            Stage(own), [.. others.Select(Stage)], needed: 2, TimeSpan.FromSeconds(seconds)));

        static ReshardingStage Stage(char letter) =>
            (ReshardingStage)" CRQST".IndexOf(letter, StringComparison.Ordinal);
    }
}
