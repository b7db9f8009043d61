using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The result of an append; Reply is null if none came.</summary>
/// <param name="Sent">The last batch that it was given. What it holds beyond may be another branch.</param>
sealed record AppendAnswered(Bytes32 Peer, HgReply? Reply, ulong Sent);

/// <summary>The blob check for received batches has finished.</summary>
/// <param name="Refusal">Null if their blobs are here.</param>
sealed record AppendReady(IReadOnlyList<Batch> Batches, HgReply? Refusal, IActorRef ReplyTo);

/// <summary>The result of a pull; Reply is null if none came.</summary>
sealed record Pulled(Pull Pull, HgReply? Reply);

/// <summary>Pulled batches may be taken in, if their blobs are here now.</summary>
sealed record PullReady(Pull Pull, IReadOnlyList<Batch> Batches, bool HasBlobs);

/// <summary>The result of a snapshot transfer.</summary>
/// <param name="Pull">The pull that made it necessary.</param>
/// <param name="Past">The snapshot header, without ops; null if the transfer failed.</param>
/// <param name="Gathered">The atoms, whose blobs were fetched too; null if they do not match the entry.</param>
sealed record SnapshotCopied(Pull Pull, ShardSnapshot? Past, SnapshotReceiver? Gathered);

/// <summary>The result of copying a replica's newest state.</summary>
/// <param name="IsFork">It is on the winning branch of a forked log. Otherwise this replica only lags behind.</param>
sealed record BranchCopied(SnapshotCopied Copy, VersionVector Compacted, bool IsFork = false);

