using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

public sealed class FairnessTests
{
    [JavaScriptFact]
    public async Task Preemption_changes_neither_results_nor_fuel()
    {
        TestGuest[] guests = [Summing("a"), Summing("b")];
        var alone = await guests[0].ExpectAsync(CallOutcome.Ok);
        await guests[1].LoadAsync();

        var results = await Task.WhenAll(Enumerable.Range(0, 2 * Environment.ProcessorCount + 2)
            .Select(call => guests[call == 0 ? 1 : 0].ExpectAsync(CallOutcome.Ok)));

        Assert.All(results[1..], result
            => Assert.Equal(("44999850000", alone.FuelUsed), (TestGuest.Text(result.Output.Body), result.FuelUsed)));
    }

    [Fact]
    public async Task The_slow_loads_of_one_app_leave_a_slot_to_another()
    {
        using SemaphoreSlim slots = new(2), started = new(0), finish = new(0);
        var (queue, loaded) = (new LoadQueue(slots), new LoadedProgram(default, default, null));
        var slow = Enumerable.Range(0, 9).Select(id => queue.RunAsync("a", JoinedHash.Of([(byte)id]), async () =>
        {
            started.Release();
            await finish.WaitAsync();
            return loaded;
        })).ToList();
        await started.WaitAsync();

        Assert.Same(loaded, await queue.RunAsync("b", default, () => Task.FromResult(loaded)).WaitAsync(Hang.Limit));

        finish.Release(slow.Count);
        await Task.WhenAll(slow);
    }

    static TestGuest Summing(string app)
    {
        var guest = TestGuest.Handler("let sum = 0; for (let i = 0; i < 300000; i++) sum += i; return sum;");
        (guest.Manifest, guest.IsFresh) = (guest.Manifest with { Name = app }, true);
        return guest;
    }
}
