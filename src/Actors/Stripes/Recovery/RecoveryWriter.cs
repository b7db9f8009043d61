using Akka.Actor;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Makes recovery points: writes a pin, takes a cut, stripes its blocks and segments, gives the header to a
/// quorum of holders, and only then releases older pins. After a crash at any step, the newest header on the holders
/// can still be restored. Calls must not overlap.</summary>
sealed class RecoveryWriter(ActorSystem system, StorageScope scope, IActorRef steward)
{
    const int SegmentBytes = 8 << 20, RetirementsMax = 256;

    /// <summary>The most stripes of one segment that a header links to directly.</summary>
    const int HeaderStripesMax = 2;

    /// <summary>The most pieces of earlier points in a header. Every check of the header probes them.</summary>
    const int InheritedPiecesMax = 128;

    /// <summary>Writing metadata takes at most a twentieth of the time.</summary>
    const int PauseFactor = 19;

    static readonly TimeSpan StewardTimeout = TimeSpan.FromMinutes(10);

    readonly ShardClient _shards = new(scope.Shards, scope.Ports.Genesis.Placement);
    readonly AccountReader _account = new(system, scope);
    readonly RecoveryCipher _cipher = RecoveryState.CipherOf(scope.Ports);
    readonly AccountFingerprint _fingerprint = new();

    public StorageTuning Tuning { get; } = scope.Ports.Storage ?? StorageTuning.Of(scope.Ports.Genesis.Profile);

    /// <summary>Makes a recovery point if the account has changed.</summary>
    /// <returns>The pause until the next update.</returns>
    public async Task<TimeSpan> UpdateAsync(bool isChanged)
    {
        if (await scope.QueryAsync(static catalog => catalog.Code is null || catalog.Holders.Count == 0))
            return Tuning.RoundInterval;
        var state = await RecoveryState.ReadAsync(scope);
        if (isChanged || state.IsUnreadable || state.Current is not { } current
            || current.Fingerprint != FingerprintOf(await _account.ViewAsync(), await _account.ReadTableAsync()))
            return await MakeAsync(state, force: false);
        await ReleasePinsAsync();
        return Tuning.RecoveryInterval;
    }

    public async Task<TimeSpan> MakeAsync(bool force) => await MakeAsync(await RecoveryState.ReadAsync(scope), force);

    async Task<TimeSpan> MakeAsync(RecoveryState state, bool force)
    {
        if (state.Obstacle(force) is { } obstacle)
            throw obstacle;
        // A new member's replica starts only when the leader reaches it.
        if (!force && state.Survey.Newest?.Point.Rows > 0 && await _account.ReadTableAsync() is null)
            throw new StorageUnavailableException("this member has not received the service table yet");
        // With little left to stripe after the cut, its blocks reach the holders before they can be collected.
        await StripeBlocksAsync();
        await scope.SyncAsync();
        var pin = new StoragePin(new Bytes32(scope.Ports.RandomBytes(Bytes32.Length)),
            await scope.QueryAsync(catalog => RecoveryPins.NextNumber(catalog.Pins, state.Survey.Newest)));
        var (header, cost) = await ExportPinnedAsync(state, pin, force);
        var stored = await new HeaderKeeper(scope).PutAsync(header, header.Holders);
        if (RecoveryState.Shortfall(stored, header.Code, header.Holders) is { } shortfall)
            throw shortfall;
        await WriteAsync([StorageAtoms.CompletePin(pin.Id, header.Point.Time)]);
        await ReleasePinsAsync();
        return TimeSpan.FromTicks(Math.Max(PauseFactor * cost.Ticks, Tuning.RecoveryInterval.Ticks));
    }

    async Task<(RecoveryHeader Header, TimeSpan Cost)> ExportPinnedAsync(
        RecoveryState state, StoragePin pin, bool force)
    {
        try
        {
            await WriteAsync([StorageAtoms.AddPin(pin)]);
            return await ExportAsync(state, pin, force);
        }
        catch (StorageUnavailableException)
        {
            // No header refers to it. If this fails too, the next recovery point releases it.
            await _shards.WriteAsync([StorageAtoms.Remove(pin.Id)]);
            throw;
        }
    }

