using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>How an operator uses its bond.</summary>
/// <param name="Answer">What it sends for a challenge.</param>
/// <param name="Keys">Among how many holders it divides the bond.</param>
sealed record HolderStrategy(string Name, Func<ChainDeal, ProveDeal[]> Answer, int Keys = 1);

/// <summary>What operators with equal bonds earn on one <see cref="MarketChain"/> with short periods.</summary>
sealed class IncomeTrials(GeneratedPieces pieces)
{
    const int Period = 48;

    /// <summary>The minimum sizes are one deal, so that small keys pay no more bond.</summary>
    readonly MarketTerms _terms
        = new(Period, MarketTerms.Mainnet.TermFrames, pieces.Content.Bytes, pieces.Content.Bytes);

    public HolderStrategy Honest => new("honest", deal => [pieces.Answer(deal)]);

    /// <summary>Keeps its pieces, and sends each proof twice.</summary>
    public HolderStrategy Duplicating => new("duplicate", deal => [pieces.Answer(deal), pieces.Answer(deal)]);

    public HolderStrategy Splitting(int keys) => Honest with { Name = "many-keys", Keys = keys };

    public HolderStrategy Discarding(int percent)
        => new($"discard-{percent}", deal => [pieces.AnswerWithout(percent, deal)]);

    /// <summary>Deletes its pieces after the first proof, and then resends that with the old and the new seed.
    /// </summary>
    public HolderStrategy Replaying()
    {
        var first = new Dictionary<Bytes32, ProveDeal>();
        return new HolderStrategy("replay", deal =>
        {
            if (!first.TryGetValue(deal.Key, out var old))
                first[deal.Key] = old = pieces.Answer(deal);
            return [old, old with { Seed = deal.Challenge!.Seed }];
        });
    }

    /// <summary>The income of each strategy, as a multiple of an honest holder's with the same deals.</summary>
    public double[] Compare(int deals, int periods, params HolderStrategy[] strategies)
    {
        var population = new MarketPopulation(_terms, pieces.Content);
        var operators = strategies.Prepend(Honest).Select(strategy => (strategy.Answer, Keys: Enumerable
            .Range(0, strategy.Keys).Select(_ => population.AddHolder(deals / strategy.Keys)).ToArray())).ToArray();
        for (var i = 0; i < deals; i++)
        {
            var account = population.AddAccount();
            foreach (var (_, keys) in operators)
                population.AddDeal(account, keys[i % keys.Length], (ulong)(Period + i));
        }
        var chain = new MarketChain(population);
        chain.Run((ulong)((periods * Period) + deals - 1),
            deal => operators.First(one => one.Keys.Contains(deal.Holder)).Answer(deal));
        var incomes = Array.ConvertAll(operators, one => one.Keys.Sum(key => NetIncome(chain.State.EscrowOf(key))));
        return [.. incomes.Skip(1).Select(income => income / incomes[0])];
    }

    /// <summary>Ten holders have room for ten deals each. One fills its room from accounts of its own.</summary>
    /// <param name="sold">The deals that each of the others has.</param>
    /// <returns>Its share of the holders' emission, and the rent that it gains over what its accounts pay.</returns>
    public (double EmissionShare, double NetRent) DealWithOneself(int sold)
    {
        const int holders = 10, room = 10;
        var population = new MarketPopulation(_terms, pieces.Content);
        var keys = Enumerable.Range(0, holders).Select(_ => population.AddHolder(room)).ToArray();
        var own = Enumerable.Range(0, room).Select(_ => population.AddAccount()).ToArray();
        foreach (var account in own)
            population.AddDeal(account, keys[0], Period);
        foreach (var holder in keys.Skip(1).SelectMany(key => Enumerable.Repeat(key, sold)))
            population.AddDeal(population.AddAccount(), holder, Period);
        var chain = new MarketChain(population);
        chain.Run((3 * Period) - 1, Honest.Answer);
        var dealer = chain.State.EscrowOf(keys[0]);
        return ((double)dealer.EmissionEarned / chain.State.Escrows.Sum(static one => (double)one.EmissionEarned),
            (double)dealer.RentEarned + own.Sum(account => NetIncome(chain.State.EscrowOf(account))));
    }

    static double NetIncome(Escrow escrow)
        => (double)(escrow.RentEarned + escrow.EmissionEarned) - (double)escrow.RentPaid;
}
