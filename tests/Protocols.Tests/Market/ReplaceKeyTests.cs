using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Market;

public sealed class ReplaceKeyTests
{
    static readonly OwnerKey Owner = new([1]), Thief = new([2]), Heir = new([3]);

    readonly TestMarket _market = new(level: ChainLevel.Safety);
    readonly TestParty _account, _second = new(201), _third = new(202);

    public ReplaceKeyTests() => _account = _market.Party();

    [Fact]
    public void Coins_escrow_and_deals_obey_only_the_newest_key()
    {
        var (holder, coin) = (_market.Holder(), _market.GiveCoin(_account, 1_000));
        _market.Store(_account, (holder, 2));
        _market.Apply(_account, TestMarket.Limit(_account, holder, 3) with { Epoch = uint.MaxValue });
        _market.Apply(_second, Replace(Owner, 1, _second));
        _market.Apply(_third, Replace(Owner, 3, _third));

        IRequestBody[] requests =
        [
            new Transfer(coin, holder.Address), new WithdrawEscrow(500, 0), TestMarket.Offer(_account),
            new EndDeal(_account.Key, holder.Key, 0, _market.DealOf(_account, holder).OpenedAt),
        ];
        foreach (var request in requests)
        {
            Assert.Equal(RequestResult.NotAuthorized, _market.Send(_account, request));
            Assert.Equal(RequestResult.NotAuthorized, _market.Send(_second, request));
            _market.Apply(_third, request);
        }
        Assert.Equal((UInt128)500, _market.EscrowOf(_account).Withdrawn);
        Assert.Equal(_account.Key, _market.State.EscrowOf(Owner.PublicKey).Certificate!.Account);
        Assert.True(Canonical.TryRead<MarketState>(Canonical.ToArray(_market.State), out var read));
        Assert.Equal(_market.EscrowOf(_account), read.EscrowOf(_account.Key));
    }

    [Fact]
    public void A_holder_is_not_paid_for_a_list_that_a_replaced_key_signed()
    {
        var holder = _market.Holder();
        _market.Store(_account, (holder, 2));
        _market.Apply(_second, Replace(Owner, 1, _second));
        var commit = _market.Commit(_account, holder, 3);
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(holder, commit));
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(holder, SignedBy(_third)));
        _market.Apply(holder, SignedBy(_second));

        CommitManifest SignedBy(TestParty key)
            => new(commit.Manifest, Ed25519.Sign(key.Seed, commit.Manifest.Digest().ToArray())) { Signer = key.Key };
    }

    [Fact]
    public void Only_the_first_owner_and_its_successor_replace_the_key()
    {
        var first = Replace(Owner, 2, _second);
        _market.Apply(_second, first);
        var known = first.Certificate;
        ReplaceKey[] refused =
        [
            Replace(Thief, 3, _third), Replace(Owner, 2, _third), Replace(Owner, 1, _third),
            new(KeyCertificate.Issue(Thief, _account.Key, known.Owners, 3, _third.Key), 0),
            new(KeyCertificate.Issue(Thief, _account.Key, known.OwnersWith(Thief, Thief.PublicKey), 3, _third.Key), 0),
        ];
        Assert.All(refused, request => Assert.Equal(RequestResult.NotAuthorized, _market.Send(_third, request)));

        _market.Apply(_third, new ReplaceKey(
            KeyCertificate.Issue(Heir, _account.Key, known.OwnersWith(Owner, Heir.PublicKey), 3, _third.Key), 0));
        var fourth = new TestParty(203);
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(fourth, Replace(Owner, 4, fourth)));
    }

    [Fact]
    public void It_needs_the_level_an_escrow_and_the_signature_of_the_new_key()
    {
        var request = Replace(Owner, 1, _second);
        Assert.False(MarketRules.IsWellFormed(_market.Sign(_second, request), ChainLevel.Market));
        Assert.Equal(RequestResult.NotAuthorized, _market.Send(_account, request));
        _market.Apply(_account, new WithdrawEscrow(TestMarket.Wealth, 0));
        Assert.Equal(RequestResult.EscrowTooLow, _market.Send(_second, request));
    }

    ReplaceKey Replace(OwnerKey owner, uint epoch, TestParty signer)
    {
        var signature = Ed25519.Sign(_account.Seed, Appointment.Digest(_account.Key, owner.PublicKey).ToArray());
        return new(KeyCertificate.Issue(owner, _account.Key, [new(owner.PublicKey, signature)], epoch, signer.Key), 0);
    }
}
