using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ledger;

/// <summary>Asks /user/consensus for the head's branch back to frame <paramref name="From"/>, as far as it is in
/// memory. Answer: an array of <see cref="FrameNode"/>, newest first; empty before the chain is read.</summary>
/// <param name="Head">Set by the query actor, whose head is durable.</param>
sealed record GetBranch(ulong From, FrameNode? Head = null)
{
    public FrameNode[] Walk(TimeReel? reel)
    {
        List<FrameNode> nodes = [];
        for (var node = Head; node is not null; node = reel?.Find(node.Header.ParentSelector))
        {
            nodes.Add(node);
            if (node.Number <= From)
                break;
        }
        return [.. nodes];
    }
}

/// <summary>Finds out what the head's branch has done with a wallet's requests. One read at a time.</summary>
sealed class BranchReader(IActorRef chain, ConsensusProfile profile, Bytes32 owner, Bytes32 key)
{
    /// <returns>Null before the chain is read.</returns>
    public async Task<BranchView?> ReadAsync(IReadOnlyList<OrderStep> steps, History history)
    {
        var proof = await AskAsync<FinalProof>(GetFinalProof.Instance);
        var status = await AskAsync<ChainStatus>(GetChainStatus.Instance);
        if (await AskAsync<FrameNode[]>(new GetBranch(ulong.MaxValue)) is not [var head, ..])
            return null;
        var from = steps.Select(static step => step.Since).Append(head.State.Final).Min();
        if (await AskAsync<FrameNode[]>(new GetBranch(from)) is not [{ State: var state }, ..] nodes)
            return null;
        var outcomes = OutcomesIn(nodes, [.. steps.Select(static step => step.Hash)]);
        foreach (var step in steps)
        {
            // During a long stall of finality, frames leave the memory before they are final.
            if (step.Outcome is { ExecutedIn: var at } known && at.Number <= nodes[^1].Number
                && (at.Number > state.Final
                    || (await AskAsync<object>(new GetFrame(at.Number)) as ChainFrame)?.Selector == at.Selector))
                outcomes.TryAdd(step.Hash, known);
        }
        var coins = (await AskAsync<CoinIndex>(new GetCoinIndex())).At(state.Coins).Of(owner);
        var final = Array.Find(nodes, node => node.Number == state.Final);
        var funds = new Funds(owner, coins, profile.FeesAt(state)) { CanPay = state.Level >= ChainLevel.Integrity };
        var news = history.NewAmong(coins.Where(coin => coin.OriginFrame <= (final?.State.ExecutedUpTo ?? 0)), steps);
        var origins = await OriginFinder.FindAsync(chain, OriginQuery.For(owner, key, news));
        return new(state.ExecutedUpTo, state.Final, final?.State.ExecutedUpTo ?? 0, funds, outcomes)
        {
            Oldest = nodes[^1].Number,
            // The coins of the final frame still tell of requests whose frames this node has skipped.
            Proved = steps.Where(step => step.Since < nodes[^1].Number).SelectMany(step => step.Witnesses(owner))
                .Distinct().Select(id => final?.State.Coins.Find(id)).OfType<Coin>()
                .ToDictionary(static coin => coin.Id),
            Origins = origins.KindsOf(news, key),
            Proof = proof.Certificate,
            IsBehind = status.Phase == ChainPhase.Syncing,
        };
    }

    static Dictionary<Bytes32, Outcome> OutcomesIn(FrameNode[] nodes, HashSet<Bytes32> wanted)
    {
        Dictionary<Bytes32, Outcome> outcomes = [];
        foreach (var node in nodes)
        {
            foreach (var (hash, frame, result) in node.Executed)
            {
                if (result != RequestResult.Duplicate && wanted.Contains(hash))
                {
                    outcomes[hash] = new(
                        frame, new(node.Number, node.Selector), FailureOf(result), result != RequestResult.FeeTooLow);
                }
            }
        }
        return outcomes;
    }

    static string FailureOf(RequestResult result) => result switch
    {
        RequestResult.Applied => "",
        RequestResult.NothingDue => "no earnings have become final since the last claim",
        RequestResult.NotFinal => "the claim's checkpoint is no longer a recent one; try again",
        RequestResult.UnknownCoin => "there is no such coin, or it was spent",
        RequestResult.NotOwner => "the coin does not belong to this node",
        RequestResult.BadSum => "the amounts do not add up to the value of the coin",
        RequestResult.FeeTooLow => "the fee has risen, or the coin that pays it was spent; try again",
        _ => $"{result}",
    };

    Task<T> AskAsync<T>(object question) => chain.Ask<T>(question, Deadlines.Write);
}
