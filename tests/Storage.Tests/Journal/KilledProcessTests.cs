using QuilActors.Storage.Journal;
using QuilActors.Tests.Shared;
using Xunit.Abstractions;

namespace QuilActors.Storage.Tests.Journal;

public sealed class KilledProcessTests(ITestOutputHelper output)
{
    const int Chains = 2;

    // 200 kills take minutes: that many are made when they are asked for.
    static int RoundsPerChain => Tier.IsSoak ? 100 : 5;

    // QUIL_TEST_SEED repeats the points of a run, as far as the machine lets it.
    [Fact]
    [Trait("speed", "slow")]
    public async Task After_many_kills_nothing_acknowledged_is_lost_and_no_number_is_missing_or_taken_twice()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("QUIL_TEST_SEED"), out var given)
            ? given
            : Environment.TickCount;
        output.WriteLine($"QUIL_TEST_SEED={seed}");
        var events = await Task.WhenAll(Enumerable.Range(0, Chains)
            .Select(chain => new KillChain(new Random(seed + chain)).RunAsync(RoundsPerChain)));
        output.WriteLine($"{events.Sum()} events");
    }

    [Fact]
    public async Task While_a_process_has_it_another_gets_a_typed_refusal_and_after_its_kill_the_file()
    {
        using var folder = new TemporaryFolder();
        using var child = ChildProcess.Start(JournalWriterProcess.Verb);
        child.Tell(folder.File);
        await child.ReadToAsync("open");
        var refused = Assert.Throws<JournalInUseException>(() => SqliteStore.Open(folder.File));
        Assert.Contains("in use by another process", refused.Message, StringComparison.Ordinal);
        child.Kill();
        await child.EndAsync();
        await using var store = SqliteStore.Open(folder.File);
        Assert.Equal(0, await store.Journal.Highest("nobody"));
    }
}
