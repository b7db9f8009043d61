using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Dispatch;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Topics;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>What a burst of requests costs whole nodes, and what does not wait for it.</summary>
public class BurstTests
{
    const int Count = 30;

    [Fact]
    public void Each_node_verifies_a_request_once_although_leaders_are_late()
    {
        using var world = Started(3);
        // The frames of these two arrive after the next leader's turn has opened.
        world.Slow[0] = world.Slow[1] = TimeSpan.FromSeconds(1.5);
        foreach (var request in Transfers(world))
            world.Nodes[2].Consensus.Tell(new SubmitRequest(request), ActorRefs.NoSender);
        world.Run(12);
        world.Slow.Clear();
        world.Run(8);
        Assert.Contains(world.Published.Keys.CountBy(static frame => frame.Parent), static made => made.Value > 1);
        Assert.All(world.Nodes, node =>
        {
            Assert.Equal(Count, node.Facts.OfType<RequestExecuted>().DistinctBy(static one => one.RequestHash).Count());
            Assert.Equal(Count, Counter(world, node, "verified requests"));

            // Once for each branch, of which every member makes at most one.
            Assert.InRange(Counter(world, node, "executed requests"), Count, world.Nodes.Count * Count);
        });
    }

    [Fact]
    public void A_frame_brings_requests_that_gossip_has_not_and_a_restart_verifies_none()
    {
        using var world = Started(2);
        var node = world.Nodes[1];
        Part(world, world.Nodes[0]).Tell(new RequeueRequests(Transfers(world)), ActorRefs.NoSender);
        Assert.True(world.Run(30, () => node.Facts.OfType<RequestExecuted>().Count() == Count));
        Assert.Equal(Count, Counter(world, node, "verified requests"));
        node.Kill();
        node.Start();
        world.Run(3);
        Assert.Equal(0, Counter(world, node, "verified requests"));
        Assert.Equal(Count, Counter(world, node, "executed requests"));
    }

    [Fact]
    public void The_signatures_of_a_frame_are_verified_outside_the_reel()
    {
        using var world = Started(2);
        var node = world.Nodes[1];
        Part(world, node, "reel", "requests").Suspend();
        Part(world, world.Nodes[0]).Tell(new RequeueRequests(Transfers(world)), ActorRefs.NoSender);
        Assert.True(world.Run(30, () => world.Nodes[0].Facts.OfType<RequestExecuted>().Any()));
        Assert.Equal(0, Counter(world, node, "verified requests"));
        Part(world, node, "reel", "requests").Resume();
        Assert.True(world.Run(1, () => Counter(world, node, "verified requests") == Count));
    }

    [Fact]
    public void A_wrong_signature_is_refused_although_its_hash_is_pooled()
    {
        using var world = Started(2);
        var (node, request) = (world.Nodes[0], Transfers(world)[0]);
        var forged = request.Signed(world.Nodes[1].Identity.Seed);
        Assert.IsType<RequestAccepted>(node.Ask<object>(new SubmitRequest(request)));
        Assert.IsType<RequestRefused>(node.Ask<object>(new SubmitRequest(forged)));
        node.Topics.Tell(
            new Publish(TopicNames.Requests(world.Genesis), Canonical.ToArray(forged)), ActorRefs.NoSender);
        world.Run(0.1);
        Assert.Single(world.Rejects);
    }

    [Fact]
    public void Queries_are_answered_while_the_coordinator_is_busy()
    {
        using var world = Started(1);
        var node = world.Nodes[0];
        var head = node.Head;
        // Suspending the actor would also suspend its children.
        var mailbox = ((ActorCell)((ActorRefWithCell)Part(world, node)).Underlying).Mailbox!;
        SuspendMailbox(mailbox);
        var status = node.Consensus.Ask<ChainStatus>(GetChainStatus.Instance, TimeSpan.FromMinutes(1));
        Assert.NotNull(node.Ask<CoinList>(new GetCoins(node.Identity.Address)).ExecutedUpTo);
        Assert.Equal(head, node.Ask<ChainFrame>(new GetFrame(head)).Header.Number);
        Assert.Equal(2, node.Ask<ChainFrames>(new ListFrames(null, 2)).Items.Count);
        Assert.Equal(head, node.Ask<FrameNode[]>(new GetBranch(head))[0].Number);
        Assert.NotEmpty(node.Earnings(history: 1).History);
        Assert.False(status.IsCompleted);

        [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "Suspend")]
        static extern bool SuspendMailbox(Mailbox mailbox);
    }

    static ChainWorld Started(int members)
    {
        var world = new ChainWorld(members, orderDelay: 2);
        world.Start();
        Assert.True(world.Run(30, () => world.Nodes[0].Head >= 4));
        return world;
    }

    static Request[] Transfers(ChainWorld world)
    {
        var (signer, body) = (world.Nodes[0].Identity, new Transfer(world.Genesis.App, world.Genesis.App));
        return [.. Enumerable.Range(0, Count).Select(nonce => new PricedRequest(body)
            .ToRequest(world.Genesis.Filter, (ulong)nonce, 500, signer.PublicKey).Signed(signer.Seed))];
    }

    /// <summary>The coordinator, or an actor below it.</summary>
    static IInternalActorRef Part(ChainWorld world, ChainNode node, params string[] path)
        => (IInternalActorRef)((IInternalActorRef)node.Consensus)
            .GetChild([$"filter-{world.Genesis.ShortFilter}", .. path]);

    static int Counter(ChainWorld world, ChainNode node, string name)
    {
        var coordinator = CellAccess.ActorOf((ActorCell)((ActorRefWithCell)Part(world, node)).Underlying);
        return int.Parse((string)((IInspectable)coordinator!).Inspect()[name]!, CultureInfo.InvariantCulture);
    }
}
