using Akka.Actor;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Finds the keys of an account that is to be restored. The words are an owner's if a holder has keys sealed
/// to them, and otherwise the cluster key itself.</summary>
sealed class AccountDiscovery(HolderLink link, NodeIdentity member, SignatureScheme signatures, Entropy random)
{
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <param name="market">A client of the request's market, if it names one.</param>
    /// <exception cref="RecoveryException">The market does not answer, or there is no holder to ask.</exception>
    public async Task<AccountRestore> PrepareAsync(ActorSystem system, RestoreRequest request, IMarketClient? market)
    {
        var owner = new OwnerKey(request.Phrase.Span);
        if (market is not null)
            request = await MarketDiscovery.CompleteAsync(request, market);
        var ring = await FindNewestAsync(owner, request.Holders) ?? KeyRing.Of(request.Phrase);
        return new AccountRestore(system, request, ring, member, epoch => ClientOf(ring, epoch), random);
    }

    /// <summary>The given holders may have missed a rotation, so those that their header names are asked too.</summary>
    async Task<KeyRing?> FindNewestAsync(OwnerKey owner, IReadOnlyList<HolderRecord> holders)
    {
        if (await AskAsync(owner, holders) is not { } ring)
            return null;
        var survey = await HeaderSurvey.TakeAsync(ClientOf(ring, 0), new RecoveryCipher(() => ring, random), holders);
        var other = await AskAsync(owner, survey.Newest?.Holders ?? []);
        return other?.Epoch > ring.Epoch ? other : ring;
    }

    async Task<KeyRing?> AskAsync(OwnerKey owner, IEnumerable<HolderRecord> holders)
    {
        var answers = await Task.WhenAll(holders.Select(holder => link(holder, new HolderRequest.GetKeys().Encode(
            new HolderCredential(owner.PublicKey, member.PublicKey, holder.Key, 0, []).SignedBy(owner.Sign)),
            default, Timeout)));
        return answers.Select(answer => answer is { Value.Bytes.Span: [(byte)HolderFault.None, .. var box] }
            ? SealedKeys.Open(owner, box) : null).MaxBy(static ring => ring?.Epoch);
    }

    HolderClient ClientOf(KeyRing ring, uint epoch)
        => new(link, member.PublicKey, SealedKeys.Follow(() => ring, signatures, random), epoch, random);
}
