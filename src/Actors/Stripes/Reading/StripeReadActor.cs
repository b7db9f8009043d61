using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>/user/storage/reader: reads striped blocks for the blob manager, which limits their number. What it reads
/// is not stored again.</summary>
sealed class StripeReadActor : ReceiveActor
{
    const int LocatedPerQuery = 256, AttemptsMax = 3, ReportedMax = 4_096;

    readonly IActorRef _shards, _catalog;
    readonly StripeReader _reader;
    readonly EventStream _events = Context.System.EventStream;

    /// <summary>The stripes whose loss has been published.</summary>
    readonly ConcurrentDictionary<Bytes32, bool> _lost = [];

    public StripeReadActor(IActorRef shards, IActorRef catalog, StripeReader reader, Func<StorageStatusView> status)
    {
        (_shards, _catalog, _reader) = (shards, catalog, reader);
        Receive<ReadStriped>(message => Answer(() => ReadAsync(message)));
        Receive<ProbeStriped>(message => Answer(() => ProbeAsync(message.Hashes, status())));
        Receive<LocateStriped>(message => Answer(() => LocateAsync(message.Hashes)));
    }

    public static Props Props(StorageScope scope) => NodeProps.Of(() => new StripeReadActor(
        scope.Shards, scope.Catalog, new StripeReader(Context.System, scope.Holders, scope.Ports.ClusterKey),
        () => scope.Ports.Feed.Storage));

    protected override void PreStart() => _shards.Tell(new SetStripeReader(Self));

    void Answer(Func<Task<object>> answer)
        => Background.Pipe(answer, Sender, failure: error => new ShardFailed(ShardFault.Busy, error.Message));

    /// <summary>A failure counts only if the stripes are unchanged afterwards. They may have been repaired or
    /// rewritten during the read, or may be in a shard that lags behind the block's.</summary>
    async Task<object> ReadAsync(ReadStriped message)
    {
        var read = message.Read;
        var found = await LookUpAsync(read.Hash);
        if (!found.IsMarked && !message.IsLastResort)
            return new NotStriped();
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var areAllLost = true;
            foreach (var stripe in found.Stripes)
            {
                var (block, isLost)
                    = await _reader.TryReadAsync(stripe, found.Holders, read.Hash, read.Into, read.SkipsHash);
                if (block is { } data)
                    return new BlobBytes(read.Hash, data);
                areAllLost &= isLost;
            }
            if (await _shards.Ask<object>(new SyncShards(), Deadlines.Shards) is ShardFailed failed)
                return failed;
            (var tried, found) = (found, await LookUpAsync(read.Hash));
            if (found.HasSourcesOf(tried))
                return Failure(read.Hash, found, areAllLost);
        }
        return new ShardFailed(ShardFault.Busy, $"block {read.Hash.ToShortString()} is being moved; try again");
    }

    /// <summary>While holders may return, clients are told to try again.</summary>
    object Failure(Bytes32 hash, Location found, bool isLost)
    {
        var block = $"block {hash.ToShortString()}";
        if (found.Stripes is not [var stripe, ..])
        {
            return !found.IsMarked ? new NotStriped()
                : InDoubt($"{block} is striped, but no known stripe lists it; see `quil storage check`");
        }
        var need = $"{block} needs {stripe.K} of its {stripe.Roots.Count} pieces";
        if (!isLost)
            return InDoubt($"{need}, and too few holders supplied one; see `quil storage status`");
        // The search that this starts reads the block again.
        if (_lost.Count < ReportedMax && _lost.TryAdd(stripe.Id, true))
            _events.Publish(new BlocksLost());
        return new ShardFailed(
            ShardFault.Integrity, $"{need}, and its holders have lost too many; see `quil storage check`");

        static ShardFailed InDoubt(string reason) => new(ShardFault.Busy, reason) { IsInDoubt = true };
    }

    Task<Location> LookUpAsync(Bytes32 hash) => CatalogQuery.AskAsync(_catalog,
        (catalog, _) => new Location(catalog.IsStriped(hash), ConfirmedStripes(catalog, hash), catalog.Holders));

    // The steward's report may be outdated, so only a real read refuses a download.
    async Task<object> ProbeAsync(IReadOnlyList<Bytes32> hashes, StorageStatusView status)
    {
        var up = status.Holders.Where(static one => one.State is not (HolderCondition.Silent or HolderCondition.Lost))
            .Select(static one => one.Key).ToHashSet();
        foreach (var page in hashes.Chunk(LocatedPerQuery))
        {
            var doubtful = await CatalogQuery.AskAsync(_catalog, (catalog, _) => Array.FindIndex(page, hash
                => catalog.IsStriped(hash) && !catalog.StripesOf(hash).Any(one => one.CanSupply(hash, up.Contains))));
            if (doubtful < 0)
                continue;
            var read = await _shards.Ask<object>(new ReadBlob(page[doubtful]), Deadlines.Shards);
            return read is ShardFailed ? read : Akka.Done.Instance;
        }
        return Akka.Done.Instance;
    }

    async Task<object> LocateAsync(IReadOnlyList<Bytes32> hashes)
    {
        var found = new List<KeyValuePair<Bytes32, BlockStripeView>>();
        foreach (var page in hashes.Distinct().Chunk(LocatedPerQuery))
        {
            found.AddRange(await CatalogQuery.AskAsync(_catalog, (catalog, _) => page.SelectMany(
                hash => ConfirmedStripes(catalog, hash).Take(1),
                (hash, stripe) => KeyValuePair.Create(hash, ViewOf(stripe, catalog.Holders))).ToList()));
        }
        return new StripesLocated(found.ToDictionary());
    }

    static BlockStripeView ViewOf(Stripe stripe, IReadOnlyList<HolderRecord> known) => new(stripe.Id, $"{stripe.Code}",
        [.. stripe.Holders!.Select(key => known.FirstOrDefault(one => one.Key == key)?.Name ?? key.ToShortString())]);

    static Stripe[] ConfirmedStripes(StripeCatalog catalog, Bytes32 hash)
        => [.. catalog.StripesOf(hash).Where(static stripe => stripe.Holders is not null)];

    sealed record Location(bool IsMarked, Stripe[] Stripes, IReadOnlyList<HolderRecord> Holders)
    {
        public bool HasSourcesOf(Location other)
            => (Stripes is [] || ReferenceEquals(Holders, other.Holders)) && Stripes.Length == other.Stripes.Length
                && Stripes.All(stripe
                    => other.Stripes.Any(one => one.Id == stripe.Id && one.Holders!.SequenceEqual(stripe.Holders!)));
    }
}
