using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Tests.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Rollback;

public sealed class RollbackDetectorTests
{
    static readonly Bytes32[] Keys = [Samples.Bytes(1), Samples.Bytes(2), Samples.Bytes(3)];
    static readonly Membership Three = new(Keys, Keys, 0), Founder = new(Keys[..1], Keys[..1], 0);

    readonly RollbackDetector[] _witnesses;
    ulong _runs;

    public RollbackDetectorTests() => _witnesses = [Start(node: 1), Start(node: 2)];

    [Fact]
    public void Restarts_raise_no_alarm_even_at_a_witness_that_missed_many_of_them()
    {
        var node = Start();
        Exchange(node, 2);
        for (var i = 0; i < 3 * StateHistory.RunsMax; i++)
        {
            node = Start(node.History, node.Marker);
            Assert.Equal(StateCheck.Local, node.Judge(default).Check);
            Assert.Equal(StateVerdict.Intact, Exchange(node, 1));
        }
        Assert.Equal(StateVerdict.Intact, Exchange(node, 2));
    }

    [Fact]
    public void A_validator_signs_nothing_until_a_seat_has_been_its_witness()
    {
        var node = new RollbackDetector(Keys[0], Keys[0].ToArray(), ++_runs, dialsPeers: true) { NeedsWitness = true };
        node.Start(StateHistory.Empty, default, 0, default);
        node.OnMembers(Three);
        node.OnReply(Samples.Bytes(9), default, default);

        Assert.Equal(StateCheck.Pending, node.Judge(default).Check);
        Assert.Equal(StateCheck.Pending, node.Judge(10 * RollbackDetector.Grace).Check);
        Assert.Equal(StateVerdict.Intact, Exchange(node, 1));
    }

    [Fact]
    public void A_stranger_confirms_nothing_until_the_chain_shows_that_it_is_a_member()
    {
        var (node, unknown) = (Start(), Samples.Bytes(9));
        node.OnReply(unknown, default, default);
        Assert.Equal(StateCheck.Local, node.Judge(10 * RollbackDetector.Grace).Check);

        node.OnMembers(new([.. Keys, unknown], [.. Keys, unknown], 7));
        Assert.Equal(StateCheck.Local, node.Judge(10 * RollbackDetector.Grace).Check);
        Assert.Equal(StateCheck.Confirmed, node.Judge(11 * RollbackDetector.Grace).Check);
    }

    [Fact]
    public void The_marker_and_the_folder_reveal_a_loss_without_any_peer()
    {
        var node = Start();
        var backup = node.History;
        node.Advance();
        Assert.Contains("missing", Start(null, node.Marker).Judge(default).Reason, StringComparison.Ordinal);
        Assert.Contains("older", Start(backup, node.Marker).Judge(default).Reason, StringComparison.Ordinal);
        Assert.Contains("copy", Start(node.History, folder: 2).Judge(default).Reason, StringComparison.Ordinal);
    }

    /// <summary>Release 205bd0d0 stored no history, and a database has no folder identity.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restored_journal_makes_a_learner_without_other_evidence(bool hasHistory)
    {
        var stored = hasHistory ? Start(folder: 0).History : StateHistory.Empty;
        Assert.Equal(StateParts.None, Start(stored, folder: 0).History.Learners);
        var node = new RollbackDetector(Keys[0], Keys[0].ToArray(), ++_runs, dialsPeers: false);
        node.Start(stored, default, 0, default, isRestored: true);
        Assert.Equal(StateParts.All, node.History.Learners);
    }

    [Fact]
    public void A_witness_reveals_each_restore_of_a_whole_machine_once()
    {
        var node = Start();
        var (backup, marker, episodes) = (node.History, node.Marker, new HashSet<ulong>());
        node.Advance();
        Exchange(node, 1);
        Exchange(node, 2);
        for (var i = 0; i < 3; i++)
        {
            node = Start(backup, marker);
            // The first answer is lost on its way.
            _witnesses[0].Answer(Keys[0], node.RequestFor(Keys[1])!.Value);
            var verdict = Exchange(node, 1);
            Assert.True(verdict.Learners == StateParts.All && episodes.Add(verdict.Episode));
            node.OnCaughtUp(StateParts.All, verdict.Episode);
            Assert.Equal(StateParts.None, Exchange(node, 2).Learners);
        }
    }

