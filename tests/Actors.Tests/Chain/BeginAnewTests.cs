using Akka.Actor;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;

namespace QuilActors.Actors.Tests.Chain;

/// <summary>Where no peer has the frames that come next, a node goes on from a frame that most members give alike.
/// </summary>
public class BeginAnewTests
{
    /// <summary>Nodes that keep 40 frames and prove storage; the last one has missed 150 frames.</summary>
    static ChainWorld World(int members, bool isNew = false)
    {
        var world = new ChainWorld(members, orderDelay: 2)
        {
            ReelFrames = 16,
            SnapshotFrames = 8,
            Keep = new KeepRule(Frames: 40),
        };
        world.Start([.. Enumerable.Range(0, isNew ? members - 1 : members)]);
        Assert.True(world.Run(60, () => world.Nodes[0].Head >= 5));
        world.Nodes[0].Consensus.Tell(new SubmitRequest(world.ShardRequest(20, 1, 1, 60)), ActorRefs.NoSender);
        Assert.True(world.Run(60, () => world.Nodes[0].Head >= 25));
        if (!isNew)
            world.Nodes[^1].Kill();
        Assert.True(world.Run(600, () => world.Nodes[0].Head >= 175));
        return world;
    }

    static bool IsInStep(ChainWorld world)
        => world.Nodes[^1].IsRunning && world.Nodes[^1].Status().HeadSelector == world.Nodes[0].Status().HeadSelector;

