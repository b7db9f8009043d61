using System.Text.Json;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Logs;

/// <summary>To the store's actor. Answer: whether the lines in memory were stored.</summary>
sealed record FlushLogs : IDeadLetterSuppression;

/// <summary>To the exporter. Answer: whether the collector works.</summary>
sealed record ExportLogs : IDeadLetterSuppression;

/// <summary>To the store's actor. Answer: whether the store has taken them.</summary>
[Secret]
sealed record StoreCopies(LogAppend[] Appends) : IDeadLetterSuppression;

/// <summary>A node's stored logs, with both ends of the protocol by which members copy and read them. Messages are
/// sealed with the cluster key. Nothing here needs a majority. Thread-safe.</summary>
[Secret]
sealed class LogArchive(ActorSystem system, ServicesSettings node)
{
    /// <summary>A week, with room for a clock that was set back.</summary>
    const int SamplesMax = 16_384;

    static readonly TimeSpan LastExportMax = TimeSpan.FromSeconds(2);

    public LogStore Store { get; } = new(system.Events().Journal!, node.Ports.Logs!);

    public OwnLogs Own { get; } = new(node.Ports, () => HasRequestsIn(system));

    /// <summary>Whether all members know the series of requests. Any other would refuse each message with one.
    /// </summary>
    public bool HasRequests => HasRequestsIn(system);

    public AppMembers Members { get; } = new(node);

    /// <summary>The only actor that changes the store.</summary>
    public IActorRef Writer { get; set; } = ActorRefs.Nobody;

    /// <summary>Null without a collector.</summary>
    public IActorRef? Exporter { get; set; }

    /// <summary>Whether the store has been opened once.</summary>
    public bool IsLoaded { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why the journal has failed; null if it works.</summary>
    public string? Problem { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why lines wait for the collector; null if none do.</summary>
    public string? ExportProblem { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public long Now => Clock.Now(system).UnixMilliseconds;

    public async Task<bool> FlushAsync() => await Writer.TryAsk(new FlushLogs(), Deadlines.Replica) is true;

    public void FlushOnShutdown() => CoordinatedShutdown.Get(system).AddTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind, "flush-logs", async () =>
        {
            var exported = ExportProblem is null ? Exporter?.TryAsk(new ExportLogs(), LastExportMax) : null;
            await Task.WhenAll(FlushAsync(), exported ?? Task.CompletedTask);
            return Akka.Done.Instance;
        });

    /// <returns>Null if the member does not answer.</returns>
    public async Task<ArchiveResponse?> AskAsync(AppMember member, ArchiveRequest request)
    {
        if (member.Key == Members.Self)
            return await HandleAsync(member.Key, request);
        var timeout = request is ArchiveRequest.Find ? Deadlines.Replica : Deadlines.Write;
        return member.Peer?.Id is { } peer
            && await PeerProtocols.Logs.AskAsync(node.Net, peer, Seal(request), timeout) is { } box
            && node.Account.Unwrap(box.Span, peer) is { } plain
                ? JsonSerializer.Deserialize(plain, LogPeerJson.Default.ArchiveResponse) : null;
    }

    /// <returns>The message for the request's sender.</returns>
    public async Task<object> ServeAsync(RequestReceived received)
    {
        if (received.From.Ed25519Key() is not { } key
            || node.Account.Unwrap(received.Payload.Span, received.From) is not { } plain
            || !(await Members.FetchAsync()).Any(member => member.Key == key && member.IsCurrent))
            return new RefuseRequest("not a valid request of a member");
        var request = JsonSerializer.Deserialize(plain, LogPeerJson.Default.ArchiveRequest)!;
        return await HandleAsync(key, request) is { } response
            ? new SendResponse(Seal(response)) : new RefuseRequest("the logs are not available now");
    }

    /// <summary>A page of what this node has of a series, with its own lines in memory.</summary>
    public async Task<AppLogSlice> ReadAsync(ArchiveRequest.ReadLines read)
    {
        var (stream, now) = (Store.Streams.GetValueOrDefault(read.Series), Now);
        var stored = await LogSearch.ReadAsync(stream, read.Query, read.Position ?? 0, now);
        if (stored.HasMore || read.Series.Author != Members.Self)
            return stored;
        var recent = Own.After(read.Series, stored.Next);
        return AppLogSlice.Union([stored, recent with { HasGap = recent.HasGap && read.Position is not null }])
            .Select(read.Query, now);
    }

    static bool HasRequestsIn(ActorSystem system) => LevelStatus.Of(system).Level >= ChainLevel.Defaults;

    async Task<ArchiveResponse?> HandleAsync(Bytes32 from, ArchiveRequest request)
    {
        if (!IsLoaded || (!Own.HasApps && node.Ports.Apps?.Directory.Count > 0))
            await FlushAsync();
        return !IsLoaded ? null : request switch
        {
            ArchiveRequest.Copy copy => await CopyAsync(from, copy.Appends),
            ArchiveRequest.Find find => RangesOf(id => (id.App, id.Kind) == (find.App, find.Kind)),
            ArchiveRequest.ReadLines read => new(Lines: await ReadAsync(read)),
            ArchiveRequest.ReadSamples read => new(Samples: await ReadAsync(read)),
            ArchiveRequest.ReadSummaries read => new(Summaries: await ReadAsync(read)),
            _ => null,
        };
    }

    async Task<ArchiveResponse?> CopyAsync(Bytes32 author, LogAppend[] appends)
        => appends.All(one => one.Series.Author == author && one.Batches.All(batch => batch.Series == one.Series))
            && await Writer.TryAsk(new StoreCopies(appends), Deadlines.Write) is true
                ? RangesOf(id => id.Author == author) : null;

    ArchiveResponse RangesOf(Func<SeriesId, bool> isWanted)
        => new([.. Store.Streams.Values.Where(one => isWanted(one.Series)).Select(static one => one.Range)]);

    async Task<AppSample[]> ReadAsync(ArchiveRequest.ReadSamples read)
    {
        var stored = await PayloadsAsync(read.Series, read.Since).Select(AppSample.Decode).ToListAsync();
        var recent = read.Series.Author == Members.Self ? Own.SampleOf(read.Series.App) : null;
        return [.. stored.Append(recent).OfType<AppSample>()];
    }

    async Task<byte[][]> ReadAsync(ArchiveRequest.ReadSummaries read)
    {
        var sums = new Dictionary<long, RequestSummary>();
        await foreach (var payload in PayloadsAsync(read.Series, read.Periods.Since))
            Add(LogBatch.SummaryIn(payload));
        Add(read.Series.Author == Members.Self ? Own.SummaryOf(read.Series.App) : null);
        return [.. sums.Values.Select(LogBatch.PayloadOf)];

        void Add(RequestSummary? summary)
        {
            if (summary is null || summary.Minute < read.Periods.First)
                return;
            var start = read.Periods.StartOf(summary.Minute);
            sums[start] = sums.TryGetValue(start, out var sum) ? RequestSummary.Sum(start, [sum, summary])
                : summary with { Minute = start };
        }
    }

    IAsyncEnumerable<byte[]> PayloadsAsync(SeriesId series, long since) => Store.Streams.GetValueOrDefault(series)?
        .FromAsync(one => one.Time >= since).Take(SamplesMax).Select(static one => one.Payload)
        ?? AsyncEnumerable.Empty<byte[]>();

    byte[] Seal<T>(T message) => node.Account.Wrap(
        LogPeerJson.Default.Encode(message), node.Ports.Identity.PeerId, node.Ports.RandomBytes.Invoke);
}
