using QuilActors.Protocols.Ledger.Deals;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a task costs on a market, in units. The account and the worker compute the same amount.</summary>
static class WorkCost
{
    /// <summary>For each byte of the object and of the output.</summary>
    const long FuelPerByte = 100;

    /// <summary>Keeps sums from overflowing at any price.</summary>
    const ulong UnitsMax = 1UL << 52;

    /// <summary>A timeout costs the most, since the fuel that it has used cannot be checked.</summary>
    public static ulong Of(WasiTask task, WasiResult result, ulong price) => result.Outcome == WasiOutcome.TimedOut
        ? Highest(task.Fuel, price)
        : Of(Math.Min(result.Fuel, task.Fuel), task.Input.Length + result.OutputBytes, price);

    /// <summary>The cost of a task that reaches all its limits.</summary>
    public static ulong Highest(long fuelLimit, ulong price) => Of(fuelLimit, 2L * TaskLimits.DataBytesMax, price);

    static ulong Of(long fuel, long bytes, ulong price) => (ulong)UInt128.Clamp(
        (UInt128)(fuel + (FuelPerByte * bytes)) * price / ComputeOffer.FuelPerPrice, 1, UnitsMax);
}
