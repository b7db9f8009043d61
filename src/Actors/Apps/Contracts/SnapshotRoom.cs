using Akka.Actor;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Apps;

/// <summary>Admits a snapshot only if it fits on every member, beside those under way. A member announces its snapshot
/// before it asks the others, so of two concurrent ones, at least one sees the other. Thread-safe.</summary>
sealed class SnapshotRoom(ActorSystem system, Func<int, byte[]> randomBytes)
{
    const int AttemptsMax = 3;

    static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(5);

    readonly Lock _lock = new();
    long _bytes, _hostedBytes;

    /// <summary>For <see cref="MemberReport.SnapshotBytes"/>.</summary>
    public long ReservedBytes => Interlocked.Read(ref _bytes);

    /// <exception cref="Refusal">It does not fit, and the upload has not begun.</exception>
    public Task<T> UploadAsync<T>(IAppPeers peers, long bytes, Func<Task<T>> upload)
        => UploadAsync(peers, bytes, reserved: bytes, upload);

    /// <summary>For a host, which may never upload. All of its snapshot must fit, but the hosts of all members
    /// together keep at most half of the room from other snapshots.</summary>
    /// <param name="hasProgressed">Whether members have received more since the last call.</param>
    /// <param name="upload">It is left running if the reservation ends for lack of progress.</param>
    /// <exception cref="Refusal">It does not fit, and the upload has not begun.</exception>
    public async Task HoldForHostAsync(IAppPeers peers, long bytes, Func<bool> hasProgressed, Func<Task> upload)
    {
        var (members, share) = (await peers.CollectReportsAsync(), bytes);
        lock (_lock)
        {
            while (share > 0 && ReportRules.Shortage(2 * members.Length * (_hostedBytes + share), members) is not null)
                share /= 2;
            _hostedBytes += share;
        }
        try
        {
            await UploadAsync(peers, bytes, share, async () =>
            {
                var uploading = upload();
                while (await Task.WhenAny(uploading, system.Delay(HostLimits.RoomIdleMax)) != uploading)
                {
                    if (!hasProgressed())
                        return false;
                }
                await uploading;
                return true;
            });
        }
        finally
        {
            lock (_lock)
                _hostedBytes -= share;
        }
    }

    async Task<T> UploadAsync<T>(IAppPeers peers, long bytes, long reserved, Func<Task<T>> upload)
    {
        for (var attempt = 1; ; attempt++)
        {
            Interlocked.Add(ref _bytes, reserved);
            try
            {
                var members = await peers.CollectReportsAsync();
                if (ReportRules.Shortage(bytes, members) is { } shortage)
                {
                    throw new Refusal(Refusal.DiskFull, $"{shortage} of disk space for it, and the log grows "
                        + "meanwhile; free that space, or enlarge the disk");
                }
                var all = members.Sum(static one => one.Report?.SnapshotBytes ?? 0) + bytes - reserved;
                if (ReportRules.Shortage(all, members) is null)
                    return await upload();
                if (attempt == AttemptsMax)
                    throw new Refusal(Refusal.DiskFull, "it does not fit beside those of other apps, and waits");
            }
            finally
            {
                Interlocked.Add(ref _bytes, -reserved);
            }
            await system.Delay(BackoffMax * randomBytes(1)[0] / byte.MaxValue);
        }
    }
}
