using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Filters a market's offers for a job, and draws among the rest by bond.</summary>
sealed class WorkerChoice(
    IReadOnlyList<StorageOffer> offers, OfferAddresses addresses, CommandSpec command, Bytes32 engine)
{
    /// <summary>An offer's cores are only a claim, and each is paid an advance.</summary>
    public const int CoresMax = 8;

    readonly MarketSpec _market = command.Market!;

    /// <summary>Why the job cannot start; null if it can.</summary>
    public string? Problem
    {
        get
        {
            if (Suitable.Count < _market.Copies)
            {
                return $"the job needs {_market.Copies} of the market's holders to offer cores with this version's "
                    + $"engine at a usual price, but {Suitable.Count} do; see `quil market offers`";
            }
            var least = Suitable.Select(LeastBudget).Order().ElementAt(_market.Copies - 1);
            return least <= _market.Budget ? null
                : $"the workers' advances need a budget of {Amounts.Quil(least)}; raise --budget, or lower --fuel";
        }
    }

    List<StorageOffer> Suitable => field ??= FindSuitable();

    /// <summary>The present workers with their current offers, then the holders that the account has already drawn and
    /// rents, then newly drawn ones. Each new one is in subnets of its own.</summary>
    public List<JobWorker> Candidates(JobWork work, IReadOnlySet<Bytes32> rented, int vacancies, Entropy random)
    {
        var usable = Suitable.FindAll(offer => LeastBudget(offer) <= _market.Budget
            && !work.Liars.Contains(JobWorker.IdOf($"{offer.Holder}")));
        var present = usable.FindAll(offer => work.Find($"{offer.Holder}") is not null);
        var others = usable.Except(present).ToLookup(offer => rented.Contains(offer.Holder));
        var known = OfferDraw.Draw([.. others[true]], new HashSet<Bytes32>(), vacancies, random);
        var drawn = OfferDraw.Draw([.. others[false]], new HashSet<Bytes32>(), vacancies - known.Length, random);
        List<JobWorker> candidates = [];
        foreach (var offer in present.Concat(known).Concat(drawn))
        {
            var taken = addresses.SubnetsOf(
                RecordsOf(work.Workers.Concat(candidates).Where(worker => worker.PublicKey != offer.Holder)));
            if (addresses.RecordOf(offer, taken) is { Addresses: [_, ..] reachable })
                candidates.Add(new($"{offer.Holder}", reachable, CoresOf(offer), offer.Compute.FuelPrice));
        }
        return candidates;
    }

    static IEnumerable<HolderRecord> RecordsOf(IEnumerable<JobWorker> workers)
        => workers.Select(static worker => HolderRecord.Rented(worker.PublicKey, worker.Addresses));

    /// <summary>A worker also gets pieces, so its prices for those count too.</summary>
    List<StorageOffer> FindSuitable()
    {
        var able = offers.Where(offer => offer is { IsLeaving: false, Compute.Cores: > 0 }
            && offer.Compute.EngineId == engine
            && addresses.RecordOf(offer, new HashSet<string>()).Addresses.Count > 0).ToList();
        var storageMax = Math.Max(OfferDraw.PriceMax(offers), OfferDraw.PriceOfEnough(able, _market.Copies));
        var usual = able.FindAll(offer => offer.ComparedPrice <= storageMax);
        var fuelMax = Math.Max(
            OfferDraw.PriceMax(able, FuelOf), OfferDraw.PriceOfEnough(usual, _market.Copies, FuelOf));
        return usual.FindAll(offer => FuelOf(offer) <= fuelMax);

        static ulong FuelOf(StorageOffer offer) => offer.Compute.FuelPrice;
    }

    /// <summary>Twice the advances for one core of each copy.</summary>
    ulong LeastBudget(StorageOffer offer)
        => 4 * (ulong)_market.Copies * WorkCost.Highest(command.Limits.Fuel, offer.Compute.FuelPrice);

    /// <summary>As many as get their advances from half of the budget.</summary>
    int CoresOf(StorageOffer offer) => (int)Math.Clamp(
        (2 * _market.Budget / LeastBudget(offer)) - 1, 1, (ulong)Math.Min((int)offer.Compute.Cores, CoresMax));
}
