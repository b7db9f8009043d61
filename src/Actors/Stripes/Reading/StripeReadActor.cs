using Akka.Actor;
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
    const int LocatedPerQuery = 256;

    readonly IActorRef _shards, _catalog;
    readonly StripeReader _reader;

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

    async Task<object> ReadAsync(ReadStriped message)
    {
        var read = message.Read;
        var first = await LookUpAsync(read.Hash);
        if (!first.IsMarked && !message.IsLastResort)
            return new NotStriped();
        if (await TryReadAsync(read, first.Stripes, first.Holders) is { } bytes)
            return bytes;
        // The stripe may have been repaired or rewritten, or may be in a shard that lags behind the block's.
        if (await _shards.Ask<object>(new SyncShards(), Deadlines.Shards) is ShardFailed failed)
            return failed;
        var second = await LookUpAsync(read.Hash);
        var untried = second.Stripes.Where(stripe => !ReferenceEquals(first.Holders, second.Holders)
            || !first.Stripes.Any(tried => tried.Id == stripe.Id && tried.Holders!.SequenceEqual(stripe.Holders!)));
        return await TryReadAsync(read, untried, second.Holders) ?? Failure(read.Hash, second);
    }

    async Task<BlobBytes?> TryReadAsync(ReadBlob read, IEnumerable<Stripe> stripes, IReadOnlyList<HolderRecord> holders)
    {
        foreach (var stripe in stripes)
        {
            if (await _reader.ReadAsync(stripe, holders, read.Hash, read.Into, read.SkipsHash) is { } data)
                return new BlobBytes(read.Hash, data);
        }
        return null;
    }

    static object Failure(Bytes32 hash, Location found) => found switch
    {
        { Stripes: [var stripe, ..] } => new ShardFailed(ShardFault.Busy,
            $"block {hash.ToShortString()} needs {stripe.K} of its {stripe.Roots.Count} pieces, and too few holders "
            + "supplied one; see `quil storage status`"),
        { IsMarked: true } => new ShardFailed(ShardFault.Busy,
            $"block {hash.ToShortString()} is striped, but no known stripe lists it; see `quil storage check`"),
        _ => new NotStriped(),
    };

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

    sealed record Location(bool IsMarked, Stripe[] Stripes, IReadOnlyList<HolderRecord> Holders);
}
