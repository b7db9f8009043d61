using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Files;

/// <summary>Refuses the uploads that would leave the deployed apps no room to start. Thread-safe.</summary>
/// <param name="footprint">See <see cref="AppFootprint"/>.</param>
sealed class UploadRoom(Func<long> footprint, Func<(long Free, long Total)> disk)
{
    /// <summary>More than a stored block. A disk that uploads have filled has less than this to spare.</summary>
    const int MarginBytes = 2 * FilesLimits.BlockBytes;

    /// <summary>Whether the blob store would let an upload take the room that is meant for a prune.</summary>
    public Func<bool> IsReserveLent { get; init; } = static () => false;

    /// <summary>Whether an ordinary upload is likely to be refused.</summary>
    public bool IsFull => disk() is { Total: > 0 } now
        && DiskPolicy.SpareBytes(DiskUse.NewData, now) < DiskPolicy.RoomForApps(footprint(), now.Total) + MarginBytes;

    /// <summary>Whether anonymous clients must stop, so that the account's own uploads still have room.</summary>
    public bool IsShort => disk() is { Total: > 0 } now
        && DiskPolicy.SpareBytes(DiskUse.Pieces, now) < DiskPolicy.RoomForApps(footprint(), now.Total);

    /// <summary>With holders no room is reserved: uploads wait for striping instead.</summary>
    public static UploadRoom Of(NodePorts ports)
        => new(() => ports.Feed.Storage.Code is null ? ports.Apps?.FootprintBytes ?? 0 : 0, ports.Admin.Disk)
        {
            IsReserveLent = () => ports.Blobs.LendsReserve,
        };

    /// <returns>Null if the upload may store another block.</returns>
    public FilesFailed? Refuse(UploadGoal goal)
    {
        if (IsReserveLent() && DiskPolicy.SpareBytes(DiskUse.NewData, disk()) <= 0 && !IsSnapshotOfTool(goal))
            return new(FilesError.DiskFull, "the node's disk is full; try again when the running prune has ended");
        if (footprint() is not (> 0 and var needed) || IsDataOfApp(goal) || disk() is not { Total: > 0 } now)
            return null;
        var room = DiskPolicy.RoomForApps(needed, now.Total);
        return DiskPolicy.SpareBytes(DiskUse.NewData, now) >= room ? null : new(FilesError.DiskFull,
            $"the node's disk is full: {(room + DiskPolicy.ReserveOf(DiskUse.NewData, now.Total)) >> 20} MiB are kept "
                + "free for the journal, and for the deployed apps to start");
    }

    static bool IsSnapshotOfTool(UploadGoal goal)
        => IsDataOfApp(goal) && ((UploadGoal.Whole)goal).Target.Key.Split('/') is [_, _, DatabaseObjects.Import, ..];

    static bool IsDataOfApp(UploadGoal goal) => goal is UploadGoal.Whole { Target: { Bucket: AppNames.Bucket } target }
        && target.Key.StartsWith(DatabaseObjects.Prefix, StringComparison.Ordinal);
}
