using QuilActors.Host.Setup;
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
    readonly TaskCompletionSource _hurried = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DeferredJournalCheck(JournalDatabase database, TimeProvider time, Action<string> say)
    {
        if (database.IsCheckDeferred)
            _work.Run(() => RunAsync(database, time, say));
    }

    /// <summary>Completes with the cause if the check fails. The node must then start again, which repeats it.
    /// </summary>
    public Task<string> Failed => _failed.Task;

    /// <summary>The largest journal that a node checks before it starts. Nobody else would have the writes that an only
    /// member takes into a damaged one.</summary>
    public static long CheckedBytesMax(string keyFile)
        => new StateMarkerFile(keyFile, data: null).Marker.HasPeers ? CrashCheck.QuickBytesMax : long.MaxValue;

    /// <summary>Ends the delay.</summary>
    public void RunNow() => _hurried.TrySetResult();

    public ValueTask DisposeAsync() => _work.DisposeAsync();

    async Task RunAsync(JournalDatabase database, TimeProvider time, Action<string> say)
    {
        say("the journal was not closed cleanly; it will be checked while the node runs");
        await Task.WhenAny(Task.Delay(Delay, time, _work.Stopping), _hurried.Task);
        _work.Stopping.ThrowIfCancellationRequested();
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
