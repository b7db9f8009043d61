namespace QuilActors.Protocols.Services.Apps;

/// <summary>Where the tasks of a job run. Each place has its own signal and slots. Sent by number.</summary>
enum JobPlace { Members, Market }

/// <param name="Worker">Who computed it, unless a member has computed or checked it.</param>
/// <param name="IsFinal">It is not tried again, even if its outcome depends on the machine.</param>
sealed record PlacedResult(WasiResult Result, string? Worker = null, bool IsFinal = false);

/// <summary>Gets the results of the tasks that this node has claimed. Thread-safe.</summary>
interface ITaskPlacement
{
    JobPlace Place { get; }

    /// <summary>The most tasks that this node claims at once.</summary>
    int Slots { get; }

    /// <summary>Whether a job may reuse a stored result with this <see cref="PlacedResult.Worker"/>.</summary>
    bool Trusts(JobRow job, string worker);

    /// <param name="cancel">Cancelled when the job no longer needs the result.</param>
    /// <exception cref="Refusal"><see cref="Refusal.Unavailable"/> postpones the task. Any other code ends the job.
    /// </exception>
    Task<PlacedResult> RunAsync(JobPart part, WasiTask task, ReadModule read, CancellationToken cancel);
}
