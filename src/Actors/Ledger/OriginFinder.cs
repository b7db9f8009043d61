using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Actors.Ledger;

/// <summary>Answers an <see cref="OriginQuery"/> from the frames that this node has kept.</summary>
static class OriginFinder
{
    public static async Task<CoinOrigins> FindAsync(IActorRef chain, OriginQuery query)
    {
        List<Request> found = [];
        foreach (var number in query.Frames.TakeWhile(_ => found.Count < CoinOrigins.RequestsMax))
        {
            var frame = await chain.Ask<object>(new GetFrame(number) { WithBody = true }, Deadlines.Write);
            found.AddRange((frame as ChainFrame)?.Body?.Requests.Where(query.Matches) ?? []);
        }
        return new([.. found.Take(CoinOrigins.RequestsMax)]);
    }
}
