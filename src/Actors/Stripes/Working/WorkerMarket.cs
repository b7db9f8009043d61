using Akka.Actor;
using QuilActors.Actors.Market;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Workers are rented holders: the steward adopts the deals that are opened here, pays and ends them.
/// </summary>
/// <param name="storage">/user/storage.</param>
sealed class WorkerMarket(ActorSystem system, IActorRef storage, StorageScope scope) : IWorkerMarket
{
    public async Task<OfferAddresses> AddressRuleAsync() => OfferAddresses.Of((await JoinedAsync()).File);

    public async Task<List<JobWorker>> DrawAsync(CommandSpec command, Bytes32 engine, JobWork work, int vacancies)
    {
        var market = await JoinedAsync();
        var offers = Require(await market.Client.OffersAsync()).Offers;
        var rented = Require(await market.Client.AccountAsync(market.Account)).Deals
            .Where(static deal => deal.End == DealEnd.None).Select(static deal => deal.Holder).ToHashSet();
        return new WorkerChoice(offers, OfferAddresses.Of(market.File), command, engine)
            .Candidates(work, rented, vacancies, scope.Ports.RandomBytes.Invoke);
    }

    public async Task<WorkAttempt?> RentAsync(JobWorker worker)
    {
        var market = await JoinedAsync();
        var (position, terms) = (Require(await market.Client.AccountAsync(market.Account)), market.File.Terms);
        if (position.Deals.FirstOrDefault(deal => deal.Holder == worker.PublicKey) is { } known)
            return known.End == DealEnd.None ? null : Failed("its deal has ended");
        // Its prices may have risen since it was drawn.
        var offers = Require(await market.Client.OffersAsync()).Offers;
        if (offers.FirstOrDefault(one => one.Holder == worker.PublicKey) is not { IsLeaving: false } offer
            || offer.ComparedPrice > Math.Max(OfferDraw.PriceMax(offers),
                OfferDraw.PriceOfEnough(offers.Where(static one => one.Compute.Cores > 0), MarketSpec.CopiesMax)))
            return Failed("it has withdrawn its offer");
        var leastRent = position.Deals.Where(static deal => deal.End == DealEnd.None).Select(static deal => deal.Price)
            .Append(offer.Price)
            .Aggregate(UInt128.Zero, (sum, one) => sum + terms.RentPerTerm(terms.DealBytesMin, one));
        if (leastRent > market.BudgetUnits)
            return Failed("the budget for rent covers no further deal; raise it with `quil account join --budget`");
        if (new LockableEscrow(position, terms, market.BudgetUnits)
            .ForJobs < terms.Deposit(position.Head.Totals.BondPerTiB))
            return new WorkAttempt.NoMoney();
        var epoch = scope.Ports.Genesis.AccountEpoch;
        var request = new SetDeal(market.Account, offer.Holder, epoch, offer.Price, terms.DealBytesMin);
        return Failed(await market.SubmitAsync(request with { ReadPrice = offer.ReadPrice }, position));

        static WorkAttempt? Failed(string? reason) => reason is null ? null : new WorkAttempt.Failed(reason);
    }

    public async Task<WorkPayment> PayAsync(PayForWork payment)
        => await storage.TryAsk(payment, Deadlines.Files) as WorkPayment ?? WorkPayment.Unavailable;

    public async Task<bool> DismissAsync(JobWorker worker)
        => await storage.TryAsk(new DrainHolder(worker.Key), StorageCommand.Timeout)
            is not (null or StorageRefused { Kind: not StorageRefusal.NotFound });

    public Task<WorkAttempt> RunAsync(JobWorker worker, WorkOrder order, CancellationToken cancel)
        => new WorkExchange(system, scope, worker, order, cancel).RunAsync();

    static T Require<T>(MarketResult<T> result) where T : class => result.IsOk ? result.Value
        : throw new Refusal(Refusal.Unavailable, $"the market cannot be read: {result.Failure}");

    async Task<JoinedMarket> JoinedAsync()
    {
        var answer = await storage.TryAsk(new GetJoinedMarket(), StorageCommand.Timeout);
        return answer as JoinedMarket ?? throw new Refusal(
            Refusal.Unavailable, (answer as StorageRefused)?.Message ?? "the storage did not answer in time");
    }
}