    async Task<(RecoveryHeader Header, TimeSpan Cost)> ExportAsync(RecoveryState state, StoragePin pin, bool force)
    {
        var (time, keyEpoch) = (Clock.Now(system), scope.Ports.Keys.Current.Epoch);
        var (table, cut, parts) = await _account.CutAsync();
        // The rows name the newest version of each app, which would not run without its files.
        if (await StripeBlocksAsync() > 0 && parts.UnstripedAppBlocks().ToList() is [_, ..] code)
            await AskStewardAsync<DataStriped>(new StripeNarrowly(code), StewardTimeout);
        var started = Clock.Steady(system);
        var (marks, stripes) = (await _account.ViewAsync(), await _account.ViewAsync());
        await _account.RequireUnprunedAsync(table);
        RecoveryExport? export = null;
        var chain = force ? null : await TryStoreChangesAsync(Export, state, pin);
        if (chain is null)
        {
            await foreach (var segment in Export())
                chain = await AppendAsync(chain, segment);
            chain = await FitHeaderAsync(chain!);
        }
        var point = new RecoveryPointView(
            pin.Number, time, chain.Bytes, export!.Objects, export.Statements, export.Rows, export.Omitted);
        var header = _account.HeaderOf(point, cut, table) with
        {
            KeyEpoch = keyEpoch,
            Fingerprint = FingerprintOf(cut, table),
            Code = await scope.QueryAsync(static catalog => catalog.Code!.Value),
            Holders = await scope.QueryAsync(static catalog => catalog.Holders),
            Last = chain.Last,
        };
        // The header may hold a new root key, which the earlier cluster key must not reveal.
        return keyEpoch == scope.Ports.Keys.Current.Epoch ? (header, Clock.Steady(system) - started)
            : throw new StorageUnavailableException("the key was rotated meanwhile; try again");

        IAsyncEnumerable<RecoverySegment> Export()
        {
            export = new RecoveryExport(cut, parts, marks, stripes, table?.Rows ?? Rows.Empty);
            return SegmentsAsync(export, pin.Number, force);
        }
    }

    /// <summary>Appends only the changes to the segments of the newest recovery point.</summary>
    /// <returns>Null if this one must be full.</returns>
    async Task<SegmentChain?> TryStoreChangesAsync(
        Func<IAsyncEnumerable<RecoverySegment>> export, RecoveryState state, StoragePin pin)
    {
        if (state.Current is not { } previous || previous.KeyEpoch != scope.Ports.Keys.Current.Epoch
            || previous.Last.Stripes.Sum(static stripe => stripe.Roots.Count) > InheritedPiecesMax
            || RecoveryPins.ToExtend(state.Pins, previous.Point.Number, pin.Number) is not { } extended
            || await new PreviousPoint(system, scope, state, previous).TryExtendAsync(SegmentBytes) is not { } changes)
            return null;
        // Nothing is stored before the decision, so changes that fill a segment take a second pass.
        var isLarge = false;
        await foreach (var segment in export())
            isLarge |= changes.Add(segment) is not null;
        if (!changes.IsWorthwhile)
            return null;
        var chain = new SegmentChain(previous.Last.WithoutBase(), previous.Point.Bytes);
        if (isLarge)
        {
            changes.Restart();
            await foreach (var segment in export())
                chain = changes.Add(segment) is { } full ? await AppendAsync(chain, full) : chain;
        }
        foreach (var segment in changes.End())
            chain = await AppendAsync(chain, segment);
        chain = await FitHeaderAsync(chain);
        // The old pin must have kept the reused segments until the new one does.
        await WriteAsync([StorageAtoms.SetPinBase(pin.Id, extended.Oldest)]);
        await scope.SyncAsync();
        var last = chain.Last with { Stripes = [.. chain.Last.Stripes, .. previous.Last.Stripes] };
        return await scope.QueryAsync(catalog => catalog.Pins.Contains(extended)) ? chain with { Last = last } : null;
    }

