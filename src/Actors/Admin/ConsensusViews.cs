using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;

namespace QuilActors.Actors.Admin;

/// <summary>Converts consensus state to admin API records.</summary>
sealed class ConsensusViews(AdminViews views)
{
    /// <param name="round">The reel's current round.</param>
    /// <param name="chain">The chain's status, including votes.</param>
    /// <param name="reorgs">Newest first.</param>
    public ConsensusView Of(ChainRound round, ChainStatus chain, IReadOnlyList<ReorgView> reorgs) => new()
    {
        Head = round.Head,
        Next = [.. round.Next.Select(next => new LeaderView(
            next.Prover, views.NameOf(next.Prover), next.OpensMilliseconds))],
        Rounds = [.. round.Made.Select(frame => new RoundView(
            frame.Number, frame.Prover, views.NameOf(frame.Prover), frame.Position, frame.SpacingMilliseconds))],
        Votes = chain.Finality is not { } finality ? null : new VotesView
        {
            Final = finality.Final.Number,
            Justified = finality.Justified.Number,
            Voters = finality.Voters,
            Needed = finality.Needed,
            Silent = [.. finality.Silent.Select(views.NameOrAddress)],
            Breaches = [.. finality.Breaches.Select(views.NameOrAddress)],
            CheckpointFrames = round.CheckpointFrames,
            Reason = views.FinalityOf(finality, round.Head, chain.Phase).Reason,
        },
        Forks = [.. round.Branches.Where(branch => branch.Fork >= (chain.Finality?.Final.Number ?? 0))
            .Select(branch => new ForkView(
                branch.Fork, branch.Number, branch.Selector, branch.Prover, views.NameOf(branch.Prover),
                branch.PreferredBy))],
        Reorgs = reorgs,
        RequestsWaiting = chain.RequestsWaiting,
    };
}
