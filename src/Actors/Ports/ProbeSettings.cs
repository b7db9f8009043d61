using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors;

/// <summary>What the probes of a whole node need to know.</summary>
/// <param name="Founders">The members until the chain has been read.</param>
sealed record ProbeSettings(IReadOnlyList<Bytes32> Founders, ShardPlacement Placement, bool HasServices);
