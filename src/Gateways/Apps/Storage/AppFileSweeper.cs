using Microsoft.Extensions.Logging;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Apps;

/// <summary>Deletes the files that no version refers to, under the rules of <see cref="FileCleanup"/>. It is idle until
/// it is first scheduled, and then also runs daily. Any number of nodes may sweep at once.</summary>
sealed partial class AppFileSweeper(ServicesClient services, AppFiles files, TimeProvider time, ILogger log)
    : IAsyncDisposable
{
    /// <summary>Small, because a deploy may have to finish a batch.</summary>
    const int BatchMax = 64;

    static readonly TimeSpan Interval = TimeSpan.FromDays(1), RetryAfter = TimeSpan.FromMinutes(5);

    readonly Lock _gate = new();
    readonly BackgroundWork _work = new();
    readonly long _started = time.GetTimestamp();
    ITimer? _timer;
    TimeSpan _due = TimeSpan.MaxValue;

    /// <summary>Makes sure that a sweep starts within this time.</summary>
    public void Schedule(TimeSpan delay)
    {
        lock (_gate)
        {
            var due = time.GetElapsedTime(_started) + delay;
            if (due >= _due || _work.IsStopped)
                return;
            _due = due;
            _timer?.Dispose();
            _timer = time.CreateTimer(_ => OnDue(), null, delay, Timeout.InfiniteTimeSpan);
        }
    }

    /// <exception cref="Refusal">With <see cref="AppCalls.Conflict"/>, if it gave way to a deploy.</exception>
    public async Task SweepAsync(CancellationToken cancel)
    {
        var marks = new Marks();
        for (var after = ""; await files.ListAsync(after, cancel) is [.., var last] page; after = last.Key)
        {
            while (page.Count > 0)
            {
                await MarkAsync(marks, cancel);
                page.RemoveAll(file => marks.Files.Contains(file.Key));
                if (page.Count == 0)
                    break;
                var batch = AppCalls.Read<DeletionBatch>(
                    await services.AskAsync(FileCleanup.BeginDeletion(marks.Cursor, page.Take(BatchMax)), cancel));
                await files.DeleteAsync(batch, cancel);
                AppCalls.Open(await services.AskAsync(FileCleanup.EndDeletion(batch.Id), cancel));
                page.RemoveAll(file => batch.ETags.GetValueOrDefault(file.Key) == file.Value);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _work.Stop();
        if (_timer is not null)
            await _timer.DisposeAsync();
        await _work.DisposeAsync();
    }

    [LoggerMessage(740, LogLevel.Warning, "unused files of apps could not be deleted; will retry: {Reason}")]
    static partial void SweepFailed(ILogger logger, string reason);

    void OnDue()
    {
        lock (_gate)
        {
            _due = TimeSpan.MaxValue;
            if (_work.Running > 0)
                Schedule(RetryAfter);
            else if (!_work.IsStopped)
                _work.Run(() => Task.Run(RunAsync));
        }
    }

    async Task RunAsync()
    {
        try
        {
            await SweepAsync(_work.Stopping);
            Schedule(Interval);
        }
        catch (Exception fault)
        {
            if (fault is not (OperationCanceledException or Refusal { Code: AppCalls.Conflict }))
                SweepFailed(log, fault.Message);
            Schedule(RetryAfter);
        }
    }

    /// <summary>Adds the files of the manifests that have not been read yet.</summary>
    async Task MarkAsync(Marks marks, CancellationToken cancel)
    {
        FileReferences page;
        do
        {
            page = AppCalls.Read<FileReferences>(await services.AskAsync(FileCleanup.Mark(marks.Cursor), cancel));
            marks.Files.UnionWith(page.Hashes);
            foreach (var index in page.Indexes.Where(one => marks.Indexes.Add(one.Sha256)))
                marks.Files.UnionWith((await files.ReadIndexAsync(index, cancel)).Select(file => file.Sha256));
            marks.Cursor = page.Cursor;
        }
        while (page.HasMore);
    }

    sealed class Marks
    {
        public long Cursor { get; set; }

        public HashSet<string> Files { get; } = [];

        public HashSet<string> Indexes { get; } = [];
    }
}
