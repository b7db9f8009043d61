using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;
using QuilActors.Simulation.Tests.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Catalog;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

/// <summary>Revocation and rotation on whole nodes.</summary>
public sealed class RotationTests
{
    [Fact]
    public void A_revoked_member_that_keeps_running_gets_nothing_through_one_that_was_offline()
    {
        using var sim = new RecoveryWorld(members: 5, holders: 0, dials: 4);
        SimNode[] majority = [.. sim.World.Nodes.Take(3)];
        var (offline, stolen) = (sim.World.Nodes[3], sim.World.Nodes[4]);
        sim.Put("before", "old");
        offline.Crash(CrashMode.LoseUnsynced);
        Change(sim, new RevokeNode(KeyOf(sim, stolen)));
        Rotate(sim, [.. majority, offline]);
        var blocks = stolen.Blobs.Hashes.ToList();
        sim.Put("after", "new");

        var heal = sim.World.Net.Partition(majority, [offline, stolen]);
        offline.Start();
        sim.Run(10);
        Assert.False(RingOf(offline).Trusts(KeyOf(sim, stolen)));
        Ask<FilesFailed>(sim, stolen, actors => actors.Files, new DeleteObject("docs", "before"));
        heal();
        Reach(sim, stolen, MemberState.Kicked);

        sim.Member = offline;
        Assert.Equal(("old", "new"), (sim.Get("before"), sim.Get("after")));
        sim.Serve("sqs", "CreateQueue", new() { ["QueueName"] = "later" });
        Assert.Equal(blocks, stolen.Blobs.Hashes);
        Assert.Equal((0u, true), (RingOf(stolen).Current.Epoch, RingOf(stolen).View.IsExcluded));
        Assert.Equal(KeyResult.Refused, Try(sim, new AdmitNode(KeyOf(sim, stolen))).Result);
    }

    [Fact]
    public void A_member_that_may_have_missed_a_revocation_takes_no_streams_of_apps()
    {
        using var net = new AppNetwork(nodes: 4);
        SimNode[] nodes = [.. net.World.Nodes];
        nodes[0].Crash(CrashMode.KeepJournal);
        var heal = net.World.Net.Partition(nodes[..2], nodes[2..]);
        nodes[0].Start();
        net.Run(5);
        var directory = net.Ask<AppRuntime>(new GetAppRuntime(HasApp: true)).MemberDirectory;
        var peer = net.House.IdentityOf(nodes[1]).PublicKey;

        Assert.Null(directory.Find(peer));
        heal();
        Assert.True(net.World.RunUntil(() => directory.Find(peer) is not null, TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void Later_objects_and_later_parts_of_an_open_upload_need_the_new_key()
    {
        using var sim = new RecoveryWorld(holders: 0);
        var (old, text) = (RingOf(sim.Member).Current, new string('x', 100_000));
        var (content, md5) = (Encoding.UTF8.GetBytes(text), MD5.HashData(Encoding.UTF8.GetBytes(text)));
        sim.Put("before", "old");
        var upload = Files<UploadBegun>(new BeginUpload("docs", "parts", "", FilesLimits.NoNotes) { Multipart = true });

        Rotate(sim, [sim.Member]);
        sim.Put("after", "new");
        var part = Files<PartBegun>(new BeginPart(upload.UploadId, 1)).PartUploadId;
        Files<BlockStored>(new StoreBlock(part, 0, content));
        Files<PartStored>(new CompletePart(part, md5, (ulong)content.Length));
        Files<ObjectStored>(new CompleteMultipart(upload.UploadId, [new(1, md5)]));
        sim.KillMembers();
        sim.Member.Start();
        sim.Run(5);

        Assert.Equal(("old", "new", text), (sim.Get("before"), sim.Get("after"), sim.Get("parts")));
        RingOf(sim.Member).Publish(old, RingOf(sim.Member).View);
        Assert.Equal("old", sim.Get("before"));
        Assert.All(["after", "parts"], key => Assert.Equal(FilesError.Integrity,
            Files<FilesFailed>(new ReadBlock(Files<ObjectInfo>(new HeadObject("docs", key)), 0)).Error));

        T Files<T>(object request) => Ask<T>(sim, sim.Member, actors => actors.Files, request);
    }

    [Fact]
    public void After_a_rotation_a_node_with_the_cluster_key_joins_only_once_it_is_admitted()
    {
        using var sim = new RecoveryWorld(members: 2, holders: 0);
        Rotate(sim, [.. sim.World.Nodes]);
        sim.Put("after", "new");
        var node = sim.World.AddNode(sim.Member.Build);
        sim.Run(10);
        Ask<MembershipStatus>(
            sim, node, actors => actors.Consensus, new SetDesiredMembership(DesiredMembership.Member));

        sim.Run(60);
        var waiting = Ask<MembershipStatus>(sim, node, actors => actors.Consensus, GetMembers.Instance);
        Assert.Null(waiting.State);
        Assert.Contains($"quil shard admit {KeyOf(sim, node)}", waiting.WaitsFor, StringComparison.Ordinal);

        Change(sim, new AdmitNode(KeyOf(sim, node)));
        Reach(sim, node, MemberState.Active);
        sim.Member = node;
        Assert.Equal("new", sim.Get("after"));
    }

    [Fact]
    [Trait("speed", "slow")]
    public void The_campaign_passes()
    {
        var catalog = new SimCatalog();
        var scenario = ScenarioReader.File(Path.Combine(AppContext.BaseDirectory, "sim", "rotation.conf"), catalog);

        var result = new Campaign(scenario, catalog).Run(1, (ulong)Tier.Count(fast: 2, all: 2, soak: 200));

        Assert.All(result.Runs, run => Assert.True(run.ExitCode == 0, run.Differs ?? run.Failure?.Report));
        Assert.Empty(result.NeverHit.Intersect(["key-rotated", "key-change-missed", "key-change-interrupted"]));
    }

    static Bytes32 KeyOf(RecoveryWorld sim, SimNode node) => sim.Network.IdentityOf(node).PublicKey;

    static NodeKeyRing RingOf(SimNode node) => ((HouseView)node.View!).Keys!;

    static void Rotate(RecoveryWorld sim, SimNode[] members) => Change(sim, new RotateKey(
        new SimOwner(sim.Network, sim.World.Stream("owner")).Rotate(1, members.Select(node => KeyOf(sim, node)))));

    static void Change(RecoveryWorld sim, ChangeKeys change) => Assert.Equal(new(KeyResult.Done), Try(sim, change));

    static KeyOutcome Try(RecoveryWorld sim, ChangeKeys change)
        => Ask<KeyOutcome>(sim, sim.Member, actors => actors.Keys, change);

    static void Reach(RecoveryWorld sim, SimNode node, MemberState state)
    {
        for (var polls = 0; polls < 40 && !HasReached(); polls++)
            sim.Run(5);
        Assert.True(HasReached(), $"{node} did not become {state}");
        sim.Run(5);

        bool HasReached() => Ask<MembershipStatus>(sim, sim.Member, actors => actors.Consensus, GetMembers.Instance)
            .KeysOf(one => one == state).Contains(KeyOf(sim, node));
    }

    static T Ask<T>(RecoveryWorld sim, SimNode node, Func<NodeActors, IActorRef> target, object request)
        => Assert.IsType<T>(sim.World.Await(
            () => Asking.Ask<object>(target(((HouseView)node.View!).Actors), request, Deadlines.Files),
            TimeSpan.FromMinutes(2)));
}
