using System.Security.Cryptography;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Selects the blocks of new stripes: unstriped ones, those of stripes to rewrite, and recovery points.
/// </summary>
sealed class BlockStriper(IStewardPorts ports, StripeSurvey survey, TransferBudget budget)
{
    /// <summary>A read can fail from load alone, so it is repeated before waiting uploads give up.</summary>
    static readonly TimeSpan UrgentRetry = StripingBackpressure.BlockedMax / 6;

    readonly StripeWriter _writer = new(ports, survey.Roster);
    HashSet<BlobRef> _skipped = [];
    Instant _skippedAt;
    (BlobRef Block, Instant Since)? _oldest;

    /// <summary>What the holders lacked for the last batch of unstriped blocks.</summary>
    public Shortfall? Shortage { get; private set; }

    /// <inheritdoc cref="StewardOrders.Flush"/>
    public bool IsUrgent { get; set; }

    public Shortfall? WaitsFor
        => Shortage ?? (_skipped.Count > 0 ? new("blocks that the members cannot read; see `quil fs check`") : null);

    /// <summary>Stripes one batch of the oldest unstriped blocks.</summary>
    /// <param name="until">Take only blocks written up to this time, without waiting for a full stripe.</param>
    /// <returns>Whether it made progress.</returns>
    public async Task<bool> StripeAsync(ErasureCode code, Instant? until = null)
    {
        if (ports.Steady >= _skippedAt + ports.Tuning.StripeAfter
            || (IsUrgent && until is null && ports.Steady >= _skippedAt + UrgentRetry))
            _skipped = [];
        var (packer, skipped) = (new StripePacker(code, ports.Tuning), _skipped);
        var batch = await ports.QueryAsync(catalog => packer.TakeBatch(catalog.Unstriped()
            .TakeWhile(block => until is null || block.Written <= until).Select(static block => block.Blob)
            .Where(block => !skipped.Contains(block))));
        // The wait is measured here, because the writer's clock may have been wrong.
        _oldest = batch is not [var first, ..] ? null : _oldest?.Block == first ? _oldest : (first, ports.Steady);
        var isDue = IsUrgent || until is not null || ports.Steady - _oldest?.Since >= ports.Tuning.StripeAfter;
        var written = await _writer.WriteAsync(
            code, packer.Pack(batch, withRemainder: isDue), PiecePurpose.NewData, ports.ReadBlockAsync);
        Shortage = written.WaitsFor;
        var unread = await ports.QueryAsync(catalog => written.Unread.Where(one => catalog.IsLive(one.Hash)).ToList());
        if (unread.Count > 0)
            (_skipped, _skippedAt) = ([.. skipped, .. unread], ports.Steady);
        return written.Stripes.Count + written.Unread.Count > 0;
    }

    /// <summary>Copies the needed blocks of one batch of sparse, short or outdated stripes into higher ones.</summary>
    /// <returns>Whether there was work.</returns>
    public async Task<bool> RewriteAsync(ErasureCode code)
    {
        var (queue, ids) = survey.Backlog.NextRewrites(StripeSurvey.PageStripes, ports.Steady);
        if (ids.Length == 0 || !budget.HasBytes)
            return false;
        var (packer, sources) = (new StripePacker(code, ports.Tuning), await survey.ReadAsync(ids));
        var batch = packer.TakeBatch(sources.SelectMany(static use => use.Needed).Distinct());
        var written = await _writer.WriteAsync(
            code, packer.Pack(batch, withRemainder: true), PiecePurpose.Relocation, ports.ReadBlockAsync);
        budget.Spend(written.Stripes.Sum(stripe => (long)stripe.PieceLength * (code.K + code.N)));
        if (written.Stripes.Count > 0)
            return true;
        var failed = written.Unread.Count > 0 ? written.Unread : batch;
        foreach (var use in sources.Where(use => use.Needed.Intersect(failed).Any()))
            queue.Defer(use.Stripe.Id, written.WaitsFor ?? new("blocks that cannot be read; see `quil storage check`"));
        return true;
    }

    /// <summary>Stripes blocks that no atom names. With too few holders it narrows the code and keeps its parity.
    /// </summary>
    public async Task<IReadOnlyList<Stripe>> StripeDataAsync(ErasureCode code, IEnumerable<ReadOnlyMemory<byte>> blocks)
    {
        var data = blocks
            .Select(bytes => (Blob: new BlobRef(new(SHA256.HashData(bytes.Span)), (uint)bytes.Length), bytes))
            .DistinctBy(static block => block.Blob).ToDictionary();
        var written = await WriteNarrowingAsync(
            code, data.Keys, PiecePurpose.RecoveryPoint, block => Task.FromResult(data[block]));
        return written.WaitsFor is null
            ? written.Stripes : throw new StorageUnavailableException($"a recovery point needs {written.WaitsFor}");
    }

    /// <summary>Stripes live blocks in the same way, as far as there is room. They are rewritten later.</summary>
    public async Task<IReadOnlyList<Stripe>> StripeNarrowlyAsync(ErasureCode code, IEnumerable<BlobRef> blocks)
        => (await WriteNarrowingAsync(code, blocks, PiecePurpose.NewData, ports.ReadBlockAsync)).Stripes;

    async Task<(List<Stripe> Stripes, Shortfall? WaitsFor)> WriteNarrowingAsync(
        ErasureCode code, IEnumerable<BlobRef> blocks, PiecePurpose purpose,
        Func<BlobRef, Task<ReadOnlyMemory<byte>>> read)
    {
        var (left, stripes) = (blocks.ToList(), new List<Stripe>());
        while (left.Count > 0)
        {
            var packer = new StripePacker(code, ports.Tuning);
            var written = await _writer.WriteAsync(
                code, packer.Pack(packer.TakeBatch(left), withRemainder: true), purpose, read);
            stripes.AddRange(written.Stripes);
            var done = written.Stripes.SelectMany(static stripe => stripe.Blocks).Concat(written.Unread).ToHashSet();
            if (left.RemoveAll(done.Contains) == 0 && !(code = new ErasureCode(code.K - 1, code.N - 1)).IsValid)
                return (stripes, written.WaitsFor ?? new("more holders"));
        }
        return (stripes, null);
    }
}
