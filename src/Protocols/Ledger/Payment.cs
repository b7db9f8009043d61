using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Ledger;

/// <summary>A request body with its fee and the coin that pays the fee.</summary>
sealed record PricedRequest(IRequestBody Body, Bytes32 FeeCoin = default, UInt128 Fee = default)
{
    /// <summary>Builds the unsigned request.</summary>
    public Request ToRequest(Bytes32 filter, ulong nonce, ulong expires, Bytes32 publicKey) => new(
        filter, (byte)Body.Kind, nonce, Body.ToArray(), Fee == 0 ? Bytes32.Zero : FeeCoin, Fee, expires, publicKey,
        ReadOnlyMemory<byte>.Empty);
}

/// <summary>Coin selection for payments and fees.</summary>
static class Payment
{
    /// <summary>The next merge, split or transfer of a payment, which ends by transferring a coin of the exact amount.
    /// Each step pays its fee from one of its inputs.</summary>
    /// <param name="coins">The payer's current coins.</param>
    /// <param name="units">More than zero.</param>
    /// <param name="to">Consensus address.</param>
    /// <returns>Null when the coins are not enough.</returns>
    public static PricedRequest? Next(IReadOnlyCollection<Coin> coins, UInt128 units, Bytes32 to, Fees fees = default)
    {
        var all = coins.Aggregate(UInt128.Zero, static (sum, coin) => checked(sum + coin.Amount));
        var needed = units + fees.Of(new Transfer(default, to));
        if (all < units || all < needed)
            return null;
        if (coins.Where(coin => coin.Amount >= needed).MinBy(static coin => coin.Amount) is not { } enough)
            return Gathering(coins, needed, fees);
        var (spare, fee) = (enough.Amount - needed, fees.Of(new Split(default, [0, 0])));
        // Change that is worth no more than the fee for a split (dust) is added to the fee.
        return spare <= fee
            ? new(new Transfer(enough.Id, to), enough.Id, enough.Amount - units)
            : new(new Split(enough.Id, [needed, spare - fee]), enough.Id, fee);
    }

    /// <summary>Selects the coin that pays a request's fee. If only the coin being split can pay, the fee is deducted
    /// from its largest part.</summary>
    /// <returns>Null when there is none.</returns>
    public static PricedRequest? Priced(IRequestBody body, IReadOnlyCollection<Coin> coins, Fees fees)
    {
        var fee = fees.Of(body);
        if (fee == 0)
            return new(body);
        var taken = (body as Split)?.Coin ?? (body as Transfer)?.Coin;
        if (coins.Where(coin => coin.Amount > fee).MinBy(coin => (coin.Id == taken, coin.Amount)) is not { } payer)
            return null;
        if (body is not Split split || payer.Id != taken)
            return new(body, payer.Id, fee);
        UInt128[] parts = [.. split.Amounts];
        var largest = Array.IndexOf(parts, parts.Max());
        if (parts[largest] <= fee)
            return null;
        parts[largest] -= fee;
        return new(split with { Amounts = parts }, payer.Id, fee);
    }

    /// <summary>Merges the largest coins. This takes several steps if they exceed one request, or the fee that the
    /// largest can pay.</summary>
    static PricedRequest? Gathering(IReadOnlyCollection<Coin> coins, UInt128 needed, Fees fees)
    {
        Coin[] largest = [.. coins.OrderByDescending(static coin => coin.Amount).Take(Coin.AtOnceMax)];
        var sum = largest[0].Amount;
        PricedRequest? step = null;
        for (var count = 2; count <= largest.Length; count++)
        {
            var merge = new Merge([.. largest.Take(count).Select(static coin => coin.Id)]);
            var fee = fees.Of(merge);
            sum += largest[count - 1].Amount;
            if (fee >= largest[0].Amount || sum - fee <= largest[0].Amount)
                return step;
            step = new(merge, largest[0].Id, fee);
            if (sum - fee >= needed)
                return step;
        }
        return coins.Count > largest.Length ? step : null;
    }
}
