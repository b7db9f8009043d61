using QuilActors.Host.Setup;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Doctor;

/// <summary>The nodes of a home that left the network or were replaced, and so are not expected to run.</summary>
static class FormerMembers
{
    public static HashSet<string> In(DevnetLayout layout, MembersView? members)
        => members is null ? [] : Among(
            layout.Nodes.ToDictionary(static node => node.Name, static node => File.Exists(node.KeyFile)
                ? Try<Bytes32?>(() => NodeKeys.PublicKeyOf(node.KeyFile))
                : null),
            members.Items, Try(() => GenesisSetup.Read(layout.GenesisFile).Recovery?.MemberKeys));

    /// <param name="keys">Public keys by node name; null for a lost key.</param>
    /// <param name="kept">The members that the newest recovery kept; null if there was none.</param>
    internal static HashSet<string> Among(
        Dictionary<string, Bytes32?> keys, IReadOnlyList<MemberView> members, IReadOnlyList<Bytes32>? kept)
        => [.. keys.Where(node =>
        {
            // A node without its key may be any member that no other node here accounts for.
            var own = members.Where(member => node.Value is { } key
                ? member.PublicKey == key
                : !keys.ContainsValue(member.PublicKey)).ToList();
            // A member evicted only for inactivity rejoins when it is started.
            return own.Count > 0 && own.TrueForAll(member
                => member.State is nameof(MemberState.Left) or nameof(MemberState.Kicked)
                    || (member.State == nameof(MemberState.Evicted)
                        && (node.Value is null || kept?.Contains(member.PublicKey) == false)));
        }).Select(static node => node.Key)];

    static T? Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is SetupException or IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }
}
