using QuilActors.Protocols.Market;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>A key that some words give, and what its owner has on a market.</summary>
sealed record FoundMoney(WalletKey Key, MarketPosition Position)
{
    public bool HasMoney => Position.Coins.Count > 0 || Position.Escrow.Balance + Position.Escrow.Bond > 0;
}

/// <summary>Whose some words are, as far as a market shows it.</summary>
enum WordsOwner
{
    Nobody,

    /// <summary>Or a holder that has been paid, but has never made an offer.</summary>
    Wallet,
    Holder,
    Account,
}

/// <summary>What some words own on a market. Words do not tell whether they are a wallet's, a holder's or an
/// account's, so each reading is looked up.</summary>
/// <param name="Own">Read as the words of a wallet or holder.</param>
/// <param name="Account">Read as those of an account or its owner.</param>
/// <param name="AreReplaced">They were an account's, until a rotation gave it other words.</param>
sealed record MoneyDiscovery(FoundMoney Own, FoundMoney Account, bool AreReplaced)
{
    public static RecoveryException Replaced => new(RecoveryFault.Conflict,
        "these words were an account's, but the market has newer ones for it",
        "use the owner's words from the last `quil account rotate`");

    public WordsOwner Owner
        => Own.Position.Offer is not null || Own.Position.Escrow.HasOwnerSigned() ? WordsOwner.Holder
            : Own.HasMoney ? WordsOwner.Wallet
            : Account.HasMoney || AreReplaced ? WordsOwner.Account : WordsOwner.Nobody;

    /// <param name="read">Gives the verified position of an account's key.</param>
    public static async Task<MoneyDiscovery> RunAsync(
        ReadOnlyMemory<byte> phrase, Func<Bytes32, Task<MarketPosition>> read)
    {
        var (own, first) = (WalletKey.Own(phrase.Span), WalletKey.OfAccount(phrase.Span));
        var owner = new OwnerKey(phrase.Span);
        var ownMoney = new FoundMoney(own, await read(own.Owner));
        var account = (await read(owner.PublicKey)).Escrow.Certificate?.Account ?? first.Owner;
        var position = await read(account);
        var known = position.Escrow.Certificate;
        var isOwner = known?.Owner == owner.PublicKey;
        return new MoneyDiscovery(ownMoney,
            new FoundMoney(isOwner ? WalletKey.OfOwner(phrase.Span, known!) : first, position),
            AreReplaced: known is not null && !isOwner);
    }
}
