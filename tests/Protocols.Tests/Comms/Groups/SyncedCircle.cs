using System.Text;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Comms.Groups;

/// <summary>Members with a <see cref="GroupSync"/> each, and disks that can be copied and put back.</summary>
sealed class SyncedCircle(int seed)
{
    static readonly GroupSettings Settings = new();

    readonly Entropy _entropy = new SeededBytes(seed).Next;
    readonly List<(Node From, Node To, byte[] Packet)> _inFlight = [];

    public Random Random { get; } = new(seed);

    public Instant Now { get; private set; } = Instant.FromUnixMilliseconds(1_800_000_000_000);

    public List<Node> Nodes { get; } = [];

    public List<QtrMessage> Sent { get; } = [];

    public Node Add(IdentityKeys? keys = null)
    {
        Nodes.Add(new Node(keys ?? IdentityKeys.Create(_entropy, Now)));
        return Nodes[^1];
    }

    public void Found(int members, GroupPolicy policy = GroupPolicy.Admin)
    {
        var records = Enumerable.Range(0, members).Select(_ => Add().Keys.Record).ToList();
        Group.Found(Nodes[0].Keys, "club", records, Route.Mesh, policy, _entropy, out var invitation);
        Receive(Nodes[0], Nodes[0], invitation);
        Run();
    }

    public void Say(Node node, string text) => Do(node, group => group.Send(Encoding.UTF8.GetBytes(text), Now));

    public void Do(Node node, Func<Group, CommsRefused?> wish)
    {
        Assert.Null(wish(node.Group));
        Flush(node);
    }

    public void Start(Node node, NotedParts disk, bool isDetected = false)
    {
        (node.Disk, node.IsDown) = (disk.Copy(), false);
        var parts = node.Disk.Recover();
        node.Sync = Group.Restore(node.Keys, parts, Settings, _entropy, Now) is { } group ? new(group, parts) : null;
        if (isDetected)
            node.Sync?.OnRolledBack();
        Flush(node);
    }

    /// <summary>Delivers one packet, in order for each pair; some arrive twice.</summary>
    public bool Step()
    {
        var heads = _inFlight.Where(one => !one.From.IsDown && !one.To.IsDown).DistinctBy(one => (one.From, one.To));
        if (heads.ToList() is not [_, ..] ready)
            return false;
        var next = ready[Random.Next(ready.Count)];
        if (Random.Next(10) > 0)
            _inFlight.Remove(next);
        Receive(next.From, next.To, next.Packet);
        return true;
    }

    public void Run(int phases = 40)
    {
        var end = Now + phases * Settings.MeshPhase;
        for (var steps = 0; steps < 20_000; steps++)
        {
            if (Step())
                continue;
            var due = Nodes.Where(node => !node.IsDown && node.Sync?.Deadline <= end).MinBy(one => one.Sync!.Deadline);
            Now = new[] { Now, due?.Sync!.Deadline ?? end }.Max();
            if (due is null)
                return;
            due.Group.OnDeadline(Now);
            Flush(due);
        }
        Assert.Fail("the members do not come to rest");
    }

    void Receive(Node from, Node to, byte[] packet)
    {
        to.Sync ??= Group.Join(to.Keys, packet, Settings, _entropy, Now) is { } group ? new(group, null) : null;
        to.Sync?.OnPacket(from.Keys.Address, packet, Now);
        if (to.Sync?.MustAskBack(from.Keys.Address) != false && GroupPacket.AskBack(packet) is { } question)
            _inFlight.Add((to, from, question));
        Flush(to);
    }

    void Flush(Node node)
    {
        if (node.Sync is not { } sync)
            return;
        for (sync.Advance(Now); node.Group.Outbox.Recipients.ToList() is [var to, ..]; sync.Advance(Now))
        {
            var (packet, last) = sync.PacketFor(to);
            Sent.AddRange(GroupPacket.LettersOf(packet)!);
            _inFlight.Add((node, Nodes.Single(other => other.Keys.Address == to), packet));
            sync.OnQueued(to, last, Now);
        }
        while (node.Group.Unread is var (number, _, data))
        {
            node.Read.Add(Encoding.UTF8.GetString(data));
            node.Group.OnTaken(number);
        }
        sync.Store(node.Disk);
        node.Disk.Commit();
    }

    internal sealed class Node(IdentityKeys keys)
    {
        public IdentityKeys Keys => keys;

        public GroupSync? Sync { get; set; }

        public Group Group => Sync!.Group;

        public NotedParts Disk { get; set; } = new();

        public List<string> Read { get; } = [];

        public bool IsDown { get; set; }
    }
}
