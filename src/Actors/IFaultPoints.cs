namespace QuilActors.Actors;

/// <summary>Fault injection: lets a simulation force rare outcomes. In production no fault is ever injected.</summary>
interface IFaultPoints
{
    /// <summary>Whether the fault of that name happens now, with that probability while it is switched on.</summary>
    /// <param name="point">A constant, unique in the product.</param>
    /// <param name="probability">0 to 1.</param>
    bool Chance(string point, double probability);
}
