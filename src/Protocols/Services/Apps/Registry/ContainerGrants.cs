using System.Text.Json;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Gives each container of a new version its <see cref="ContainerGrant"/>. Whoever chooses a container's files
/// could become its root through a set-id program, so those of a deploy token count only where that gains nothing.
/// That must hold for the new version too, since a token may return to it after the app has lost its root.</summary>
static class ContainerGrants
{
    /// <param name="live">With the secrets of its stack; null for a new app.</param>
    public static AppProcess Apply(AppProcess? live, AppProcess next, bool isByToken)
    {
        return next with
        {
            Grant = next.Image is null ? null
                : isByToken && live is not null && RunsAsRoot(live) && RunsAsRoot(next) ? live.Grant
                : Fresh(next.Grant),
            Stack = next.Stack is not { } stack ? null
                : stack with { Services = [.. stack.Services.Select(one => one with { Grant = GrantOf(one) })] },
        };

        // An unchanged service keeps its grant, and so need not restart.
        ContainerGrant? GrantOf(StackService service) => live?.Stack?.Find(service.Name) switch
        {
            { } had when isByToken && MayBeRoot(had) && MayBeRoot(service) => had.Grant,
            { } had when (isByToken || had.Grant is null) && TextOf(had) == TextOf(service) => had.Grant,
            _ => Fresh(service.Grant),
        };

        // A copy of a token's version, such as a branch, still has the token's files.
        ContainerGrant Fresh(ContainerGrant? copied)
            => isByToken ? ContainerGrant.Token : copied ?? ContainerGrant.Full;
    }

    /// <summary>Whether it starts as root, and may change to every user and group.</summary>
    public static bool IsAnyUser(StackService service) => ServiceRules.IsRoot(service.User ?? service.Image?.User)
        && !service.DroppedCapabilities.Any(name => name is "SETUID" or "SETGID");

    static bool MayBeRoot(StackService service) => IsAnyUser(service) || service.NoNewPrivileges == false;

    static bool RunsAsRoot(AppProcess process) => process.WantsContainer && ServiceRules.IsRoot(process.Image!.User);

    static string TextOf(StackService service) => JsonSerializer.Serialize(
        service with { Grant = null, Networks = null, IsInternal = null, Processors = null, Threads = null },
        AppJson.Default.StackService);
}
