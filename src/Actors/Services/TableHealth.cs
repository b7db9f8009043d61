using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.AdminTokens;
using QuilActors.Protocols.Services.Backups;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Services;

/// <summary>To /user/os. It does not start a table that is not in use. Answer: <see cref="TableHealth"/>.</summary>
sealed record GetTableHealth : IDeadLetterSuppression;

[Secret]
sealed record TableHealth(bool LacksLeader, string? SpaceProblem = null, BackupPlan? Backups = null)
{
    /// <summary>Those in this replica's log; null if the table does not run.</summary>
    public IReadOnlyList<Bytes32>? Voters { get; init; }

    public IReadOnlyList<AdminToken> LongLivedTokens { get; init; } = [];
}

/// <summary>Asks for the servers that invitations have registered, as far as this replica knows without a quorum.
/// </summary>
sealed record GetServerRows;

/// <summary>To /user/os. It needs no quorum, and does not start the table. Answer: <see cref="LocalTable"/>.</summary>
sealed record GetLocalTable : IDeadLetterSuppression;

/// <param name="Rows">They may be stale, or never commit; null if the table does not run.</param>
[Secret]
sealed record LocalTable(TableTransaction? Rows, Bytes32? Leader) : IDeadLetterSuppression;
