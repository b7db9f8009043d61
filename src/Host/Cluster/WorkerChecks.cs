using Akka.Actor;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Proving;
using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Cluster;

/// <summary>Delegates VDF verification to the cluster's workers.</summary>
/// <param name="servantOf">The <see cref="VerificationWorker"/> of a machine.</param>
sealed class WorkerChecks(Func<Machine, ActorSelection> servantOf)
{
    /// <summary>The timeout for a worker, after which the proof is verified locally.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    readonly Lock _gate = new();
    readonly WorkerTurns _turns = new();

    static Instant Now => Instant.FromUnixMilliseconds(Environment.TickCount64);

    /// <inheritdoc cref="CheckElsewhere"/>
    public Task<bool>? Begin(VerifyVdf request, IEnumerable<Machine> workers, TimeSpan patience)
    {
        Machine? worker;
        lock (_gate)
            worker = _turns.Next(workers, Now);
        return worker is null ? null : AskAsync(worker, request, patience);
    }

    async Task<bool> AskAsync(Machine worker, VerifyVdf request, TimeSpan patience)
    {
        var wanted = new CheckWanted(request.Challenge, request.Difficulty, request.Proof, request.Profile.Name);
        try
        {
            return (await servantOf(worker).Ask<CheckEnded>(wanted, patience)).IsValid;
        }
        catch (AskTimeoutException)
        {
            lock (_gate)
                _turns.OnSilent(worker, Now);
            return false;
        }
    }
}
