using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Simulation.Tests.Joining;

/// <summary>How a server finds the members and their chain after a long time.</summary>
[Trait("speed", "slow")]
public sealed class ReturnTests
{
    [Fact]
    public void Servers_that_an_earlier_release_left_behind_a_lone_leader_catch_up()
    {
        using var sim = new JoinWorld(adjust: settings => settings with
        { Level = ChainLevel.Resilience, Chain = settings.Chain with { PeersToLeadMin = 0 } });
        SimServer[] late = [sim.Join(), sim.Join()];
        Assert.All(late, server => server.Kill());
        sim.RunUntilPruned(sim.Standing.Head + 10);

        Assert.All(late, RestartWithOnlyNames);

        sim.AssertRecovers();
    }

    [Fact]
    public void Members_find_each_other_without_any_address_in_their_settings()
    {
        using var sim = new JoinWorld(adjust: settings => settings with { Dials = 0 });
        SimServer[] all = [sim.First, sim.Join(), sim.Join()];
        sim.Run(20);
        Assert.All(all[1..], other => Assert.NotEmpty(sim.First.Members!.AddressesOf(other.Key)));

        Assert.All(all, server => server.Restart());
        sim.AssertRecovers();

        Assert.All(all, RestartWithOnlyNames);
        sim.AssertRecovers();
    }

    [Fact]
    public void A_server_that_was_away_during_a_replacement_takes_part_in_the_next_removal()
    {
        using var sim = new JoinWorld();
        var (second, third, away) = (sim.Join(), sim.Join(), sim.Join());
        away.Kill();
        sim.Until(() => !sim.Standing.ActiveKeys.Contains(away.Key));
        sim.Destroy(sim.First);
        sim.Remove("n1", second);
        sim.RunUntilPruned(sim.Standing.Head);

        away.Restart();
        sim.Until(() => sim.Standing.ActiveKeys.Contains(away.Key) && sim.HasJoined(away));
        Assert.Equal(second.Genesis!.Recovery!.ToJson(), away.Genesis!.Recovery?.ToJson());
        sim.Destroy(third);
        sim.Remove("n3", second);

        sim.AssertRecovers();
    }

    [Fact]
    public void A_join_skips_the_retained_frames_and_still_proves_the_voters_to_light_clients()
    {
        using var sim = new JoinWorld(adjust: settings => settings with { Keep = new KeepRule(Frames: 240) });
        sim.Join();
        sim.Join();
        var old = sim.Standing.Head;
        sim.Run(120);

        var last = sim.Join();
        sim.Run(120);

        var chain = last.View.Actors.Consensus;
        Assert.IsType<ChainFrame>(sim.Ask<object>(sim.First.View.Actors.Consensus, new GetFrame(old)));
        Assert.IsType<ChainFrameMissing>(sim.Ask<object>(chain, new GetFrame(old)));
        var proof = sim.Ask<FinalProof>(chain, GetFinalProof.Instance).Certificate!;
        Assert.Equal(4, sim.Ask<LightRead>(chain, new GetLight(default, proof)).Trail?.Voters(last.Genesis!).Length);
    }

    [Fact]
    public void A_server_that_is_alone_stops_making_frames_and_then_pulses()
    {
        using var sim = new JoinWorld();
        var second = sim.Join();
        sim.Destroy(second);
        var head = sim.Standing.Head;
        sim.Run(4_000);

        var status = sim.Ask<ChainStatus>(sim.First.View.Actors.Consensus, GetChainStatus.Instance);
        Assert.Equal(head, status.Head!.Number);
        Assert.Equal(status.Head.MasterNumber + ConsensusLimits.ReelFrames, status.MasterNumber);
        second.Restart();
        sim.AssertRecovers();
    }

    /// <summary>As after the upgrade from a release that stored no directory.</summary>
    static void RestartWithOnlyNames(SimServer server)
    {
        server.Members = MemberDirectory.OfKeys(server.Genesis!.Filter, server.ReadNames().Values);
        server.Restart();
    }
}
