using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>How a job uses a market (experimental).</summary>
/// <param name="Budget">The most that it pays to workers, in units.</param>
/// <param name="Copies">The number of workers that compute each task.</param>
/// <param name="CheckRate">The share of tasks that a member computes too.</param>
sealed record MarketSpec(ulong Budget, int Copies, double CheckRate)
{
    public const int CopiesMax = 3;
    public const double DefaultCheckRate = 0.05;

    /// <exception cref="Refusal">A value is out of range.</exception>
    public void Check()
    {
        if (Budget is 0 or > VoucherTotal.UnitsMax)
            throw Input.Wrong("the budget", "above 0 and at most 100 million QUIL");
        if (Copies is < 1 or > CopiesMax)
            throw Input.Wrong($"the number of copies, {Copies},", $"from 1 to {CopiesMax}");
        if (CheckRate is not (>= 0 and <= 1))
            throw Input.Wrong("the share of checks", "from 0% to 100%");
    }
}

/// <summary>A holder that a job has chosen, and what it has done in that job.</summary>
/// <param name="Key">Its public key, in hexadecimal.</param>
/// <param name="Cores">How many of its cores the job uses.</param>
sealed record JobWorker(string Key, IReadOnlyList<string> Addresses, int Cores, ulong FuelPrice)
{
    /// <summary>The accepted results.</summary>
    public int Tasks { get; init; }

    /// <summary>Those that a member has confirmed.</summary>
    public int Checks { get; init; }

    public ulong Earned { get; init; }

    public ulong Advanced { get; init; }

    public Mismatch? Mismatch { get; init; }

    internal Bytes32 PublicKey => new(Convert.FromHexString(Key));

    /// <summary>Names it in the records of results, and among the liars.</summary>
    internal string Id => IdOf(Key);

    internal string Name => $"r-{PublicKey.ToShortString()}";

    public static string IdOf(string key) => key[..16];

    /// <summary>The most that it is paid ahead: a task for each core, and one whose pay is under way.</summary>
    public ulong AdvanceMax(CommandSpec command) => (ulong)(Cores + 1) * CostMax(command);

    public ulong CostMax(CommandSpec command) => WorkCost.Highest(command.Limits.Fuel, FuelPrice);
}

/// <summary>A signed result that differs from a member's. All but the object's key are hexadecimal.</summary>
sealed record Mismatch(string ObjectKey, string Task, string Claimed, string Actual, string Signature);

/// <summary>The workers of a job on a market.</summary>
/// <param name="Liars">The ids of the workers that this or any other job has caught.</param>
sealed record JobWork(IReadOnlyList<JobWorker> Workers, IReadOnlyList<string> Liars)
{
    /// <summary>Rises with each change.</summary>
    public long Revision { get; init; }

    /// <summary>The budget has not covered a payment, so no further task starts.</summary>
    public bool IsSpent { get; init; }

    internal ulong Cost => Workers.Aggregate(0UL, static (sum, worker) => sum + worker.Earned + worker.Advanced);

    internal IEnumerable<JobWorker> Usable => Workers.Where(worker => !Liars.Contains(worker.Id));

    /// <summary>How many objects may be claimed at once: two more than the cores take, to hide reads and writes.
    /// </summary>
    public int Width(MarketSpec market) => (Usable.Sum(static worker => worker.Cores) / market.Copies) + 2;

    public JobWorker? Find(string key) => Workers.FirstOrDefault(worker => worker.Key == key);

    public JobWork With(JobWorker worker) => this with
    {
        Workers = Find(worker.Key) is null ? [.. Workers, worker]
            : [.. Workers.Select(one => one.Key == worker.Key ? worker : one)],
    };
}
