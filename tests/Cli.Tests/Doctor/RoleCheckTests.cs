using QuilActors.Cli.Doctor;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Doctor;

[Collection(nameof(RunningNetwork))]
public sealed class RoleCheckTests(RunningNetwork network)
{
    [Fact]
    public async Task A_node_answers_the_check() => Assert.Equal(
        Health.Ok, (await RoleCheck.RunAsync(network.Layout.Nodes[0], RunningNetwork.Patience, default))?.Health);

    [Fact]
    public void It_names_both_exceptions_and_the_first_schedules()
    {
        var finding = RoleCheck.Of([.. Enumerable.Range(1, 12).Select(n => $"g/s{n}")], acceptsPlaceholders: true);
        Assert.Equal(Health.Warning, finding.Health);
        Assert.Matches("placeholder.*stored schedules.*g/s1, .* and 2 more$", finding.Found);
    }
}
