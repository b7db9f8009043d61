using QuilActors.Actors;
using QuilActors.Actors.Stripes;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Admin;

/// <summary>The part of <see cref="CommandJobEndpoints"/> that concerns jobs on a market.</summary>
static class MarketJobs
{
    public static MarketSpec? SpecOf(JobMarketRequest? request) => request switch
    {
        null => null,
        { Reveal: false } => throw AdminException.BadRequest(
            "workers see the module, its arguments, its inputs and its outputs; set market.reveal to allow that"),
        _ => new(ulong.CreateSaturating(request.BudgetUnits), request.Copies ?? 1,
            request.CheckRate ?? MarketSpec.DefaultCheckRate),
    };

    /// <returns>A warning if the account cannot pay the whole budget.</returns>
    /// <exception cref="Refusal">The job would find no workers.</exception>
    public static async Task<string?> CheckAsync(AdminContext context, CommandSpec command, Bytes32 engine)
    {
        var answer = await context.Actors.Storage.Ask<object>(new GetJoinedMarket(), StorageCommand.Timeout);
        if (answer is StorageRefused(var kind, var message))
            throw new Refusal(kind == StorageRefusal.Unavailable ? Refusal.Unavailable : AppCalls.Conflict, message);
        var market = (JoinedMarket)answer;
        var read = await market.Client.OffersAsync();
        if (!read.IsOk)
            throw new Refusal(Refusal.Unavailable, $"the market cannot be read: {read.Failure}");
        if (new WorkerChoice(read.Value.Offers, OfferAddresses.Of(market.File), command, engine).Problem is { } problem)
            throw new Refusal(AppCalls.Conflict, problem);
        return await market.Client.AccountAsync(market.Account) is { Value: { } position }
            ? new LockableEscrow(position, market.File.Terms, market.BudgetUnits).WarningFor(command.Market!.Budget)
            : null;
    }

    public static JobMarketView? ViewOf(JobRow job)
    {
        if (job is not { Work: { Workers: var workers } work, Spec.Command.Market: { } market })
            return null;
        var mismatches = workers.Count(static worker => worker.Mismatch is not null);
        var advances = workers.Aggregate(0UL, static (sum, worker) => sum + worker.Advanced);
        return new(market.Budget, work.Cost, advances, market.Copies, market.CheckRate,
            workers.Sum(static worker => worker.Checks) + mismatches, mismatches, [.. workers.Select(ViewOf)]);
    }

    static JobWorkerView ViewOf(JobWorker worker) => new(
        worker.Name, worker.Key, worker.Tasks, worker.Checks, worker.Earned + worker.Advanced,
        worker.Mismatch is { } lie ? new(lie.ObjectKey, lie.Task, lie.Claimed, lie.Actual, lie.Signature) : null);
}
