using Akka.Actor;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Chain;

/// <summary>A part of the chain has stopped and cannot recover by itself.</summary>
public class ChainStoppedException(string message) : Exception(message);
