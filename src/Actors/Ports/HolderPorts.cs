using Akka.Actor;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>The dependencies and settings of /user/holder. <see cref="HolderOptions"/> describes the settings.
/// </summary>
sealed record HolderPorts(IHolderDisk Disk)
{
    public Bytes32? Account { get; init; }

    public IReadOnlyList<Bytes32> Founders { get; init; } = [];

    public long? SizeBytes { get; init; }

    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromDays(30);

    public TimeSpan TrashTime { get; init; } = HolderOptions.DefaultTrashTime;

    /// <summary>Null for a disk that cannot go missing.</summary>
    public IStoreMarks? Marks { get; init; }

    /// <summary>Starts blocking work on another thread; the flag marks long work. Null, as in a simulation, runs it in
    /// the actor.</summary>
    public Action<Action, bool>? Offload { get; init; }

    /// <summary>If set, it serves the accounts of a market, and does not use <see cref="Disk"/>.</summary>
    public HolderSale? Sale { get; init; }

    /// <summary>Null keeps the history of payouts in memory only.</summary>
    public IPayoutStore? Payouts { get; init; }

    /// <summary>The genesis, if this node is also a member.</summary>
    public Genesis? MemberOf { get; init; }

    /// <summary>For a member: that of its own current key.</summary>
    public Func<KeyCertificate?> Certificate { get; init; } = static () => null;
}

/// <summary>What a holder needs to offer <see cref="HolderPorts.SizeBytes"/> on a market.</summary>
/// <param name="Price">Units for one TiB and one term.</param>
/// <param name="Addresses">Those of its offer. They are read at each poll, since they can change.</param>
sealed record HolderSale(
    MarketFile Market, MarketChecker Checker, IAccountDisks Disks, ulong Price, Func<IReadOnlyList<string>> Addresses)
{
    /// <summary>Units for reading one TiB, in new deals.</summary>
    public ulong ReadPrice { get; init; }

    /// <summary>It is read at each poll.</summary>
    public Func<ComputeOffer> Compute { get; init; } = static () => default;

    /// <summary>Runs the tasks of the cores that it offers; null if it offers none.</summary>
    public ITaskRunner? Runner { get; init; }

    /// <summary>Null keeps the checkpoint in memory only.</summary>
    public ICheckpointStore? Checkpoints { get; init; }

    /// <summary>Null if it makes none.</summary>
    public HolderTickets? Tickets { get; init; }
}

/// <summary>How a holder makes tickets on a market with a fair launch.</summary>
/// <param name="Worker">Of one core, which computes each <see cref="TicketTry"/>.</param>
sealed record HolderTickets(TicketGoal Goal, int Cores, Props Worker);

/// <summary>Where a holder keeps its encoded <see cref="PayoutLog"/>.</summary>
interface IPayoutStore
{
    /// <returns>Null if there is none, and no bytes if it cannot be read.</returns>
    byte[]? Load();

    /// <returns>Why it could not be stored; null if it was.</returns>
    string? Save(byte[] bytes);
}

/// <summary>Where a holder keeps the checkpoint of a market with open consensus.</summary>
interface ICheckpointStore
{
    /// <summary>The stored one, and that of the market's file, which the operator may have replaced.</summary>
    IEnumerable<TrustedCheckpoint> Load();

    /// <returns>Why it could not be stored; null if it was.</returns>
    string? Save(TrustedCheckpoint checkpoint);
}
