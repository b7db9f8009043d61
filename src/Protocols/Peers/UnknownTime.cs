namespace QuilActors.Protocols.Peers;

/// <summary>What happens to a request that needs the time while no majority vouches for one.</summary>
static class UnknownTime
{
    public const string Message = "no majority of the members answers and agrees on the time; "
        + "start the missing members and check their clocks with `quil doctor`";

    /// <summary>How long it waits before it is refused. After a start or a jump, agreement takes a round trip.
    /// </summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);
}
