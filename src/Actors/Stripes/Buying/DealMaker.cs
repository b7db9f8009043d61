using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>A steward's <see cref="DealRound"/>: it keeps the deals of the account's own holders on its own chain, and
/// those of rented holders on its market.</summary>
sealed class DealMaker(
    ActorSystem system, StorageScope scope, IStewardPorts ports, MarketAccess access, VoucherPayer payer,
    ILoggingAdapter log)
{
    /// <summary>Deals of own holders change rarely, so they are read less often.</summary>
    const int PollsPerOwnRound = 3;

    readonly PendingRequests _pending = new();
    (JoinedMarket Market, Purchaser Purchaser)? _joined;
    MarketClient? _own;
    Instant _ownDue;

    public async Task<StorageSupply> RunAsync(StorageDemand demand)
    {
        if (LevelStatus.Of(system).Chain >= ChainLevel.Market && demand.Catalog.Fence is null && ports.Steady >= _ownDue
            && (_own is not null || demand.Holders.Any(static one => !one.Record.IsRented)))
            await UpdateOwnAsync(demand);
        if (demand.Catalog.Market is not { } choice)
            return StorageSupply.None;
        var market = access.Open(choice);
        if (_joined is not { } joined || !ReferenceEquals(joined.Market, market))
            _joined = joined = (market, new Purchaser(ports, market, payer, scope.Ports.RandomBytes.Invoke, log));
        // In the catalog, the checkpoint reaches the next steward and the recovery points.
        if (demand.Catalog.Fence is null && market.Client.Trust.Checkpoint is { } checkpoint
            && checkpoint.Outdates(choice.Checkpoint, market.File.Genesis.Profile))
            await ports.WriteAsync([StorageAtoms.SetCheckpoint(checkpoint)]);
        return await joined.Purchaser.RunAsync(demand);
    }

    async Task UpdateOwnAsync(StorageDemand demand)
    {
        var (member, account) = (scope.Ports.Identity, scope.Account);
        _ownDue = ports.Steady + (PollsPerOwnRound * ports.Tuning.PollInterval);
        _own ??= MarketClient.Via(system, scope.Net, scope.Ports.Genesis, () => [member.PeerId],
            MarketChecker.Trusting(scope.Ports.Signatures));
        if (await _own.AccountAsync(account) is not { IsOk: true, Value: { } position })
            return;
        _pending.Update(position);
        var keys = scope.Keys();
        if (keys.ReplacementAt(position.Escrow, ports.AccountEpoch) is { } replace && !_pending.Contains(replace)
            && await _own.SubmitAsync(replace, position.Head, keys.Current.PublicKey, keys.Current.Sign) is null)
            _pending.Add(replace, position.Head);
        foreach (var request in OwnDeals.Plan(account, ports.AccountEpoch, demand, position))
        {
            if (!_pending.Contains(request) && await _own.SubmitAsync(
                request, position.Head, member.PublicKey, unsigned => unsigned.Signed(member.Seed)) is null)
                _pending.Add(request, position.Head);
        }
    }
}
