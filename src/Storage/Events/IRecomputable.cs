namespace QuilActors.Storage.Events;

/// <summary>An event that its actor derives again if a crash loses it. A SQLite journal confirms it at once, and stores
/// it with the next commit (write-behind). Never use it for a vote, a signature or a user's data.</summary>
interface IRecomputable;

/// <summary>An event of a projection. No other stream refers to it, so it may lag behind their commits.</summary>
interface IProjected : IRecomputable;
