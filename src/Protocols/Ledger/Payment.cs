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

/// <summary>Coin selection for fees.</summary>
static class Payment
{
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
}