    [Fact]
    public void A_learner_stays_one_over_a_restart_until_each_part_has_caught_up_in_this_episode()
    {
        var node = Start(null, Start().Marker);
        node.OnCaughtUp(StateParts.Shards, node.History.Episode);
        node.OnCaughtUp(StateParts.Table, node.History.Episode + 1);
        Assert.Equal(StateParts.All & ~StateParts.Shards, Exchange(Start(node.History, node.Marker), 1).Learners);
    }

    [Fact]
    public void A_peer_cannot_invent_a_rollback()
    {
        var node = Start();
        node.OnReply(Keys[1], new WitnessReply(node.Marker.Stamp with { Counter = 99 }, 0), default);
        Assert.Equal(StateVerdict.Intact, node.Judge(default));
    }

    [Fact]
    public void The_wiped_founder_of_a_grown_network_waits_until_its_chain_has_the_current_members()
    {
        var (node, grown, later) = (Start(), Three with { Changed = 80 }, TimeSpan.FromDays(1));
        _witnesses[0].OnMembers(grown);
        Exchange(node, 1);
        node = Start(null, node.Marker, members: Founder);
        _witnesses[1].OnMembers(Founder);
        Exchange(node, 2);
        Assert.Equal(StateCheck.Pending, node.Judge(later).Check);
        Exchange(node, 1);
        Assert.Equal(StateCheck.Pending, node.Judge(later).Check);
        node.OnMembers(grown);
        Assert.Equal(StateCheck.Confirmed, node.Judge(later).Check);
    }

    [Fact]
    public void Members_that_all_lack_their_data_wait_until_one_has_some()
    {
        var node = Start(null, Start().Marker);
        _witnesses[0] = Start(null, _witnesses[0].Marker, node: 1);
        for (var run = 0; run < 2; run++)
        {
            node = Start(node.History, node.Marker);
            node.Answer(Keys[1], _witnesses[0].RequestFor(Keys[0])!.Value);
            Assert.Contains("mount their disks", Exchange(node, 1).Reason, StringComparison.Ordinal);
            Assert.Equal(StateCheck.Local, node.Judge(TimeSpan.FromDays(1)).Check);
        }
        node.Answer(Keys[2], _witnesses[1].RequestFor(Keys[0])!.Value);
        Assert.Equal(StateCheck.Confirmed, node.Judge(default).Check);
    }

    [Fact]
    public void A_node_with_a_duplicate_counts_again_only_after_catching_up_without_it()
    {
        var node = Start();
        node.OnDuplicate(isRunning: true);
        var during = Exchange(node, 1).Episode;
        node.OnCaughtUp(StateParts.All, during);
        Assert.Equal(StateParts.All, node.History.Learners);

        node.OnDuplicate(isRunning: false);
        node.OnCaughtUp(StateParts.All, during);
        Assert.Equal(StateParts.All, node.History.Learners);
        node.OnCaughtUp(StateParts.All, node.History.Episode);
        Assert.True(Exchange(node, 1).IsTrusted(StateParts.All));
    }

    [Fact]
    public void A_duplicate_is_possible_until_a_peer_has_had_time_to_notice_it()
    {
        var node = Start();
        Assert.True(node.MayHaveDuplicate(10 * RollbackDetector.DuplicateWait));

        Exchange(node, 1);
        Assert.True(node.MayHaveDuplicate(RollbackDetector.DuplicateWait / 2));
        Assert.False(node.MayHaveDuplicate(RollbackDetector.DuplicateWait));
    }

    [Fact]
    public void A_network_of_one_waits_for_nobody()
    {
        var node = Start(members: Founder);
        Assert.False(node.MayHaveDuplicate(default));
        Assert.Equal(StateVerdict.Intact, node.Judge(default));
        Assert.Equal(StateCheck.Confirmed, Start(null, node.Marker, members: Founder).Judge(default).Check);
    }

    RollbackDetector Start(StateHistory? stored = null, StateMarker marker = default, ulong folder = 1, int node = 0,
        Membership? members = null)
    {
        var detector = new RollbackDetector(Keys[node], Keys[node].ToArray(), ++_runs, dialsPeers: false);
        detector.Start(stored ?? StateHistory.Empty, marker, folder, default);
        detector.OnMembers(members ?? Three);
        return detector;
    }

    StateVerdict Exchange(RollbackDetector node, int witness)
    {
        while (node.RequestFor(Keys[witness]) is { } request)
        {
            var reply = _witnesses[witness - 1].Answer(Keys[0], WitnessRequest.Decode(request.Encode().Span)!.Value);
            if (!node.OnReply(Keys[witness], WitnessReply.Decode(reply.Encode().Span)!.Value, default))
                break;
        }
        return node.Judge(default);
    }
}
