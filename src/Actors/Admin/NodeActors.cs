using Akka.Actor;
using QuilActors.Actors.Alerts;
using QuilActors.Actors.Audit;
using QuilActors.Actors.Logs;
using QuilActors.Actors.Market;

namespace QuilActors.Actors.Admin;

/// <summary>References to the top-level actors that the admin API queries.</summary>
/// <param name="Net">/user/net.</param>
/// <param name="Topics">/user/topics.</param>
/// <param name="Consensus">/user/consensus.</param>
/// <param name="Shards">/user/shards.</param>
/// <param name="Files">/user/os/files.</param>
sealed record NodeActors(
    IActorRef Net, IActorRef Topics, IActorRef Consensus, IActorRef Shards, IActorRef Files)
{
    /// <summary>/user/lookups.</summary>
    public IActorRef Lookups { get; init; } = ActorRefs.Nobody;

    /// <summary>/user/keys.</summary>
    internal IActorRef Keys { get; init; } = ActorRefs.Nobody;

    /// <summary>/user/upgrade.</summary>
    internal IActorRef Upgrade { get; init; } = ActorRefs.Nobody;

    /// <summary>Null for a node without /user/audit.</summary>
    internal AuditTrail? Audit { get; init; }

    /// <summary>Null for a node without /user/reporter.</summary>
    internal HealthSurvey? Survey { get; init; }

    /// <summary>Null for a node without /user/logs.</summary>
    internal LogArchive? Logs { get; init; }

    /// <summary>/user/market.</summary>
    internal IActorRef Market { get; init; } = ActorRefs.Nobody;

    /// <summary>Pays on the market that the account has joined; null for a node without /user/market-wallet.</summary>
    internal MarketPayer? Payer { get; init; }

    /// <summary>/user/storage.</summary>
    internal IActorRef Storage { get; init; } = ActorRefs.Nobody;

    /// <summary>/user/wallet.</summary>
    public IActorRef Wallet { get; init; } = ActorRefs.Nobody;

    /// <summary>/user/comms.</summary>
    public IActorRef Comms { get; init; } = ActorRefs.Nobody;

    /// <summary>/user/mix.</summary>
    public IActorRef Mix { get; init; } = ActorRefs.Nobody;
}
