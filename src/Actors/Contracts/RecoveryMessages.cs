using QuilActors.Protocols.Admin;

namespace QuilActors.Actors;

/// <summary>A request about recovery points to /user/storage of any member. The answer is an
/// <see cref="AccountStatusView"/> or <see cref="StorageRefused"/>.</summary>
abstract record RecoveryCommand;

sealed record GetAccountStatus : RecoveryCommand;

/// <summary>Answered once the holders have a recovery point with all writes acknowledged before this request.</summary>
/// <param name="Force">Continue with the members' data although the holders have newer data.</param>
sealed record MakeRecoveryPoint(bool Force = false) : RecoveryCommand
{
    /// <summary>All unstriped blocks are uploaded first.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromDays(1);
}
