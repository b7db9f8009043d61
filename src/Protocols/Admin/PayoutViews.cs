using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>What a holder's escrow was paid, oldest first.</summary>
/// <param name="Dropped">How many older payouts the holder no longer keeps.</param>
sealed record PayoutsView(IReadOnlyList<PayoutView> Items, ulong Dropped);

/// <summary>One payout to a holder.</summary>
/// <param name="Frame">The final frame at which the holder saw it.</param>
/// <param name="Time">The time of that frame.</param>
/// <param name="Reason">One of: rent, emission, reads, jobs, validating, tickets.</param>
/// <param name="Account">That of the deal; absent unless the payout is of one known deal.</param>
/// <param name="IsEarlier">It is the sum of all that was paid for this reason before the history began.</param>
sealed record PayoutView(ulong Frame, Instant Time, string Reason, UInt128 Units, Bytes32? Account, bool IsEarlier);

/// <summary>Where a holder sends its earnings.</summary>
/// <param name="ChainAddress">The address of `quil.holder.pay-to`.</param>
/// <param name="Report">What it has last sent, or why it waits.</param>
sealed record PayToView(string ChainAddress, string Report);

/// <summary>Why a holder on a market has no deal.</summary>
/// <param name="Reason">The state of an offer that is not made yet, or one of: full, small, price, silent,
/// no-accounts, undrawn.</param>
/// <param name="Text">The cause, with its remedy if there is one.</param>
sealed record NoDealsView(string Reason, string Text);
