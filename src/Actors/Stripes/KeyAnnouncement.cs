using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Carries out <see cref="AnnounceKeys"/>. It can be repeated at any time, and on several members.</summary>
sealed class KeyAnnouncement(StorageScope scope, MarketAccess access)
{
    const string Exposed = "an earlier key can still spend the account's money on the market";
    const string Pending = $"{Exposed}, until its replacement is final there";

    public async Task<object> RunAsync()
    {
        var (holders, market) = await scope.QueryAsync(static catalog => (catalog.Holders, catalog.Market));
        var problems = await Task.WhenAll(
            [.. holders.ExceptBy(scope.Keys().Revoked, static one => one.Key).Select(TellAsync), TellAsync(market)]);
        return new KeysAnnounced([.. problems.OfType<string>()], problems.Contains(Pending));
    }

    async Task<string?> TellAsync(HolderRecord holder)
    {
        if (await scope.Holders.SetKeysAsync(holder) is not { } failure)
            return null;
        return $"holder {holder.Name} may still accept a revoked node or an earlier key: " + failure.Fault switch
        {
            HolderFault.Unauthorized => "it refuses this member; replace it if a thief was there first",
            HolderFault.Unreachable => $"{failure.Reason}; the members tell it when it answers",
            _ => failure.Reason,
        };
    }

    async Task<string?> TellAsync(MarketChoice? choice)
    {
        if (choice is null || scope.Keys() is not { Certificate: { } certificate } keys)
            return null;
        var market = access.Open(choice);
        var answer = await market.Client.AccountAsync(keys.Account);
        if (answer is not { IsOk: true, Value: { } position })
            return $"the market may still accept an earlier key: {answer.Failure}";
        if (position.Escrow.Certificate == certificate)
            return null;
        if (keys.SignerAt(position.Escrow) is null)
            return MarketAccess.HasOtherKey;
        if (keys.ReplacementAt(position.Escrow, scope.Ports.Genesis.AccountEpoch) is not { } request)
            return $"{Exposed}; the key is replaced there once the escrow can pay the fee, so send a small sum first";
        var refusal = await market.SubmitAsync(request, position);
        return refusal is null || refusal == MarketAdmission.Explain(RequestResult.NoChange) ? Pending
            : $"{Exposed}, which needs level {ChainLevel.Safety} and a fee from the escrow: {refusal}";
    }
}
