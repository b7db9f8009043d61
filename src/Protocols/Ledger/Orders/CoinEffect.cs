using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger.Orders;

/// <summary>What a request does to coins, as its signer can tell beforehand. The ids of the new coins derive from the
/// request's hash, so no other request can make them.</summary>
/// <param name="Inputs">All of them are spent if it is applied.</param>
/// <param name="Outputs">They are made only if it is applied.</param>
/// <param name="FeeChange">What is left of the coin that pays the fee. It is also made if the request fails.</param>
sealed record CoinEffect(IReadOnlyList<Coin> Inputs, IReadOnlyList<Coin> Outputs, Coin? FeeChange = null)
{
    public static CoinEffect None { get; } = new([], []);

    /// <summary>The ids of the coins that a request's body spends.</summary>
    public static IReadOnlyList<Bytes32> SpentBy(IRequestBody body) => body switch
    {
        Transfer transfer => [transfer.Coin],
        Split split => [split.Coin],
        Merge merge => merge.Coins,
        Pay pay => pay.Inputs,
        _ => [],
    };

    public static CoinEffect Of(PricedRequest request, Bytes32 hash, Funds funds)
    {
        var (spent, owner) = (SpentBy(request.Body).ToHashSet(), funds.Owner);
        Coin[] inputs = [.. funds.Coins.Where(
            coin => spent.Contains(coin.Id) || (request.Fee > 0 && coin.Id == request.FeeCoin))];
        var payer = Array.Find(inputs, coin => request.Fee > 0 && coin.Id == request.FeeCoin);
        var whole = Funds.Sum(inputs.Where(coin => spent.Contains(coin.Id)));
        if (payer is not null && spent.Contains(payer.Id))
            whole -= UInt128.Min(whole, request.Fee);
        IEnumerable<PayOutput> outputs = request.Body switch
        {
            Transfer transfer => [new(transfer.To, whole)],
            Split split => split.Amounts.Select(amount => new PayOutput(owner, amount)),
            Merge => [new(owner, whole)],
            Pay pay => pay.Outputs,
            _ => [],
        };
        return new(inputs, [.. outputs.Select((one, i) => Coin.Of(hash, (uint)i, one.Amount, one.Owner, 0))],
            payer?.Amount > request.Fee ? Coin.Of(hash, Coin.ChangeSeq, payer!.Amount - request.Fee, owner, 0) : null);
    }

    public static CoinEffect Read(ref CanonicalReader reader)
        => new(ReadCoins(ref reader), ReadCoins(ref reader), reader.Flag() ? Coin.Read(ref reader) : null);

    public void Write(CanonicalWriter writer)
    {
        Canonical.WriteList(writer, Inputs);
        Canonical.WriteList(writer, Outputs);
        writer.Flag(FeeChange is not null);
        FeeChange?.Write(writer);
    }

    static IReadOnlyList<Coin> ReadCoins(ref CanonicalReader reader)
        => Canonical.ReadList<Coin>(ref reader, int.MaxValue, Bytes32.Length);
}
