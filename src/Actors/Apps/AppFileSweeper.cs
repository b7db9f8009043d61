using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>To the <see cref="AppFileSweeper"/>: start a sweep within this time.</summary>
sealed record SweepAppFiles(TimeSpan Within);

/// <summary>/user/app-file-sweeper: deletes the files that no version refers to, under the rules of
/// <see cref="FileCleanup"/>. It is idle until it is first asked, and then also runs daily. Any number of nodes may
/// sweep at once.</summary>
sealed class AppFileSweeper : StepWorker
{
    public const string Name = "app-file-sweeper";

    /// <summary>Small, because a deploy may have to finish a batch.</summary>
    const int BatchMax = 64;

    static readonly TimeSpan Interval = TimeSpan.FromDays(1), RetryAfter = TimeSpan.FromMinutes(5);

    readonly AskTable _table;
    readonly Func<IAppFileStore> _files;

    AppFileSweeper(AskTable table, Func<IAppFileStore> files)
        : base(RetryAfter)
    {
        (_table, _files) = (table, files);
        Receive<SweepAppFiles>(sweep => Schedule(sweep.Within));
    }

    /// <param name="files">It is not called before the first sweep.</param>
    public static Props Props(AskTable table, Func<IAppFileStore> files)
        => NodeProps.Of(() => new AppFileSweeper(table, files));

    /// <exception cref="Refusal">With <see cref="AppCalls.Conflict"/>, if it gave way to a deploy.</exception>
    public static async Task SweepAsync(AskTable table, IAppFileStore files)
    {
        var (marks, cancel) = (new Marks(), Background.Stopping);
        for (var after = ""; await files.ListAsync(after, cancel) is [.., var last] page; after = last.Key)
        {
            while (page.Count > 0)
            {
                await MarkAsync(table, files, marks);
                page.RemoveAll(file => marks.Files.Contains(file.Key));
                if (page.Count == 0)
                    break;
                var batch = AppCalls.Read<DeletionBatch>(
                    await table(FileCleanup.BeginDeletion(marks.Cursor, page.Take(BatchMax))));
                await files.DeleteAsync(batch, cancel);
                (await table(FileCleanup.EndDeletion(batch.Id))).Open();
                page.RemoveAll(file => batch.ETags.GetValueOrDefault(file.Key) == file.Value);
            }
        }
    }

    protected override void PreStart()
    {
        // It waits to be asked.
    }

    protected override async Task<StepOutcome> StepAsync()
    {
        await SweepAsync(_table, _files());
        return new(Interval);
    }

    protected override void OnFailure(Exception fault)
    {
        if (fault is not (OperationCanceledException or Refusal { Code: AppCalls.Conflict }))
            Context.GetLogger().Warning("unused files of apps could not be deleted; will retry: {0}", fault.Message);
    }

    /// <summary>Adds the files of the manifests that have not been read yet.</summary>
    static async Task MarkAsync(AskTable table, IAppFileStore files, Marks marks)
    {
        FileReferences page;
        do
        {
            page = AppCalls.Read<FileReferences>(await table(FileCleanup.Mark(marks.Cursor)));
            marks.Files.UnionWith(page.Hashes);
            foreach (var index in page.Indexes.Where(one => marks.Indexes.Add(one.Sha256)))
            {
                var listed = await files.ReadIndexAsync(index, Background.Stopping);
                marks.Files.UnionWith(listed.Select(static file => file.Sha256));
            }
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
