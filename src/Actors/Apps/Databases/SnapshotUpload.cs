using Akka.Actor;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Runs an upload, or throws if it has no room.</summary>
delegate Task<SnapshotContent> SnapshotAdmission(Func<Task<SnapshotContent>> upload);

/// <summary>Uploads the content of a snapshot under a prefix.</summary>
delegate Task<SnapshotContent> SnapshotSource(DatabaseStore store, string prefix);

/// <param name="Deletion">The record that the commit cancels.</param>
sealed record UploadedSnapshot(SnapshotRow Row, DatabaseDeletion Deletion);

/// <summary>The upload of a volume's fuzzy snapshot. It can take longer than the app runs, so it belongs to the copy,
/// and any later session commits it. It is valid as long as all changes of the copy reach the log, in order. Disposing
/// cancels it.</summary>
sealed class SnapshotUpload : IDisposable
{
    readonly CancellationTokenSource _cancel = new();

    public SnapshotUpload(ActorSystem system, DatabaseRow start, Func<CancellationToken, Task<UploadedSnapshot>> upload)
        => (Start, Stored) = (start, Background.OfNode(system).RunAsync(() => upload(_cancel.Token)));

    /// <summary>The log as it was before the first read.</summary>
    public DatabaseRow Start { get; }

    public Task<UploadedSnapshot> Stored { get; }

    public bool HasFailed => Stored.IsFaulted || Stored.IsCanceled;

    public void Dispose()
    {
        _cancel.Cancel();
        _cancel.Dispose();
    }
}
