using QuilActors.Actors.Ledger;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Checks invariants I5, I6 and I8 on a node's reward ledger. Across reorgs and restarts it must count each
/// frame of one branch once, and report exactly the emission of final frames as minted.</summary>
sealed class LedgerChecks(World world, FrameChecks frames, ReelChecks reels)
{
    /// <summary>Called after each turn of the ledger actor.</summary>
    public void Look(SimNode node, RewardLedger ledger)
    {
        var (last, emitted, earned, final, minted) = ledger.Totals();
        if (frames.EmittedUpTo(last) is var due && (emitted != due || earned != due))
            world.Break(FrameChecks.PaidOnce,
                $"{node.Name} counts {earned} units earned of {emitted} up to {last.ToShortString()}, not {due}");
        if (final == 0)
            return;
        if (reels.FinalAt(final) is not { } selector)
            world.Break(FrameChecks.OnlyFinalIsSpent, $"{node.Name} confirmed frame {final}, which is not final");
        else if (frames.EmittedUpTo(selector) is var sum && minted != sum)
            world.Break(FrameChecks.SupplyAddsUp, $"{node.Name} minted {minted} units up to frame {final}, not {sum}");
    }
}
