using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Spaces;

namespace QuilActors.Client.Private;

/// <summary>A chat or a graph that a few people share, and that the servers cannot read.</summary>
[Experimental(Experiments.Diagnostic)]
public abstract class PrivateSpace
{
    internal PrivateSpace(PrivateClient client, Space space) => (Client, Space) = (client, space);

    /// <summary>The user's own name for the space.</summary>
    public string Name => Space.Label;

    internal PrivateClient Client { get; }

    internal Space Space { get; }

    internal TimeSpan? Keep => Space.Settings is { Keep.Ticks: > 0 } settings ? settings.Keep : null;

    /// <summary>Reads what others have written, and completes an interrupted write of this device.</summary>
    public virtual Task SyncAsync(CancellationToken cancel = default) => Space.SyncAsync(cancel);

    /// <summary>Returns a link for one use within seven days. It cancels an unused link for the same guest.</summary>
    /// <param name="guest">The name under which all members see the guest.</param>
    /// <param name="isAdmin">Whether the guest may invite and remove members.</param>
    /// <param name="page">The page of a web app that opens the link.</param>
    public Task<string> InviteAsync(
        string guest, bool isAdmin = false, Uri? page = null, CancellationToken cancel = default)
        => Client.InviteAsync(Space, guest, isAdmin, WelcomePurpose.Join, page, cancel);

    /// <summary>Removes a member or an unused invitation. That member can read and write nothing later.</summary>
    /// <param name="member">Its name or its fingerprint.</param>
    public Task RemoveAsync(string member, CancellationToken cancel = default) => Space.ChangeAsync(async author =>
    {
        if (await author.RemoveAsync(member, cancel) is null)
        {
            throw new PrivateException(PrivateError.NotFound, $"{Space.Title} has no member '{member}'",
                "give the exact name or the fingerprint, which `quil private who NAME` lists");
        }
    }, cancel);

    /// <summary>Synchronizes, and returns the members and the end of the log.</summary>
    public async Task<SpaceInfo> WhoAsync(CancellationToken cancel = default)
    {
        await Space.SyncAsync(cancel);
        using var visit = await Space.VisitAsync(cancel);
        return new(PrivateMember.AllOf(visit.State), visit.State.Next - 1, visit.State.Previous.ToString(),
            Space.Usage.Bytes, Space.Usage.BytesMax, Space.Folder.Bytes);
    }

    /// <summary>Replaces the user's keys. In a forgetful chat, that locks out a thief who has only listened.</summary>
    public Task HealAsync(CancellationToken cancel = default)
        => Space.ChangeAsync(author => author.HealAsync(cancel), cancel);

    /// <summary>Leaves the space, and erases it from the user's devices.</summary>
    public Task LeaveAsync(CancellationToken cancel = default) => Client.LeaveAsync(Space, isForced: false, cancel);

    /// <summary>Deletes the space from the relay for all members, and from the user's devices. It needs an admin.
    /// </summary>
    public Task DeleteAsync(CancellationToken cancel = default) => Client.DeleteAsync(Space, cancel);

    /// <summary>Writes what the device has read, without synchronizing: a chat as lines of JSON, a graph as N-Quads.
    /// </summary>
    public abstract Task ExportAsync(TextWriter output, CancellationToken cancel = default);

    /// <summary>Writes what the device has read to a new space of the same class.</summary>
    internal abstract Task CopyToAsync(PrivateSpace target, CancellationToken cancel);

    internal virtual ValueTask CloseAsync() => ValueTask.CompletedTask;
}

/// <summary>A space as one device has read it.</summary>
/// <param name="Members">The members, the oldest first.</param>
/// <param name="Position">The position of the last entry.</param>
/// <param name="Hash">Its hash. Devices with the same hash at the same position have been shown the same log.</param>
/// <param name="Bytes">What the space takes on the relay.</param>
/// <param name="BytesMax">What it may take there.</param>
/// <param name="LocalBytes">What it takes on this device.</param>
public sealed record SpaceInfo(
    IReadOnlyList<PrivateMember> Members, long Position, string Hash, long Bytes, long BytesMax, long LocalBytes);

/// <summary>How a member belongs to a space.</summary>
public enum MemberStanding
{
    /// <summary>It has joined.</summary>
    Active,

    /// <summary>Nobody has used its link yet.</summary>
    Invited,

    /// <summary>It stands for the user's recovery key.</summary>
    Recovery,

    /// <summary>It has left, and the next writer removes it.</summary>
    Left,
}

/// <summary>A member of a space, or a device of a user.</summary>
/// <param name="Name">The name that its inviter gave it.</param>
/// <param name="Standing">Whether it has joined.</param>
/// <param name="IsAdmin">Whether it may invite and remove members.</param>
/// <param name="IsSelf">Whether it is this device's member.</param>
/// <param name="Fingerprint">A hash of its present keys, for comparison with its owner.</param>
public sealed record PrivateMember(string Name, MemberStanding Standing, bool IsAdmin, bool IsSelf, string Fingerprint)
{
    internal static PrivateMember[] AllOf(SpaceState state) => [.. state.Members.Select(one => new PrivateMember(
        one.Name, StandingOf(one), one.IsAdmin, one.Number == state.Self, one.Keys.Fingerprint))];

    static MemberStanding StandingOf(SpaceMember member) => member.Standing switch
    {
        Protocols.Spaces.Standing.Active => MemberStanding.Active,
        Protocols.Spaces.Standing.Invited => MemberStanding.Invited,
        Protocols.Spaces.Standing.Permanent => MemberStanding.Recovery,
        _ => MemberStanding.Left,
    };
}
