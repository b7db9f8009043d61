namespace QuilActors.Protocols.Services.Apps;

/// <param name="Candidates">In the order of preference.</param>
/// <param name="Failing">The keys of workers that need a substitute.</param>
sealed record WorkerHire(string Job, IReadOnlyList<JobWorker> Candidates, IReadOnlyList<string> Failing);

/// <summary>A deal with a worker, as the steward last reported it.</summary>
/// <param name="Signed">The total for tasks in its vouchers.</param>
sealed record WorkerDeal(string Worker, ulong OpenedAt, ulong Signed);

/// <param name="Units">The cost of an accepted result, or the size of an advance.</param>
sealed record WorkerCharge(string Job, WorkerDeal Deal, ulong Units, bool IsChecked = false);

sealed record WorkerLie(string Job, string Worker, Mismatch Mismatch);

/// <param name="Due">After a charge: the total for which the worker must now get a voucher.</param>
sealed record WorkUpdate(JobWork Work, ulong Due = 0);

/// <summary>Builds the calls of <see cref="WorkerLedger"/>. Each is answered with a <see cref="WorkUpdate"/>.</summary>
static class WorkerCalls
{
    public static Call Hire(WorkerHire hire) => JobCalls.Of(nameof(Hire), hire).Idempotent();

    public static Call Advance(WorkerCharge charge) => JobCalls.Of(nameof(Advance), charge).Idempotent();

    public static Call Settle(WorkerCharge charge) => JobCalls.Of(nameof(Settle), charge);

    public static Call WriteOff(WorkerCharge charge) => JobCalls.Of(nameof(WriteOff), charge);

    public static Call Expel(WorkerLie lie) => JobCalls.Of(nameof(Expel), lie).Idempotent();
}
