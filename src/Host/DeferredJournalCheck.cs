using QuilActors.Storage.Journal;
using QuilActors.Storage.Ports;

namespace QuilActors.Host;

/// <summary>Checks a large journal after a crash, while the node serves.</summary>
sealed class DeferredJournalCheck : IAsyncDisposable
{
    /// <summary>Leaves the disk to the recovery and the catch-up first.</summary>
    public static readonly TimeSpan Delay = TimeSpan.FromMinutes(1);

    readonly TaskCompletionSource<string> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly BackgroundWork _work = new();

    public DeferredJournalCheck(JournalDatabase database, TimeProvider time, Action<string> say)
    {
        if (database.IsCheckDeferred)
            _work.Run(() => RunAsync(database, time, say));
    }

    /// <summary>Completes with the cause if the check fails. The node must then start again, which repeats it.
    /// </summary>
    public Task<string> Failed => _failed.Task;

    public ValueTask DisposeAsync() => _work.DisposeAsync();

    async Task RunAsync(JournalDatabase database, TimeProvider time, Action<string> say)
    {
        say("the journal was not closed cleanly; it will be checked while the node runs");
        await Task.Delay(Delay, time, _work.Stopping);
        try
        {
            await database.RunDeferredCheck(_work.Stopping);
            say("the journal has passed its integrity check");
        }
        catch (JournalFaultException e)
        {
            _failed.SetResult(e.Cause);
        }
    }
}
