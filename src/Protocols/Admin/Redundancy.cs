namespace QuilActors.Protocols.Admin;

/// <summary>How many servers may fail while objects, services and apps keep working.</summary>
/// <param name="Members">The active members. One that is still joining does not count.</param>
/// <param name="Available">Those of them that this node can count on now.</param>
sealed record Redundancy(int Members, int Available)
{
    /// <summary>How many of the available members a majority can do without.</summary>
    public int MayFail => Math.Max(0, Available - (Members / 2) - 1);

    internal string Text => (Available < Members ? $"{Available} of {Members} available" : $"{Members}")
        + (MayFail == 0 ? "; none may fail" : $"; {MayFail} may fail")
        + (this is (2, 2) ? ", so add a third" : "");
}