    static void AssertSameBooks(ChainWorld world)
    {
        ChainNetworkTests.AssertLedgersAgree(world);
        var books = world.Running.Select(node => node.Earnings().Provers
            .Select(prover => (prover.Prover, Units: prover.AccruedUnits + prover.ConfirmedUnits, prover.ProofsAccepted,
                prover.ProofsMissed)));
        Assert.All(books, book => Assert.Equal(books.First(), book));
        Assert.Contains(books.First(), prover => prover.ProofsAccepted > 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("speed", "slow")]
    public void A_node_whose_next_frames_nobody_has_comes_in_step(bool isNew)
    {
        using var world = World(4, isNew);
        var node = world.Nodes[3];
        world.Start(3);
        Assert.True(world.Run(60, () => IsInStep(world)), node.Status().ToString());
        Assert.InRange(node.Ask<ChainFrameMissing>(new GetFrame(30)).KeptFrom!.Value, 100UL, node.Head);
        world.Run(5);
        AssertSameBooks(world);
        // It leads, lets old frames go and starts again as any other.
        Assert.True(world.Run(200, () => node.Status().FramesMade > 5));
        Assert.True(world.Run(200, () => node.Journal.Stream("chain/").First > 100));
        world.Run(0.1);
        node.Kill();
        world.Start(3);
        Assert.True(world.Run(30, () => IsInStep(world)));
        AssertSameBooks(world);
        Assert.Empty(node.Facts.OfType<ChainStopped>());
        Assert.All(world.Published, made => Assert.Single(made.Value));
    }

    /// <summary>With each of these events it is killed once, and some more times soon after.</summary>
    [Fact]
    [Trait("speed", "slow")]
    public void Killed_at_any_moment_while_it_begins_anew_it_comes_in_step_all_the_same()
    {
        using var world = World(4);
        var node = world.Nodes[3];
        node.Journal.DeletionsLeft = 1;
        world.Start(3);
        Assert.True(world.Run(60, () => node.Journal.DeletionsLeft == 0));
        node.Kill();
        node.Journal.DeletionsLeft = int.MaxValue;
        foreach (var begun in new[] { "chain.begun/2", "master.begun/1", "ledger.begun/2", "scores.begun/1" })
        {
            world.Start(3);
            Assert.True(world.Run(60, () => node.Journal.Stored.ContainsKey($"qa.{begun}")), begun);
            node.Kill();
            for (var moment = 0; moment < 5; moment++)
            {
                world.Start(3);
                world.Run(0.01 * moment);
                node.Kill();
            }
        }
        world.Start(3);
        Assert.True(world.Run(60, () => IsInStep(world)), node.Status().ToString());
        world.Run(5);
        AssertSameBooks(world);
        Assert.Empty(node.Recovered.Different);
        Assert.Empty(node.Facts.OfType<ChainStopped>());
    }

    [Fact]
    public void What_an_earlier_version_began_anew_with_is_read()
    {
        using var world = World(4);
        var (node, read) = (world.Nodes[3], new List<string>());
        world.Start(3);
        Assert.True(world.Run(60, () => node.Journal.Stored.ContainsKey("qa.scores.begun/1")));
        node.Kill();
        node.Journal.Reading = row =>
        {
            var earlier = row.Manifest switch
            {
                // An anchor has what the first version had: the start alone.
                "qa.chain.begun/2" => new CompressedCodec<AnchorKept>("").Encode(new AnchorKept(
                    ((ChainBegun)new CompressedCodec<ChainBegun>("").Decode(row.Message)).Start)),
                "qa.ledger.begun/2" => row.Message[..^sizeof(ulong)],
                _ => null,
            };
            if (earlier is null)
                return row;
            read.Add(row.Manifest);
            return row with { Manifest = row.Manifest.Replace('2', '1'), Message = earlier };
        };
        world.Start(3);
        Assert.True(world.Run(60, () => IsInStep(world)), node.Status().ToString());
        Assert.Equal(["qa.chain.begun/2", "qa.ledger.begun/2"], read.Distinct().Order());
        world.Run(5);
        AssertSameBooks(world);
    }

    [Fact]
    public void Without_enough_members_it_says_what_is_missing_and_waits()
    {
        // Its empty journal cannot tell whether a market has opened, so one member is not enough.
        using var world = World(3, isNew: true);
        world.Nodes[1].Kill();
        world.Start(2);
        world.Run(60);

        Assert.Contains("1 of 2", world.Nodes[2].Status().Reason, StringComparison.Ordinal);
        var status = world.Nodes[2].Status();
        Assert.Equal(ChainPhase.Degraded, status.Phase);
        Assert.StartsWith($"NoHistory: no peer has frame {status.Head!.Number + 1} any more", status.Reason,
            StringComparison.Ordinal);
        world.Start(1);
        Assert.True(world.Run(60, () => IsInStep(world)), world.Nodes[2].Status().ToString());
        world.Run(5);
        AssertSameBooks(world);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void One_member_suffices_if_the_absent_ones_cannot_have_revoked_it(int members, bool suffices)
    {
        using var world = World(members);
        foreach (var absent in world.Nodes.Skip(1).SkipLast(1))
            absent.Kill();

        world.Start(members - 1);

        Assert.Equal(suffices, world.Run(60, () => IsInStep(world)));
    }

    [Fact]
    public void What_fewer_than_half_of_the_members_give_is_not_taken()
    {
        using var world = World(4);
        // Nobody knows whose snapshot it is: it is whole, and says that somebody earned more.
        world.Nodes[0].Lie = message => message is StartPart part && Canonical.TryRead<ChainStart>(
            part.Bytes.Span, out var start) ? Forged(part, start) : message;
        world.Start(3);
        Assert.True(world.Run(60, () => IsInStep(world)), world.Nodes[3].Status().ToString());
        world.Run(5);
        AssertSameBooks(world);
    }

    [Fact]
    public void A_member_that_sends_wrong_bytes_under_the_right_digest_does_not_block_the_sync()
    {
        using var world = World(3);
        // The download starts with the lowest peer id.
        world.Nodes.Take(2).MinBy(node => node.Identity.PeerId)!.Lie = message
            => message is StartPart part ? part with { Bytes = new byte[part.Bytes.Length] } : message;
        world.Start(2);
        Assert.True(world.Run(60, () => IsInStep(world)), world.Nodes[2].Status().ToString());
    }

    static StartPart Forged(StartPart part, ChainStart start)
    {
        var bytes = Canonical.ToArray(start with
        {
            Tallies = [.. start.Tallies.Select(tally => tally with { Accepted = tally.Accepted + 1_000 })],
        });
        var digest = new Protocols.Wire.Bytes32(System.Security.Cryptography.SHA256.HashData(bytes));
        return part with { Bytes = bytes, Digest = digest, BytesTotal = (uint)bytes.Length };
    }
}
