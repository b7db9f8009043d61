using QuilActors.Actors.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Tests.Apps;

public sealed class TaskOutputsTests
{
    static readonly TaskKeys Keys = new(
        new JobSpec(CommandSpec.App, "1a", new("data", "in/"), new("data", "out/"), Rounds: 1), "in/a");

    readonly MemoryObjects _objects = new();

    string[] Outputs => [.. _objects.Contents.Keys.Where(key => key.StartsWith(Keys.Folder, StringComparison.Ordinal))];

    [Fact]
    public async Task A_member_that_loses_its_lease_stops_writing_and_its_result_is_not_reused()
    {
        await Assert.ThrowsAsync<Refusal>(() => RunAsync("first", files: 20, leaseChecks: 0));
        Assert.Empty(_objects.Contents);

        await Assert.ThrowsAsync<Refusal>(() => RunAsync("first", files: 20, leaseChecks: 1));
        Assert.InRange(Outputs.Length, 1, 19);
        Assert.Null(await OutputsWith(0).LoadAsync());
    }

    [Fact]
    public async Task The_next_run_deletes_what_an_interrupted_one_left_but_not_a_users_file()
    {
        await Assert.ThrowsAsync<Refusal>(() => RunAsync("first", files: 20, leaseChecks: 1));
        _objects.Contents[Keys.Folder + "first-0"] = [9];

        await RunAsync("second", files: 1, leaseChecks: 1);
        Assert.Equal([Keys.Folder + "first-0", Keys.Folder + "second-0"], Outputs);
        Assert.Equal("second", (await OutputsWith(0).LoadAsync())?.Fingerprint);
    }

    async Task RunAsync(string name, int files, int leaseChecks)
    {
        var result = new WasiResult(WasiOutcome.Ok, 0, 1,
            [.. Enumerable.Range(0, files).Select(number => new TaskFile($"{name}-{number}", new byte[] { 1 }))]);
        var outputs = OutputsWith(leaseChecks);
        await outputs.LoadAsync();
        await outputs.StoreAsync(TaskRecord.Of(name, new(result)), result.Files, log: "");
    }

    /// <param name="leaseChecks">How often the lease is still found to be held.</param>
    TaskOutputs OutputsWith(int leaseChecks) => new(_objects, "data", Keys,
        () => leaseChecks-- > 0 ? Task.CompletedTask : throw new Refusal(Refusal.Unavailable, "lost"), default);
}
