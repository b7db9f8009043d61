using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Validating;

/// <summary>Keeps a validator's files, and runs its ledger node: a second actor system with a journal and a port, whose
/// identity is the signing key. Calls may throw <see cref="IOException"/>.</summary>
interface IValidatorLedger
{
    /// <summary>Thread-safe, unlike the methods.</summary>
    ValidatorChoice Choice { get; set; }

    /// <summary>The highest level for which the operator votes; 0 for none. Thread-safe.</summary>
    int Level { get; set; }

    bool FollowsAlways { get; }

    /// <summary>Those of the ledger node, without a peer id.</summary>
    IReadOnlyList<string> Addresses { get; }

    ISigningStore Keys { get; }

    Task StartAsync(NodeIdentity key, LedgerExchange exchange);

    Task StopAsync();
}

/// <summary>What a holder and one run of its ledger node tell each other. Each side replaces its value atomically, and
/// polls the other's.</summary>
sealed class LedgerExchange
{
    /// <summary>The operator has ordered this run to sign even with an outdated journal.</summary>
    public bool AcceptsLoss { get; init; }

    public LedgerGuide Guide
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = new(null, []);

    public LedgerReport Report
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = new(new(nameof(ChainPhase.Starting), "", 0, 0, 0));
}

/// <summary>What the holder's light client has verified.</summary>
/// <param name="Trusted">Null if it has expired, or consensus is not open yet.</param>
/// <param name="Nodes">Each with a peer id.</param>
/// <param name="Level">See <see cref="IValidatorLedger.Level"/>.</param>
sealed record LedgerGuide(TrustedCheckpoint? Trusted, IReadOnlyList<Multiaddr> Nodes, int Level = 0);

sealed record LedgerReport(LedgerView View)
{
    /// <summary>Null unless the node has caught up.</summary>
    public FinalMarket? Final { get; init; }

    /// <summary>At its head, which need not be final or current.</summary>
    public ValidatorState Validators { get; init; } = ValidatorState.None;

    /// <summary>Why the node may have forgotten what its key signed. It signs nothing more.</summary>
    public string? LostHistory { get; init; }

    /// <summary>Why the node needs a restart.</summary>
    public string? Failure { get; init; }

    public string? Problem { get; init; }

    /// <summary>Set while others cannot reach the node.</summary>
    public string? AddressProblem { get; init; }
}
