using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Machines;

namespace QuilActors.Protocols.Tests.Machines;

public sealed class ShardSpreadTests
{
    /// <summary>Each step: the machines that are there, the groups that got a home, and where all are then.</summary>
    [Theory]
    [InlineData("a: 4 aaaa; ba: 2 abab; cba: 1 abcb; ba: 1 abab; a: 2 aaaa")]
    [InlineData("cba: 4 abca; cb: 2 cbcb; b: 2 bbbb; dcb: 2 bcbd")]
    [InlineData("edcba: 2 ab; edc: 2 cd")]
    public void Groups_are_spread_evenly_and_few_move(string script)
    {
        string?[]? homes = null;
        foreach (var step in script.Split("; "))
        {
            var machines = step.Split(':')[0];
            homes ??= new string?[step.Split(' ')[^1].Length];
            var given = Settle(homes, [.. machines.Select(static name => $"{name}")]);
            Assert.Equal(step, $"{machines}: {given} {string.Concat(homes)}");
        }
    }

    [Fact]
    public void Whatever_machines_come_and_go_any_number_of_shards_is_spread_evenly()
    {
        var (random, homes) = (new Random(14), new string?[256]);
        for (var round = 0; round < 40; round++)
        {
            string[] machines = ["m", .. Enumerable.Range(0, 9).Where(_ => random.Next(3) > 0).Select(i => $"m{i}")];
            Assert.InRange(Settle(homes, machines), 0, 2 * homes.Length);
            for (var shards = 1; shards <= homes.Length; shards *= 2)
            {
                int[] counts = [.. machines.Select(one => homes.Take(shards).Count(home => home == one))];
                Assert.InRange(counts.Max() - counts.Min(), 0, 1);
            }
        }
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    [InlineData(8, 199_999)]
    public void The_shards_of_any_generation_use_the_first_groups(int bits, uint generation) => Assert.Equal(
        Enumerable.Range(0, 1 << bits).Select(static one => (uint)one),
        new ShardPlacement(default, bits, generation).Numbers.Select(ShardSpread.GroupOf));

    [Theory]
    [InlineData("", new int[0])]
    [InlineData("2", new[] { 2 })]
    [InlineData("0-3,7,9-10", new[] { 0, 1, 2, 3, 7, 9, 10 })]
    public void People_read_runs_of_numbers(string text, int[] shards)
    {
        Assert.Equal(text, ShardSpread.Tell(shards));
        Assert.Equal(shards.Select(static one => (uint)one), ShardSpread.Read(text));
    }

    [Theory]
    [InlineData("x,3-1,-,1-", 0)]
    [InlineData("0-4294967295", 65_536)]
    public void What_a_machine_tells_wrongly_is_no_endless_work(string text, int shards)
        => Assert.Equal(shards, ShardSpread.Read(text).Count());

    /// <summary>As the coordinator does, until nothing moves.</summary>
    /// <returns>How often a group got a home.</returns>
    static int Settle(string?[] homes, string[] machines)
    {
        var given = 0;
        var homeless = Groups().Where(group => !machines.Contains(homes[group])).ToList();
        do
        {
            homeless.ForEach(group => homes[group] = null);
            homeless.ForEach(group => homes[group] = ShardSpread.HomeOf(group, ByMachine()));
            given += homeless.Count;
            Assert.InRange(given, 0, 4 * homes.Length);
            homeless = [.. ShardSpread.Moves(ByMachine())];
        }
        while (homeless.Count > 0);
        return given;

        IEnumerable<uint> Groups() => Enumerable.Range(0, homes.Length).Select(static one => (uint)one);

        Dictionary<string, uint[]> ByMachine() => machines.ToDictionary(
            static one => one, one => Groups().Where(group => homes[group] == one).ToArray());
    }
}
