using Akka.Actor;
using Akka.Coordination;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;
using ShardLease = QuilActors.Storage.Ports.Lease;

namespace QuilActors.Host.Cluster;

/// <summary>Passes the dependencies of <see cref="SplitBrainLease"/> through the actor system's setup.</summary>
sealed class SplitBrainLeaseSetup(PostgresPlacement leases, MachineRegister register, string address)
    : Akka.Actor.Setup.Setup
{
    public PostgresPlacement Leases => leases;

    /// <summary>What this machine knows of the others.</summary>
    public ClusterView View { get; set; } = new();

    /// <summary>Whether no larger side is alive. The lease alone is not enough: a frozen or partitioned machine asks
    /// late, after the surviving side has released it.</summary>
    /// <param name="side">The addresses on this side of the partition, including this machine.</param>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public async Task<bool> CountsMostAsync(IReadOnlyCollection<string> side)
    {
        var far = (await register.SignOn(address, isMember: true)).Count(one => !side.Contains(one));
        return far < side.Count || (far == side.Count && View.Leader is not null);
    }

    /// <summary>Whether the database answers now.</summary>
    public async Task<bool> AnswersAsync()
    {
        try
        {
            await register.SignOn(address, isMember: true);
            return true;
        }
        catch (JournalFaultException e)
        {
            return !e.IsAway;
        }
    }
}

/// <summary>The lease for Akka's split-brain resolver: the side of a partition that acquires it survives. Like a shard
/// lease, it is freed as soon as its holder's process ends.</summary>
sealed class SplitBrainLease : Akka.Coordination.Lease
{
    /// <summary>A frozen holder has lost the lease by then, so a remaining holder is alive.</summary>
    static readonly TimeSpan Patience = LeaseTimes.Length + TimeSpan.FromSeconds(2);

    readonly ExtendedActorSystem _system;
    readonly SplitBrainLeaseSetup _setup;
    ShardLease? _held;

    public SplitBrainLease(LeaseSettings settings, ExtendedActorSystem system)
        : base(settings)
        => (_system, _setup) = (system, system.Settings.Setup.Get<SplitBrainLeaseSetup>().Value);

    public override bool CheckLease() => _held is { Lost.IsCancellationRequested: false };

    public override Task<bool> Acquire() => Acquire(static _ => { });

    /// <summary>Retries while the database is down: no side can work then, so none is downed for it.</summary>
    public override async Task<bool> Acquire(Action<Exception?> leaseLostCallback)
    {
        do
        {
            using var late = new CancellationTokenSource(Patience);
            try
            {
                if (!await _setup.CountsMostAsync(Side()))
                    return false;
                _held = await _setup.Leases.Acquire(ShardId.Side, late.Token);
                if (!await _setup.CountsMostAsync(Side()))
                {
                    await Release();
                    return false;
                }
                _held.Lost.Register(() => leaseLostCallback(null));
                return true;
            }
            catch (Exception e) when (e is OperationCanceledException or JournalFaultException)
            {
                // Another side has it, or nobody answers.
            }
        }
        while (!await _setup.AnswersAsync());
        return false;
    }

    HashSet<string> Side()
    {
        var state = Akka.Cluster.Cluster.Get(_system).State;
        return [.. state.Members.Except(state.Unreachable)
            .Select(static one => Machine.AddressOf(one.Address.Host, one.Address.Port ?? 0))];
    }

    public override async Task<bool> Release()
    {
        if (Interlocked.Exchange(ref _held, null) is { } held)
            await _setup.Leases.Release(held);
        return true;
    }
}
