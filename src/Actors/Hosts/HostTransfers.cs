using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>A member's end of one stream of a host's <see cref="MemberContent"/>.</summary>
/// <param name="reserveAsync">Counts a reservation for an app's snapshot until the stream ends, or refuses it.</param>
sealed class HostTransfers(HostServices services, HostRow host, HostSlots slots, Func<string, Task> reserveAsync)
{
    /// <summary>The kinds of transfers, which do not take each other's slots.</summary>
    public const string Read = "read", Write = "write", Archive = "archive";

    const int ChunkBytes = 256 << 10, ArchiveBufferBytes = 3 << 20, PageBytes = 1 << 20, SnapshotBytesMin = 64 << 20;

    /// <summary>For the table and the object store, and for a host that unpacks what it has read.</summary>
    static readonly TimeSpan StepMax = TimeSpan.FromMinutes(1);

    public static Refusal NoSuchApp(HostRow host)
        => new(Refusal.Unavailable, $"this member knows of no such app on {host.Name}");

    public async Task ServeAsync(Stream stream, CancellationToken cancel)
    {
        await slots.PaceContentAsync(HostLimits.StreamCostMin);
        using var limit = new TimeLimit(services.System, HostLimits.RequestWaitMax, cancel);
        var frames = new FrameStream(stream);
        var request = await frames.ReadAsync(HostLimits.RequestBytesMax, limit.Token);
        limit.Reset(StepMax);
        try
        {
            await (request.Kind switch
            {
                HostFrameKind.Get => GetAsync(frames, request, limit),
                HostFrameKind.Put => PutAsync(frames, request, limit),
                HostFrameKind.List => ListAsync(frames, request, limit.Token),
                HostFrameKind.Archive => SendArchiveAsync(frames, request, limit),
                HostFrameKind.Room => KeepRoomAsync(frames, request, limit),
                _ => throw Refusal.UnknownAction($"{request.Kind}"),
            });
        }
        catch (Refusal refusal)
        {
            limit.Reset(HostLimits.RequestWaitMax);
            await frames.WriteAsync(HostFrame.Refusing(refusal), limit.Token);
        }
    }

    static (string Name, long Bytes) Parse(HostFrame request)
        => request.Read(static (ref r) => (HostMessages.Key(ref r), r.I64())) is { Item2: >= 0 } fields ? fields
            : throw HostFrame.Malformed(request.Kind);

    async Task GetAsync(FrameStream frames, HostFrame request, TimeLimit limit)
    {
        var (key, bytesMax) = Parse(request);
        using var slot = await slots.EnterTransferAsync(Read, DatabaseLimits.ObjectBytesMax);
        if (await services.Gate.GetAsync(host.Key, key, limit.Token) is not var (info, content))
        {
            await frames.WriteAsync(HostMessages.ToFrame([]), limit.Token);
            return;
        }
        await slots.PaceContentAsync(content.Length);
        if (content.Length > bytesMax)
            throw new Refusal(IAppObjects.TooLarge, $"{key} has {content.Length} bytes, over {bytesMax}");
        limit.Reset(HostLimits.TransferMax(content.Length));
        await frames.WriteAsync([HostMessages.ToFrame([info]), new(HostFrameKind.Data, 0, content)], limit.Token);
    }

    async Task PutAsync(FrameStream frames, HostFrame request, TimeLimit limit)
    {
        var (key, bytes) = Parse(request);
        if (bytes > DatabaseLimits.ObjectBytesMax)
            throw new Refusal(IAppObjects.TooLarge, $"an object may have {DatabaseLimits.ObjectBytesMax} bytes");
        using var slot = await slots.EnterTransferAsync(Write, bytes);
        await slots.PaceContentAsync(Math.Max(bytes, HostLimits.PutCostMin));
        limit.Reset(HostLimits.TransferMax(bytes));
        await frames.WriteAsync(HostFrame.Replying(), limit.Token);
        var data = await frames.ReadAsync((int)bytes, limit.Token);
        if (data.Kind != HostFrameKind.Data || data.Body.Length != bytes)
            throw HostFrame.Malformed(data.Kind);
        limit.Reset(StepMax);
        await services.Gate.PutAsync(host.Key, key, data.Body, limit.Token);
        await frames.WriteAsync(HostFrame.Replying(), limit.Token);
    }

    async Task ListAsync(FrameStream frames, HostFrame request, CancellationToken cancel)
    {
        var (prefix, after) = request.Read(static (ref r) => (HostMessages.Key(ref r), HostMessages.Key(ref r)));
        using var slot = await slots.EnterTransferAsync(Read, PageBytes);
        await slots.PaceContentAsync(PageBytes);
        var page = await services.Gate.ListAsync(host.Key, prefix, after.Length == 0 ? null : after, cancel);
        await frames.WriteAsync(HostMessages.ToFrame(page), cancel);
    }

    async Task SendArchiveAsync(FrameStream frames, HostFrame request, TimeLimit limit)
    {
        var sha256 = Parse(request).Name;
        using var slot = await slots.EnterTransferAsync(Archive, ArchiveBufferBytes);
        var file = await services.Gate.FindArchiveAsync(host.Key, sha256, limit.Token);
        var archives = services.Ports.Processes?.Value.Archives
            ?? throw new Refusal(Refusal.Unavailable, "this member serves no archives");
        await frames.WriteAsync(HostFrame.Replying(), limit.Token);
        await archives.ReadAsync(file, async content =>
        {
            var chunk = new byte[ChunkBytes];
            while (await content.ReadAsync(chunk, limit.Token) is > 0 and var count)
            {
                await slots.PaceContentAsync(count);
                limit.Reset(StepMax);
                await frames.WriteAsync(new HostFrame(HostFrameKind.Data, 0, chunk.AsMemory(0, count)), limit.Token);
            }
        }, limit.Token);
        await frames.WriteAsync(HostFrame.Replying(), limit.Token);
    }

    /// <summary>What a host reserves is bounded by its own data, since the snapshots of other pools wait for it. A slow
    /// upload goes on without its reservation.</summary>
    async Task KeepRoomAsync(FrameStream frames, HostFrame request, TimeLimit limit)
    {
        var (name, bytes) = Parse(request);
        await reserveAsync(name);
        var scope = services.Apps?.Scope ?? throw NoSuchApp(host);
        bytes = Math.Min(bytes, SnapshotBytesMin + (2 * services.Ports.DataBytes.GetValueOrDefault(name)));
        var received = services.Ports.ReceivedBytes.GetValueOrDefault(name);
        await scope.Snapshots.HoldForHostAsync(scope.Peers, bytes, HasProgressed, async () =>
        {
            await frames.WriteAsync(HostFrame.Replying(), limit.Token);
            limit.Reset(HostLimits.TransferMax(bytes));
            await frames.AwaitEndAsync(limit.Token).ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        });

        bool HasProgressed()
        {
            (var earlier, received) = (received, services.Ports.ReceivedBytes.GetValueOrDefault(name));
            return Math.Abs(received - earlier) >= HostLimits.PutCostMin;
        }
    }
}