/// <summary>A shard's asynchronous calls to other replicas and to the blob manager. Each result is piped to the shard
/// actor.</summary>
sealed class ReplicationClient(
    ShardSettings settings, ShardReplica replica, HgClient client, IActorRef blobs, IActorRef shard)
{
    /// <summary>Attempts at each step of a snapshot after its first page, since a failure discards all pages.</summary>
    const int AttemptsMax = 4;

    /// <summary>The batches of one append or pull, unless the first is larger. Their changes wait in the replica's
    /// memory until its indexes have them, and so does each repetition of an append while it is busy.</summary>
    const int PageBytesMax = ReplicationLimits.PageBytesMax / 4;

    static readonly TimeSpan TransferDeadline = TimeSpan.FromMinutes(1);
    static readonly HgReply BlobsUnavailable = new HgRefused(HgRefusal.Unavailable, "blobs");

    /// <summary>Sends own batches; answer: <see cref="AppendAnswered"/>.</summary>
    /// <param name="awaited">The first batch for which a write waits.</param>
    public void Append(SendAppend send, ulong view, ulong awaited)
    {
        var page = replica.Batches(settings.Signer.PublicKey, send.From, PageBytesMax);
        var append = new AppendBatches(replica.Shard.Number, [.. page.Take(ReplicationLimits.BatchesPerPageMax)
            .Select(batch => batch.Bytes)]);
        var sent = Math.Max(send.From + (ulong)append.Batches.Count - 1, replica.Past[settings.Signer.PublicKey]);
        var request = new FencedAppend(view, append)
        {
            Blobs = settings.Outbox.Of(page.Take(append.Batches.Count)),
            IsCatchUp = FeedBacklog.IsCatchUp(send, sent, awaited),
        };
        Background.Pipe(() => client.AskAsync(send.Peer, request), shard,
            success: reply => new AppendAnswered(send.Peer, reply, sent));
    }

    /// <summary>Hands over the blobs that a replica lacks for them; answer: <see cref="BlobsPushed"/>.</summary>
    public void Push(MissingBlobs missing, Bytes32 peer)
        => Background.Pipe(() => blobs.Ask<object>(new PushBlobs(missing.Hashes, peer), TransferDeadline), shard,
            success: answer => answer as BlobsPushed ?? new BlobsPushed(peer, false),
            failure: _ => new BlobsPushed(peer, false));

    /// <summary>Looks for the blobs of another replica's batches; answer: <see cref="AppendReady"/>.</summary>
    /// <param name="attached">The blobs that came with them.</param>
    public void Find(IReadOnlyList<Batch> batches, IReadOnlyList<ReadOnlyMemory<byte>> attached, IActorRef replyTo)
        => Background.Pipe(() => FindAsync([.. BlobsOf(batches)], attached), shard,
            success: refusal => new AppendReady(batches, refusal, replyTo),
            failure: _ => new AppendReady(batches, BlobsUnavailable, replyTo));

    async Task<HgReply?> FindAsync(HashSet<Bytes32> hashes, IReadOnlyList<ReadOnlyMemory<byte>> attached)
    {
        SmallBlob[] named = [.. attached.Select(SmallBlob.Of).Where(blob => hashes.Remove(blob.Hash))];
        if (named.Length > 0 && !await TryStageAsync(named))
            return new HgRefused(HgRefusal.DiskFull, "");
        if (hashes.Count == 0)
            return null;
        return await blobs.Ask<object>(new FindMissing([.. hashes]), settings.RequestDeadline) switch
        {
            BlobsMissing { Hashes.Count: 0 } => null,
            BlobsMissing missing => new MissingBlobs([.. missing.Hashes.Take(BatchPage.BlobsMax)]),
            _ => BlobsUnavailable,
        };
    }

    /// <returns>False if the disk is full. The blobs then go into its reserve: the refusal makes their author stop
    /// staging, and its next attempt succeeds.</returns>
    async Task<bool> TryStageAsync(SmallBlob[] named)
    {
        using var write = settings.Writes.Begin(Array.ConvertAll(named, static blob => blob.Hash));
        try
        {
            await settings.Blobs.StageAsync(named);
            Array.ForEach(named, blob => settings.Fresh.Add(blob.Hash, blob.Data));
            return true;
        }
        catch (BlobStoreException e) when (e.Fault == BlobFault.DiskFull)
        {
            await settings.Blobs.StageAsync(named, usesReserve: true).AsTask().ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            return false;
        }
    }

    /// <summary>Pulls missing batches from a replica; answer: <see cref="Pulled"/>.</summary>
    public void Ask(Pull pull)
        => Background.Pipe(() => client.AskAsync(pull.Peer,
                new GetBatches(replica.Shard.Number, pull.Author, pull.From, PageBytesMax)), shard,
            success: reply => new Pulled(pull, reply));

    /// <summary>Fetches the snapshot at the chain's newest entry, with its blobs; answer:
    /// <see cref="SnapshotCopied"/>.</summary>
    /// <param name="entry">Null for the base of a shard without an entry, which cannot be verified.</param>
    public void CopySnapshot(Pull pull, EntryProposal? entry, SnapshotReceiver gatherer)
        => Background.Pipe(() => CopyAsync(pull, entry, gatherer), shard,
            failure: _ => new SnapshotCopied(pull, null, null));

    /// <summary>Gets a peer's newest state with its blobs; answer: <see cref="BranchCopied"/>.</summary>
    /// <param name="ifComparableTo">For a replica that has seen no fork: only if the peer has compacted nothing beyond
    /// these versions.</param>
    public void CopyBranch(
        Pull pull, Func<VersionVector, SnapshotReceiver> gatherer, VersionVector? ifComparableTo = null)
    {
        var failed = new BranchCopied(new SnapshotCopied(pull, null, null), VersionVector.Empty);
        Background.Pipe(RunAsync, shard, failure: _ => failed);

        async Task<BranchCopied> RunAsync()
            => await client.AskAsync(pull.Peer, new GetLogRange(replica.Shard.Number)) is LogRange range
                && ifComparableTo?.Covers(range.Compacted) != false
                ? new BranchCopied(await CopyAsync(pull, null, gatherer(range.Versions)), range.Compacted,
                    IsFork: ifComparableTo is null)
                : failed;
    }

    async Task<SnapshotCopied> CopyAsync(Pull pull, EntryProposal? entry, SnapshotReceiver gatherer)
    {
        var (peer, cut, count) = (pull.Peer, gatherer.Versions, 0);
        var failed = new SnapshotCopied(pull, null, null);
        var attempts = 1;
        while (await RepeatAsync(AskForPageAsync, static reply => reply is not null, attempts)
            is SnapshotPageReply reply
            && ShardSnapshot.TryRead(reply.Page, out var page) && page!.Versions.Equals(cut)
            && (page.Ops.Count > 0 || count == reply.Total))
        {
            count += page.Ops.Count;
            var named = page.Ops.Select(op => op.Body).OfType<AddAtom>()
                .Select(add => settings.Rules.BlobOf(add.Content)).OfType<BlobRef>().Select(blob => blob.Hash);
            foreach (var hashes in named.Distinct().Chunk(BatchPage.FetchedBlobsMax))
            {
                if (!await RepeatAsync(() => FetchAsync(hashes, peer), static hasAll => hasAll, attempts))
                    return failed;
            }
            var isLast = count >= reply.Total;
            var isSigned = await gatherer.RunAsync(() =>
            {
                gatherer.Add(page);
                return isLast
                    && (entry is null || EntryProposer.IsOf(entry, replica.Shard, gatherer.Atoms.Root(settings.Rules)));
            });
            if (isLast)
                return new SnapshotCopied(pull, page with { Ops = OpSequence.Of([]) }, isSigned ? gatherer : null);
            attempts = AttemptsMax;
        }
        return failed;

        Task<HgReply?> AskForPageAsync()
            => client.AskAsync(peer, new GetSnapshotPage(replica.Shard.Number, cut, (uint)count));
    }

    static async Task<T> RepeatAsync<T>(Func<Task<T>> step, Func<T, bool> isDone, int attempts)
    {
        var result = await step();
        while (!isDone(result) && --attempts > 0)
            result = await step();
        return result;
    }

    /// <summary>Gets the blobs of pulled batches; answer: <see cref="PullReady"/>.</summary>
    public void Fetch(Pull pull, IReadOnlyList<Batch> batches)
    {
        var hashes = BlobsOf(batches);
        if (hashes.Length == 0)
        {
            shard.Tell(new PullReady(pull, batches, true));
            return;
        }
        Background.Pipe(() => FetchAsync(hashes, pull.Peer), shard,
            success: hasBlobs => new PullReady(pull, batches, hasBlobs),
            failure: _ => new PullReady(pull, batches, false));
    }

    async Task<bool> FetchAsync(Bytes32[] hashes, Bytes32 peer)
    {
        while (true)
        {
            var answer = await blobs.Ask<object>(new FetchBlobs(hashes, peer), TransferDeadline);
            if (answer is not BlobsFetched { HasMore: true })
                return answer is BlobsFetched { All: true };
        }
    }

    static Bytes32[] BlobsOf(IReadOnlyList<Batch> batches)
        => [.. batches.SelectMany(batch => batch.Blobs).Select(blob => blob.Hash)];
}
