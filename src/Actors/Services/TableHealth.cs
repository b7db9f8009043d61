using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Backups;

namespace QuilActors.Actors.Services;

/// <summary>To /user/os. It does not start a table that is not in use. Answer: <see cref="TableHealth"/>.</summary>
sealed record GetTableHealth : IDeadLetterSuppression;

[Secret]
sealed record TableHealth(bool LacksLeader, string? SpaceProblem = null, BackupPlan? Backups = null);
