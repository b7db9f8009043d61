using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;

namespace QuilActors.Protocols.Tests.Stripes;

public sealed class WalletKeyTests
{
    static readonly byte[] First = TestChain.Fill(1).ToArray(), Words = TestChain.Fill(2).ToArray();

    readonly TestMarket _market = new(level: ChainLevel.Highest);

    [Fact]
    public void Words_give_the_keys_that_a_holder_and_an_account_have()
    {
        Assert.Equal(new TestParty(1).Key, WalletKey.Own(First).Owner);
        Assert.Equal(new AccountKey(First).PublicKey, WalletKey.OfAccount(First).Signer);
    }

    [Fact]
    public void An_owner_s_words_take_the_money_over_once_and_restore_the_same_key_afterwards()
    {
        var (account, owner, payer) = (WalletKey.OfAccount(First), new OwnerKey(Words), _market.Party());
        _market.Apply(payer, new FundEscrow(_market.GiveCoin(payer, 50), ChainHashes.AddressOf(account.Owner)));
        var members = new TestParty(9);
        _market.Apply(members, new ReplaceKey(KeyCertificate.Issue(
            owner, account.Owner, [new AccountKey(First).Appoint(owner.PublicKey)], 1, members.Key), 0));

        var wallet = WalletKey.OfOwner(Words, Escrow().Certificate!);
        Assert.Equal((false, false), (account.SignsFor(Escrow()), wallet.SignsFor(Escrow())));
        Assert.Null(account.TakeOver(Escrow()));
        Send(wallet, wallet.TakeOver(Escrow())!);

        var again = WalletKey.OfOwner(Words, Escrow().Certificate!);
        Assert.Equal((true, null), (again.SignsFor(Escrow()), again.TakeOver(Escrow())));
        Send(again, new WithdrawEscrow(50, 0));
        Assert.Equal(50, (int)Escrow().Withdrawn);

        Escrow Escrow() => _market.State.EscrowOf(account.Owner);
    }

    void Send(WalletKey key, IRequestBody body) => Assert.Equal([RequestResult.Applied], _market.Send([key.Sign(
        new PricedRequest(body).ToRequest(_market.Chain.Genesis.Filter, 0, _market.Head.Number + 50, default))]));
}
