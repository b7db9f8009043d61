using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Market;

/// <summary>Asks a market about a payee.</summary>
static class PayeeLookup
{
    public static async Task<MarketResult<Payee>> PayeeAsync(this IMarketClient client, Bytes32 to)
    {
        var asAddress = await client.CoinsAsync(to, [to]);
        var asKey = await client.CoinsAsync(ChainHashes.AddressOf(to));
        return asAddress.IsOk && asKey.IsOk
            ? new Payee(to, asAddress.Value.IsSeen, asKey.Value.IsSeen, asKey.Value.Escrow.HasOwnerSigned())
            { IsCoin = asAddress.Value.Found.Count > 0 }
            : asAddress.Failure ?? asKey.Failure!;
    }
}
