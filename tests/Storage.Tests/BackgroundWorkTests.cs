using QuilActors.Storage.Ports;
using QuilActors.Tests.Shared;

namespace QuilActors.Storage.Tests;

public sealed class BackgroundWorkTests
{
    [Fact]
    public async Task A_stop_cancels_its_own_tasks_and_waits_for_those_of_its_children()
    {
        await using var node = new BackgroundWork();
        await using var actor = new BackgroundWork(node);
        var disk = new TaskCompletionSource();
        node.Run(() => new TaskCompletionSource().Task.WaitAsync(node.Stopping));
        actor.Run(() => disk.Task);
        Assert.False(await node.TryStopAsync(TimeSpan.Zero));
        var stopped = node.TryStopAsync(Hang.Limit);
        disk.SetResult();
        Assert.True(await stopped);
    }

    [Fact]
    public async Task A_failure_that_nobody_handles_is_thrown_at_disposal()
    {
        var work = new BackgroundWork();
        work.Run(() => Task.FromException(new IOException()));
        await Assert.ThrowsAsync<IOException>(() => work.DisposeAsync().AsTask());
    }
}
