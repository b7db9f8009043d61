using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>Runs the same fair launch twice, on the chain's rules. A coalition mines in both runs, and in one of them
/// also deals with itself, at random prices and sizes.</summary>
public sealed class SelfDealingTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(1_000)]
    public void Deals_and_vouchers_within_a_coalition_gain_nothing_and_change_nobody_else(int holders)
    {
        var applied = new HashSet<RequestKind>();
        for (var seed = 0; seed < (holders == 1 ? Tier.Count(fast: 4, all: 8, soak: 200) : Tier.Count(1, 1, 8)); seed++)
        {
            var (honest, dealing) = Compare(ChainLevel.Defaults, holders, seed);
            Assert.InRange(dealing.Coalition, UInt128.Zero, honest.Coalition);
            Assert.Equal(honest.Others, dealing.Others);
            applied.UnionWith(dealing.Applied);
        }
        Assert.Superset(new HashSet<RequestKind> { RequestKind.ProveDeal, RequestKind.Redeem }, applied);
    }

    [Fact]
    public void Below_level_9_a_coalition_gains_and_the_others_lose()
    {
        var (honest, dealing) = Compare(ChainLevel.Integrity, holders: 1, seed: 0);
        Assert.True(dealing.Coalition > honest.Coalition);
        Assert.True(dealing.Others.Miner < honest.Others.Miner);
    }

    static (Launch Honest, Launch Dealing) Compare(int level, int holders, int seed)
        => (new Launch(level, holders, seed).Run(deals: false), new Launch(level, holders, seed).Run(deals: true));

    sealed class Launch(int level, int holders, int seed)
    {
        const int Frames = 5 * TestMarket.Period, ActsEvery = 4;
        const ulong Wealth = 1UL << 52, Size = MarketTerms.DealBytesMax;

        readonly TestMarket _market = new(chargesFees: seed % 2 == 1, level: level, isFairLaunch: true);
        readonly Random _random = new(seed);
        readonly TestParty _miner = new(60);

        /// <summary>Each but the first is the holder of the one before it.</summary>
        readonly TestParty[] _keys = [.. Enumerable.Range(1_000, holders + 1).Select(static one => new TestParty(one))];

        public HashSet<RequestKind> Applied { get; } = [];

        public UInt128 Coalition => UnitsOf(_keys);

        /// <summary>The coalition can delay the challenges of a customer's deal, so its two parties count as one.
        /// </summary>
        public (UInt128 Founder, UInt128 Miner, UInt128 Customer) Others { get; private set; }

        public Launch Run(bool deals)
        {
            var (account, holder) = (_market.Party(), _market.Holder());
            _market.Store(account, (holder, 4));
            _market.Send([.. _keys.Select(key
                => _market.Sign(key, new FundEscrow(_market.GiveCoin(key, Wealth), key.Address)))]);
            var kinds = new Dictionary<Bytes32, RequestKind>();
            for (var frame = 0; frame < Frames; frame++)
            {
                var miner = frame % 3 == 0 ? _keys[frame % _keys.Length] : _miner;
                var own = deals ? OwnRequests(frame) : [];
                own.ForEach(request => kinds[request.RequestHash()] = (RequestKind)request.Kind);
                _market.Step([.. own, _market.Sign(miner, _market.Win(miner)), .. Usual(frame, account, holder)]);
                Applied.UnionWith(from one in _market.Head.Executed
                                  where one.Result == RequestResult.Applied && kinds.ContainsKey(one.Hash)
                                  select kinds[one.Hash]);
            }
            _market.Run(ActsEvery);
            Others = (_market.Head.Earned()[new TestParty(1).Address], UnitsOf(_miner), UnitsOf(account, holder));
            return this;
        }

        IEnumerable<Request> Usual(int frame, TestParty account, TestParty holder)
        {
            if (frame % 16 == 15)
                yield return _market.Sign(_miner, new WithdrawEscrow(1_000_000, _market.EscrowOf(_miner).Withdrawn));
            if (frame % ActsEvery == 0 && ProofOf(_market.DealOf(account, holder)) is { } proof)
                yield return _market.Sign(holder, proof);
        }

        List<Request> OwnRequests(int frame)
        {
            var requests = Enumerable.Range(0, holders).Where(index => (index + frame) % ActsEvery == 0)
                .Select(Next).OfType<Request>().ToLookup(static one => one.Kind == (byte)RequestKind.ProveDeal);
            return [.. requests[false], .. requests[true].Take(MarketTerms.ProofsPerFrameMax - 1)];
        }

        /// <summary>A holder claims either a few real pieces, or tebibytes that it cannot prove.</summary>
        Request? Next(int index)
        {
            var (account, holder, invents) = (_keys[index], _keys[index + 1], (index + (seed / 2)) % 3 == 1);
            if (_market.State.OfferOf(holder.Key) is not { } offer)
                return _market.Sign(holder, TestMarket.Offer(holder, Size) with { Price = Price() });
            if (_market.State.DealOf(account.Key, holder.Key) is not { } deal)
            {
                var limit = invents ? Size : 8 * TestMarket.PieceBytes;
                return _market.Sign(account, new SetDeal(account.Key, holder.Key, 0, offer.Price, limit)
                { ReadPrice = Price(), Allowance = 1UL << 30 });
            }
            if (deal.Content.Bytes == 0)
                return _market.Sign(holder, _market.Commit(account, holder, 8, invents ? (long)Size : null));
            if (!invents && ProofOf(deal) is { } proof)
                return _market.Sign(holder, proof);
            return _random.Next(64) switch
            {
                0 => _market.Sign(account, new EndDeal(account.Key, holder.Key, 0, deal.OpenedAt)),
                < 8 => _market.Sign(holder, new Redeem(_market.VoucherOf(
                    account, holder, (ulong)_random.Next(1 << 29), (ulong)_random.Next(1 << 29)))),
                _ => null,
            };
        }

        ProveDeal? ProofOf(ChainDeal deal)
            => deal.OpenChallenge?.Frame <= _market.Head.State.Final ? _market.Answer(deal) : null;

        ulong Price() => _random.Next(4) == 0 ? 0 : 1UL << _random.Next(49);

        UInt128 UnitsOf(params TestParty[] parties) => parties.Aggregate(UInt128.Zero, (sum, party) => sum
            + _market.EscrowOf(party).Balance + _market.EscrowOf(party).Bond + _market.Head.State.Coins
                .Where(coin => coin.Owner == party.Address).Aggregate(UInt128.Zero, static (a, b) => a + b.Amount));
    }
}
