namespace QuilActors.Protocols.Tests.Economics;

/// <summary>Small runs of the trials behind docs/concepts/economics.md.</summary>
public sealed class EconomicsTests
{
    static readonly IncomeTrials Trials = new(new GeneratedPieces(200));

    [Fact]
    public void Discarding_loses_a_greater_share_of_the_income_than_it_saves_of_the_disk()
    {
        var incomes = Trials.Compare(
            deals: 32, periods: 3, Trials.Discarding(10), Trials.Discarding(50), Trials.Discarding(100));
        Assert.InRange(incomes[0], 0.5, 0.8);
        Assert.InRange(incomes[1], 0, 0.15);
        Assert.Equal(0.0, incomes[2]);
    }

    [Fact]
    public void Replayed_proofs_and_many_keys_add_nothing()
    {
        var incomes = Trials.Compare(deals: 4, periods: 4, Trials.Replaying(), Trials.Duplicating, Trials.Splitting(4));
        Assert.Equal(0.25, incomes[0], tolerance: 0.01);
        Assert.Equal(1.0, incomes[1], tolerance: 1e-6);
        Assert.Equal(1.0, incomes[2], tolerance: 1e-6);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1)]
    public void Dealing_with_oneself_earns_the_emission_of_the_bonded_bytes_and_no_rent(int sold)
    {
        var (share, rent) = Trials.DealWithOneself(sold);
        Assert.Equal(10.0 / (10 + (9 * sold)), share, tolerance: 0.005);
        Assert.Equal(0.0, rent);
    }

    [Theory]
    [InlineData(50)]
    [InlineData(1_000)]
    public void A_tenth_of_the_bonds_in_1000_keys_gets_a_tenth_of_the_deals(int honest)
    {
        var trials = new DrawTrials(DrawTrials.Even(honest));
        Assert.InRange(trials.Share(accounts: 200), 0.09, 0.11);
        Assert.InRange(trials.ShareUnderChurn(replacements: 1_500), 0.07, 0.13);
        Assert.Equal(0.0, trials.Exposed(10, 30, accounts: 200));
    }
}
