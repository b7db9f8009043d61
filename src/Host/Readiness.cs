using QuilActors.Actors.Admin;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;

namespace QuilActors.Host;

/// <summary>Why a node should get no work although it follows its chain: shards that still start, no quorum, or a
/// disk that is nearly full.</summary>
/// <param name="self">This node's peer id.</param>
/// <param name="disk">Free and all bytes of the disk that holds the data folder.</param>
sealed class Readiness(AdminFeed feed, Genesis genesis, string self, Func<(long Free, long Total)> disk)
{
    /// <summary>Least part of the disk that must be free, in percent.</summary>
    public const int FreePercentMin = 5;

    readonly HashSet<string> _first =
        [.. genesis.MemberKeys.Select(key => PeerId.FromEd25519(key.ToArray()).ToString())];

    /// <summary>The disk of <paramref name="folder"/>.</summary>
    public static Func<(long Free, long Total)> DiskOf(string folder)
    {
        var drive = new DriveInfo(Path.GetFullPath(folder));
        return () => (drive.AvailableFreeSpace, drive.TotalSize);
    }

    /// <summary>How many of these can be heard.</summary>
    internal static int HeardOf(IEnumerable<PeerView> peers, HashSet<string> members)
        => peers.Count(peer => peer.SilentSeconds is null && members.Contains(peer.Id));

    /// <summary>A line for each reason; none when the node is ready.</summary>
    public IReadOnlyList<string> Reasons()
    {
        var reasons = new List<string>();
        if (!feed.AreShardsRead)
            reasons.Add("the shards are starting");
        HashSet<string> members = feed.Members is not { } known ? _first
            : [.. known.Items.Where(static one => one.State == nameof(MemberState.Active)).Select(one => one.PeerId)];
        var present = HeardOf(feed.Peers, members) + (members.Contains(self) ? 1 : 0);
        if (members.Count > 0 && present <= members.Count / 2)
        {
            reasons.Add(
                $"no quorum: {present} of {members.Count} members are here, {members.Count / 2 + 1} are needed");
        }
        var (free, total) = disk();
        if (total > 0 && free * 100 <= total * FreePercentMin)
            reasons.Add($"the disk has {free * 100 / total} % free, more than {FreePercentMin} % are needed");
        return reasons;
    }
}
