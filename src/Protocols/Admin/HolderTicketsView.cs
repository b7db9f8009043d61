namespace QuilActors.Protocols.Admin;

/// <summary>The values of <see cref="HolderTicketsView.State"/>.</summary>
static class TicketStates
{
    /// <summary>It needs no more for its bond.</summary>
    public const string Stopped = "stopped";

    /// <summary>Its winners will complete the bond once they are final, or too many of them wait.</summary>
    public const string Collecting = "collecting";

    /// <summary>The market is not open, or has shown no recent checkpoint.</summary>
    public const string Waiting = "waiting";

    public const string Making = "making";
}

/// <summary>The tickets that a holder makes on a market with a fair launch. The counts begin at its start.</summary>
/// <param name="State"><c>making</c>, <c>collecting</c>, <c>waiting</c> or <c>stopped</c>.</param>
/// <param name="Goal"><c>bond</c> if it stops once it has its bond, or <c>always</c>.</param>
/// <param name="Cores">The tries that it computes at a time.</param>
sealed record HolderTicketsView(string State, string Goal, int Cores)
{
    public long Tries { get; init; }

    /// <summary>Zero unless it is making tickets.</summary>
    public double TriesPerSecond { get; init; }

    /// <summary>The expected tries for one winner, at the current target.</summary>
    public double? TriesPerWinner { get; init; }

    /// <summary>What a winner is paid now.</summary>
    public UInt128 PayUnits { get; init; }

    public long Won { get; init; }

    /// <summary>Winners whose pay is final.</summary>
    public long Paid { get; init; }

    /// <summary>Winners that expired without pay.</summary>
    public long Expired { get; init; }

    /// <summary>The expected time until it has its whole bond; absent if that is not known, or it has it.</summary>
    public double? SecondsToBond { get; init; }

    /// <summary>Set while one winner after another expires.</summary>
    public string? Problem { get; init; }

    /// <summary>It needs each new checkpoint of the market.</summary>
    internal bool FollowsMarket => State != TicketStates.Stopped || Won > Paid + Expired;
}
