using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What came of offering a task to a worker.</summary>
abstract record WorkAttempt
{
    /// <param name="Signed">Its signature has been verified.</param>
    internal sealed record Computed(SignedResult Signed) : WorkAttempt;

    /// <summary>The account cannot pay for its deal or its advance.</summary>
    internal sealed record NoMoney : WorkAttempt;

    internal sealed record Busy : WorkAttempt;

    internal sealed record Unpaid : WorkAttempt;

    /// <summary>Its deal or its pay is not ready, which is not the worker's fault.</summary>
    internal sealed record Waiting(string Reason) : WorkAttempt;

    internal sealed record Failed(string Reason) : WorkAttempt;
}

/// <summary>What one member knows of a job's workers: which have a free core, and which it leaves alone for a while.
/// Thread-safe.</summary>
/// <param name="addresses">Tells which workers share a subnet.</param>
sealed class WorkerPool(JobWork work, OfferAddresses addresses)
{
    const int FailuresMax = 4;

    /// <summary>Longer than any task. A worker that takes none for this long gets a substitute.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(20);

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    static readonly ExponentialBackoff Pauses = new(Pause, TimeSpan.FromSeconds(30));

    readonly Lock _gate = new();
    readonly Dictionary<string, Standing> _standings = [];

    /// <summary>The newest that this member has seen.</summary>
    public JobWork Work { get; private set; } = work;

    public void Observe(JobWork seen)
    {
        lock (_gate)
            Work = seen.Revision > Work.Revision ? seen : Work;
    }

    /// <summary>Takes a core of a random worker, and adds that worker to those of the task.</summary>
    /// <param name="ofTask">The workers with a copy of the task.</param>
    public JobWorker? Take(List<JobWorker> ofTask, Instant now, Entropy random)
    {
        lock (_gate)
        {
            var free = ApartFrom(ofTask).FindAll(one => !IsFull(one) && Of(one).PausedUntil <= now);
            if (free.Count == 0)
                return null;
            var worker = free[random(1)[0] % free.Count];
            Of(worker).Running++;
            ofTask.Add(worker);
            return worker;
        }
    }

    /// <summary>Returns a core. A worker that fails is paused for at least as long as it has held up the task.
    /// </summary>
    public void Release(JobWorker worker, List<JobWorker> ofTask, WorkAttempt attempt, Instant taken, Instant now)
    {
        lock (_gate)
        {
            var standing = Of(worker);
            (standing.Running, standing.Last) = (standing.Running - 1, attempt);
            if (attempt is WorkAttempt.Computed { Signed.Result.IsDeterministic: true })
            {
                (standing.Failures, standing.IdleSince) = (0, null);
                return;
            }
            if (attempt is not WorkAttempt.Computed)
                ofTask.Remove(worker);
            standing.IdleSince ??= taken;
            var pause = attempt switch
            {
                WorkAttempt.Busy => Pause,
                WorkAttempt.Waiting or WorkAttempt.NoMoney => 3 * Pause,
                _ => (now - taken) + Pauses.At(++standing.Failures),
            };
            standing.PausedUntil = now + pause;
        }
    }

    /// <summary>Ends the pause of a worker whose task has failed on this member too.</summary>
    public void Excuse(JobWorker worker)
    {
        lock (_gate)
        {
            var standing = Of(worker);
            (standing.Failures, standing.IdleSince, standing.PausedUntil) = (0, null, default);
        }
    }

    /// <summary>Whether a worker waits for money that the account lacks.</summary>
    public bool LacksMoney()
    {
        lock (_gate)
            return Work.Usable.Any(worker => Of(worker).Last is WorkAttempt.NoMoney);
    }

    /// <summary>Whether a worker that could take a copy of the task is only occupied.</summary>
    public bool IsWorthWaiting(List<JobWorker> ofTask)
    {
        lock (_gate)
            return ApartFrom(ofTask).Exists(one => Of(one) is { Last: WorkAttempt.Busy } or { IsComputing: true });
    }

    /// <summary>The keys of the workers that need a substitute.</summary>
    public List<string> Failing(Instant now)
    {
        lock (_gate)
        {
            return [.. _standings.Where(one => one.Value.Failures >= FailuresMax || now - one.Value.IdleSince > WaitMax)
                .Select(static one => one.Key)];
        }
    }

    /// <summary>Why no worker takes a task, for the user.</summary>
    public string Explain()
    {
        lock (_gate)
        {
            return !Work.Usable.Any() ? "no usable holder offers cores; see `quil market offers`"
                : string.Join("; ", Work.Usable.GroupBy(worker => Of(worker).Reason, static worker => worker.Name)
                    .Select(static same => $"{string.Join(", ", same.Take(3))}: {same.Key}"));
        }
    }

    /// <summary>Until a worker has returned a result, it gets one task, so that the module is sent once.</summary>
    bool IsFull(JobWorker worker) => Of(worker).Running >= (worker.Tasks > 0 ? worker.Cores : 1);

    List<JobWorker> ApartFrom(List<JobWorker> ofTask) => [.. Work.Usable.Where(worker
        => !ofTask.Exists(other => other.Key == worker.Key || SubnetsOf(other).Overlaps(SubnetsOf(worker))))];

    HashSet<string> SubnetsOf(JobWorker worker)
        => addresses.SubnetsOf([HolderRecord.Rented(worker.PublicKey, worker.Addresses)]);

    Standing Of(JobWorker worker)
        => _standings.TryGetValue(worker.Key, out var known) ? known : _standings[worker.Key] = new();

    sealed class Standing
    {
        public int Running { get; set; }

        public int Failures { get; set; }

        public WorkAttempt? Last { get; set; }

        public Instant PausedUntil { get; set; }

        public Instant? IdleSince { get; set; }

        public bool IsComputing => Running > 0 && Failures == 0;

        public string Reason => Last switch
        {
            WorkAttempt.Waiting waiting => waiting.Reason,
            WorkAttempt.NoMoney => "the account lacks money; see `quil account status`",
            WorkAttempt.Failed failed => failed.Reason,
            _ => Failures > 0 ? "it could not finish a task" : "its cores are busy",
        };
    }
}
