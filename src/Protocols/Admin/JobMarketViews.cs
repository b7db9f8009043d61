namespace QuilActors.Protocols.Admin;

/// <summary>Makes a job run on the holders of the account's market (experimental).</summary>
/// <param name="Reveal">Must be true: the workers see the module, its arguments, its inputs and its outputs.</param>
/// <param name="BudgetUnits">The most that the job pays to workers.</param>
/// <param name="Copies">The number of workers that compute each task, 1 to 3; the default is 1.</param>
/// <param name="CheckRate">The share of tasks that a member computes too, 0 to 1; the default is 0.05.</param>
sealed record JobMarketRequest(bool Reveal, UInt128 BudgetUnits, int? Copies = null, double? CheckRate = null);

/// <summary>The cost and the workers of a job on a market (experimental).</summary>
/// <param name="BudgetUnits">The most that it pays to workers.</param>
/// <param name="CostUnits">What it has paid, including advances.</param>
/// <param name="AdvanceUnits">What it has paid ahead. Later jobs on the same workers need no new advance.</param>
/// <param name="Copies">The number of workers that compute each task.</param>
/// <param name="CheckRate">The share of tasks that a member computes too.</param>
/// <param name="Checks">The results of workers that a member has compared with its own.</param>
/// <param name="Mismatches">The workers that have returned a wrong result.</param>
/// <param name="Workers">The holders that it has chosen.</param>
sealed record JobMarketView(
    UInt128 BudgetUnits, UInt128 CostUnits, UInt128 AdvanceUnits, int Copies, double CheckRate, int Checks,
    int Mismatches, IReadOnlyList<JobWorkerView> Workers)
{
    /// <summary>How far the results can be trusted.</summary>
    public string Assurance { get; } = "spot-checked, not proved";
}

/// <summary>A worker of a job.</summary>
/// <param name="Name">Its name among the account's holders.</param>
/// <param name="Key">Its public key.</param>
/// <param name="Tasks">Its accepted results.</param>
/// <param name="Checks">Those that a member has confirmed.</param>
/// <param name="PaidUnits">Its pay, including advances.</param>
/// <param name="Mismatch">Absent unless it has returned a wrong result.</param>
sealed record JobWorkerView(string Name, string Key, int Tasks, int Checks, UInt128 PaidUnits, MismatchView? Mismatch);

/// <summary>A wrong result.</summary>
/// <param name="Key">The key of its object.</param>
/// <param name="Task">The hash of the task.</param>
/// <param name="Claimed">The hash of the worker's result.</param>
/// <param name="Actual">The hash of the member's result.</param>
/// <param name="Signature">The worker's signature of the task and its result.</param>
sealed record MismatchView(string Key, string Task, string Claimed, string Actual, string Signature);
