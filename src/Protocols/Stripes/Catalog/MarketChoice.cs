using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The market on which an account rents holders.</summary>
/// <param name="Json">A valid <see cref="MarketFile"/>.</param>
/// <param name="Budget">The most for rent and reads in one term, in units; zero while the account leaves.</param>
sealed record MarketChoice(string Json, UInt128 Budget)
{
    const byte Version = 1;

    /// <summary>The newest that a steward has stored. It has its own register, and may be of an earlier market.
    /// </summary>
    public TrustedCheckpoint? Checkpoint { get; init; }

    public MarketFile Parse() => MarketFile.Parse(Json);

    /// <param name="reported">The steward's figures, which may be from before this choice.</param>
    public PurchaseView ToView(Bytes32 account, PurchaseView? reported = null)
    {
        var file = Parse();
        if (reported?.Filter == file.Filter)
            return reported with { BudgetUnits = Budget };
        return new PurchaseView(file.Genesis.Filter, CoinAddress.Format(ChainHashes.AddressOf(account)), Budget,
            (long)file.Terms.TermFrames * file.Genesis.Profile.SlotMilliseconds / 1000);
    }

    public void Write(CanonicalWriter writer)
    {
        writer.U8(Version);
        writer.Text(Json);
        writer.U128(Budget);
    }

    public static MarketChoice Read(ref CanonicalReader reader)
    {
        if (reader.U8() != Version)
            reader.Fail();
        return new MarketChoice(reader.Text(MarketFile.BytesMax), reader.U128());
    }
}