    async Task<SegmentChain> FitHeaderAsync(SegmentChain chain)
        => chain.Last.Stripes.Count > HeaderStripesMax ? await AppendAsync(chain, new RecoverySegment()) : chain;

    async IAsyncEnumerable<RecoverySegment> SegmentsAsync(RecoveryExport export, ulong number, bool force)
    {
        foreach (var segment in export.Begin(SegmentBytes))
            yield return segment;
        var carried = export.OmittedNames.Count == 0 ? null : await FindCarriedAsync(export, number, force);
        if (carried is ({ } previous, { Count: > 0 } objects))
        {
            await foreach (var old in previous.SegmentsAsync())
            {
                foreach (var segment in export.Carry(objects.AtomsIn(old), SegmentBytes))
                    yield return segment;
            }
        }
        foreach (var segment in export.End(SegmentBytes, carried?.Objects))
            yield return segment;
        foreach (var ops in carried?.Objects.Retirements.Chunk(RetirementsMax) ?? [])
            await WriteAsync(ops);
    }

    async Task<SegmentChain> AppendAsync(SegmentChain? chain, RecoverySegment segment)
    {
        segment.Previous = chain?.Last;
        var box = _cipher.Encrypt(segment);
        ReadOnlyMemory<byte>[] blocks = [.. box.Chunk(Tuning.PieceBytes)];
        var striped = await AskStewardAsync<DataStriped>(new StripeData(blocks), StewardTimeout);
        var link = new SegmentLink([.. blocks.Select(static block => Hashes.Sha256(block.Span))], striped.Stripes);
        return new SegmentChain(link, (chain?.Bytes ?? 0) + box.Length);
    }

    async Task<(PreviousPoint Point, CarriedObjects Objects)?> FindCarriedAsync(
        RecoveryExport export, ulong number, bool force)
    {
        try
        {
            if (await PreviousPoint.FindAsync(system, scope) is not { } previous)
                return null;
            var catalog = await scope.QueryAsync(CatalogSummary.Of);
            var objects = export.NewCarried(catalog.LowestPin ?? previous.Number, number);
            await foreach (var segment in previous.SegmentsAsync())
                objects.FindFiles(segment);
            return (previous, objects);
        }
        catch (StorageUnavailableException) when (force)
        {
            return null;
        }
    }

    async Task ReleasePinsAsync()
    {
        var pins = await scope.QueryAsync(static catalog => catalog.Pins);
        await WriteAsync([.. RecoveryPins.Obsolete(pins).Select(static pin => StorageAtoms.Remove(pin.Id))]);
    }

    // The request is repeated because a steward that restarts forgets it.
    async Task<long> StripeBlocksAsync()
    {
        var timeouts = new ExponentialBackoff(StewardTimeout, TimeSpan.MaxValue);
        for (var timeout = timeouts.First; ; timeout = timeouts.After(timeout))
        {
            try
            {
                return (await AskStewardAsync<BlocksStriped>(new StripeBlocksNow(), timeout)).BytesLeft;
            }
            catch (AskTimeoutException) when (timeout < MakeRecoveryPoint.Timeout)
            {
                // A large backlog takes longer.
            }
        }
    }

    UInt128 FingerprintOf(AccountAtoms atoms, TableView? table)
        => _fingerprint.Of(atoms, table?.Rows ?? Rows.Empty, scope.Ports.RootAccessKey().Span);

    async Task WriteAsync(OpBody[] ops)
    {
        if (ops.Length > 0 && await _shards.WriteAsync(ops) is { } failed)
            throw new StorageUnavailableException(failed.Message);
    }

    async Task<T> AskStewardAsync<T>(object request, TimeSpan timeout)
    {
        var answer = await steward.Ask<object>(request, timeout);
        return answer is StorageRefused refused ? throw new StorageUnavailableException(refused.Message) : (T)answer;
    }

    sealed record SegmentChain(SegmentLink Last, long Bytes);
}
