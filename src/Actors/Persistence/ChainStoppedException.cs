namespace QuilActors.Actors.Persistence;

/// <summary>A part of the chain has stopped and cannot recover by itself.</summary>
class ChainStoppedException(string message) : Exception(message);
