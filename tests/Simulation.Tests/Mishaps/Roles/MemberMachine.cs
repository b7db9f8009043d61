using QuilActors.Actors.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Mishaps;

sealed class MemberMachine(Role role, SimNode node) : Machine(node)
{
    /// <summary>The problems in <c>quil status</c> and <c>quil storage status</c>.</summary>
    public static IEnumerable<string> HealthOf(SimNode member)
        => member.View is HouseView { Feed: { Status.Health: { } health } feed }
            ? health.Issues.Select(static issue => $"{issue.Message}; {issue.Fix}").Concat(feed.Storage.Problems)
                .Select(line => $"{member}: {line}")
            : [];

    public static bool IsReady(SimNode member) => member.View is HouseView { Feed.Status.Health.Ready: true };

    public override Action Backup()
    {
        var backup = Node.Backup();
        return () => Node.ReplaceDisk(backup);
    }

    public override async Task StopAsync()
    {
        await role.Cluster.ProbeAsync(
            Node, async actors => await new MemberDrain(Node.System!, actors.Files).RunAsync(ProcessShutdown.Limit));
        await base.StopAsync();
    }

    public override void Wipe() => Node.ReplaceDisk(null);

    public override Machine Copy()
    {
        var copy = role.Network.AddCopy(Node);
        role.Servers.At(copy).Members = role.Servers.At(Node).Members;
        return new MemberMachine(role, copy);
    }

    public override void SetFull(bool isFull) => Node.Blobs.IsAtReserve = isFull;

    public override void Damage()
    {
        foreach (var hash in Node.Blobs.Hashes.ToList())
            Node.Blobs.Damage(hash, role.World.Stream("damage"));
    }

    public override int FlipBits(int victim, int victims)
    {
        var share = Node.Blobs.Hashes.Where(hash => (int)(hash.Prefix % (ulong)victims) == victim).ToList();
        share.ForEach(hash => Node.Blobs.FlipBit(hash, role.World.Stream("damage")));
        return share.Count;
    }

    public override Task<IEnumerable<string>> HealthAsync() => Task.FromResult(HealthOf(Node));
}
