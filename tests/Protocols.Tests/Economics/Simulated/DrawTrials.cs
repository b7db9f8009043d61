using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>Accounts draw holders from a market in which one operator has divided its bond among many keys.</summary>
sealed class DrawTrials
{
    /// <summary>The holders of an account with the code 10/30.</summary>
    public const int Deals = 40;

    const double TotalBond = 1e15;

    readonly Random _random = new(1);
    readonly StorageOffer[] _offers;
    readonly HashSet<Bytes32> _operator;

    /// <param name="honest">The relative bonds of the other holders.</param>
    /// <param name="share">The operator's share of all bonds.</param>
    public DrawTrials(double[] honest, double share = 0.1, int keys = 1_000)
    {
        var scale = (1 - share) / honest.Sum();
        _offers = [.. Enumerable.Repeat(share / keys, keys).Concat(honest.Select(bond => bond * scale)).Select(
            part => new StorageOffer(new Bytes32(Bytes(Bytes32.Length)), [], 1, 1, (UInt128)(part * TotalBond)))];
        _operator = [.. _offers.Take(keys).Select(static offer => offer.Holder)];
    }

    public static double[] Even(int holders) => [.. Enumerable.Repeat(1.0, holders)];

    public static double[] Zipf(int holders) => [.. Enumerable.Range(1, holders).Select(static rank => 1.0 / rank)];

    /// <summary>The operator's share of the deals of new accounts.</summary>
    public double Share(int accounts) => Enumerable.Range(0, accounts).Average(_ => ShareOf(Draw([], Deals)));

    /// <summary>Its mean share at an account that replaces a random holder again and again.</summary>
    public double ShareUnderChurn(int replacements)
    {
        var holders = Draw([], Deals);
        return Enumerable.Range(0, replacements).Average(_ =>
        {
            holders.RemoveAt(_random.Next(holders.Count));
            holders.AddRange(Draw([.. holders], 1));
            return ShareOf(holders);
        });
    }

    /// <summary>Its share after this many replacements, if only the other holders ever leave.</summary>
    public double ShareByStaying(int replacements, int accounts) => Enumerable.Range(0, accounts).Average(_ =>
    {
        var holders = Draw([], Deals);
        for (var i = 0; i < replacements; i++)
        {
            holders.Remove(holders.First(key => !_operator.Contains(key)));
            holders.AddRange(Draw([.. holders], 1));
        }
        return ShareOf(holders);
    });

    /// <summary>The share of accounts at which the operator has more than n - k of the n + n / 3 holders. At all
    /// others it cannot destroy a stripe, wherever the pieces are placed.</summary>
    public double Exposed(int k, int n, int accounts) => Enumerable.Range(0, accounts)
        .Average(_ => Draw([], n + (n / 3)).Count(_operator.Contains) > n - k ? 1.0 : 0.0);

    double ShareOf(List<Bytes32> holders) => (double)holders.Count(_operator.Contains) / holders.Count;

    List<Bytes32> Draw(HashSet<Bytes32> present, int count)
        => [.. OfferDraw.Draw(_offers, present, count, Bytes).Select(static offer => offer.Holder)];

    byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }
}
