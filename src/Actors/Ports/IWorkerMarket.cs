using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ports;

/// <summary>A task with what is needed to send it to a worker.</summary>
sealed record WorkOrder(WasiTask Task, CommandSpec Command, ReadModule ReadModule)
{
    public Bytes32 TaskId { get; } = Task.ComputeId();
}

/// <summary>The account's market, as its jobs use it. A method that reads the market throws a <see cref="Refusal"/>
/// if it cannot. Thread-safe.</summary>
interface IWorkerMarket
{
    Task<OfferAddresses> AddressRuleAsync();

    /// <inheritdoc cref="WorkerChoice.Candidates"/>
    Task<List<JobWorker>> DrawAsync(CommandSpec command, Bytes32 engine, JobWork work, int vacancies);

    /// <summary>Asks the market for the smallest deal with a worker, unless there is one.</summary>
    /// <returns>Why there will be none; null if it is under way.</returns>
    Task<WorkAttempt?> RentAsync(JobWorker worker);

    Task<WorkPayment> PayAsync(PayForWork payment);

    /// <summary>Has the steward move a worker's pieces away and end its deal.</summary>
    /// <returns>False if it must be asked again.</returns>
    Task<bool> DismissAsync(JobWorker worker);

    Task<WorkAttempt> RunAsync(JobWorker worker, WorkOrder order, CancellationToken cancel);
}
