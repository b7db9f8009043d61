using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;

namespace QuilActors.Protocols.Tests.Keys;

public sealed class KeyAgreementTests
{
    const int Offline = 3, Stolen = 4;

    readonly KeyWorld _world = new();

    [Fact]
    public void A_majority_rotates_and_one_of_them_convinces_the_member_that_was_offline()
    {
        Assert.True(_world.Change(_world.Revocation(Stolen), 0, 1, 2));
        Assert.True(_world.Change(_world.Rotation([0, 1, 2, Offline]), 0, 1, 2));
        _world.Restart(2);

        _world.Run(2, Offline, Stolen);

        Assert.Equal(1u, _world.RingOf(Offline).Epoch);
        Assert.Equal(_world.RingOf(0).Export(), _world.RingOf(Offline).Export());
        Assert.True(_world.RingOf(Stolen).History.IsEmpty);
        Assert.True(_world.Nodes[Stolen].Peers.Review().IsExcluded);
        Assert.Null(_world.First.Follow(_world.RingOf(0).History, _world.Keys[Stolen], _world.Seeds[Stolen]));
    }

    [Fact]
    public void The_node_to_be_revoked_does_not_count_towards_the_majority()
    {
        Assert.False(_world.Change(_world.Revocation(Stolen), 0, 1, Stolen));
        _world.Run(_world.All);
        Assert.All(_world.All, node => Assert.True(_world.RingOf(node).History.IsEmpty));
    }

    [Fact]
    public void A_returning_member_trusts_nobody_whose_revocation_it_may_have_missed()
    {
        _world.Change(_world.Revocation(Stolen), 0, 1, 2);

        Assert.False(_world.Change(_world.Revocation(0), Stolen, Offline));
        Assert.False(_world.Trusts(Offline, _world.Keys[Stolen]));
        Assert.Equal(default, _world.Nodes[Offline].Own.State.Promised);

        _world.Run(_world.All);
        Assert.False(_world.Trusts(Offline, _world.Keys[Stolen]));
        Assert.True(_world.Trusts(Offline, _world.Keys[0]));
    }

    [Fact]
    public void In_a_minority_a_peer_is_trusted_only_while_its_connection_lasts()
    {
        _world.Run(_world.All);
        Assert.True(_world.Trusts(Offline, _world.Keys[Stolen]));
        Array.ForEach([0, 1, 2], _world.Restart);
        Assert.True(_world.Trusts(Offline, _world.Keys[Stolen]));

        _world.Nodes[Offline].Peers.OnReconnected(_world.Keys[Stolen]);
        _world.Run(Offline, Stolen);
        Assert.False(_world.Trusts(Offline, _world.Keys[Stolen]));
    }

    [Fact]
    public void After_a_revocation_the_cluster_key_opens_nothing_for_a_stranger()
    {
        var stranger = new Bytes32(_world.Bytes(32));
        _world.Run(_world.All);
        Assert.True(_world.Trusts(0, stranger));
        _world.Change(_world.Revocation(Stolen), _world.All);
        Assert.False(_world.Trusts(0, stranger));
    }

    [Fact]
    public void A_history_needs_valid_votes_of_a_majority_in_one_ballot()
    {
        var (history, own) = (KeyHistory.Empty.With(_world.Rotation([Stolen, Offline])), _world.Nodes[Offline].Own);
        var stolen = Vote(Stolen, 1);

        own.Learn(history, [stolen, stolen, stolen]);
        own.Learn(history, _world.Keys.Select(key => stolen with { Voter = key }));
        own.Learn(history, [stolen, Vote(0, 1), Vote(1, 2)]);
        Assert.Equal(0u, own.Ring.Epoch);

        own.Learn(history, [stolen, Vote(0, 1), Vote(1, 1)]);
        Assert.Equal(1u, own.Ring.Epoch);

        KeyVote Vote(int node, ulong round) => new(_world.Keys[node], new(round, default),
            Ed25519.Sign(_world.Seeds[node], KeyVote.Digest(default, history, new(round, default))));
    }

    [Fact]
    public void Later_members_prove_a_history_whose_voters_have_left()
    {
        _world.Change(_world.Rotation(_world.All), 0, 1, 2);
        foreach (var node in _world.Nodes)
            node.Own.Voters = node == _world.Nodes[3] ? _world.Keys : _world.Keys[2..];
        _world.Run(2, 4);
        Assert.Equal(0u, _world.RingOf(4).Epoch);
        _world.Run(2, 3, 4);
        Assert.Equal(1u, _world.RingOf(4).Epoch);
    }

    [Fact]
    public void A_node_that_the_owner_left_out_gets_the_key_only_when_it_is_admitted()
    {
        _world.Change(_world.Rotation([0, 1, 2, 3]), _world.All);
        Assert.Equal((0u, false), (_world.RingOf(4).Epoch, _world.Trusts(0, _world.Keys[4])));
        _world.Change(_world.RingOf(0).AdmissionOf(_world.Keys[4], _world.Bytes), _world.All);
        Assert.Equal((1u, true), (_world.RingOf(4).Epoch, _world.Trusts(0, _world.Keys[4])));
    }

    [Fact]
    public void A_new_member_convinces_an_old_one_whose_chain_was_behind()
    {
        _world.Change(_world.Rotation([0, 1, 2, Offline]), _world.All);
        _world.Change(_world.RingOf(0).AdmissionOf(_world.Keys[4], _world.Bytes), 0, 1, 2, 4);
        _world.Restart(Offline);
        _world.Nodes[Offline].Own.Voters = [];
        _world.Run(Offline, 4);

        _world.Nodes[Offline].Own.Voters = _world.Keys;
        _world.Nodes[4].Peers.RetryRefusals();
        _world.Run(Offline, 4);

        Assert.True(_world.RingOf(Offline).History.Admits(_world.Keys[4]));
    }

    [Fact]
    public void The_highest_ballot_does_not_prevent_a_revocation()
    {
        _world.Run(_world.All);
        foreach (var node in _world.Nodes[1..])
            node.Answer(_world.Keys[Stolen], new(KeyHistory.Empty, [], new(ulong.MaxValue, _world.Keys[Stolen])));
        Assert.True(_world.Change(_world.Revocation(Stolen), 0, 1, 2));
    }

    [Fact]
    public void No_member_accepts_a_change_that_leaves_no_majority()
    {
        _world.Change(_world.Rotation([0, 1, Stolen]), _world.All);
        var request = new KeyRequest(_world.RingOf(0).History, [], new(1, _world.Keys[Stolen]), _world.Revocation(1));

        var reply = _world.Nodes[0].Answer(_world.Keys[Stolen], request)!;

        Assert.Equal((request.Ballot, null), (reply.Promised, reply.Accepted));
    }

    [Fact]
    public void A_flood_of_revocations_leaves_room_for_a_rotation()
    {
        var history = KeyHistory.Empty;
        while (new KeyChange.Revocation(new(_world.Bytes(32))) is var junk && history.ObstacleTo(junk) is null)
            history = history.With(junk);
        var rotation = _world.Rotation([0, 1, 2, Offline]);

        Assert.Null(history.ObstacleTo(rotation));
        Assert.Null(history.With(rotation).ObstacleTo(_world.Revocation(Stolen)));
    }

    [Fact]
    public void Members_begin_to_compare_when_the_level_rises_and_stay_trusted_meanwhile()
    {
        _world.Nodes[0].Peers.AreChangesAllowed = false;
        Assert.False(_world.Exchange(0, 1));
        Assert.True(_world.Trusts(0, _world.Keys[1]));

        _world.Nodes[0].Peers.AreChangesAllowed = true;
        Assert.True(_world.Trusts(0, _world.Keys[1]));
        Assert.True(_world.Exchange(0, 1));
    }

    [Fact]
    public void Unsafe_changes_are_refused_with_their_reason()
    {
        var outdated = _world.Rotation(_world.All);
        _world.Rotate();
        _world.Change(_world.Revocation(Stolen), _world.All);

        Refuses("epoch is now 1", outdated);
        Refuses("owner has not signed", _world.Rotation([0, 1, 2], new OwnerKey(new byte[32])));
        Refuses("is revoked", _world.Rotation(_world.All));
        Refuses("is revoked", _world.RingOf(0).AdmissionOf(_world.Keys[Stolen], _world.Bytes));
        Refuses("only 2 of the 5", _world.Rotation([0, 1]));
        Refuses("cannot exclude itself", _world.Revocation(0));
        _world.Nodes[0].Peers.AreChangesAllowed = false;
        Refuses("quil upgrade finish", _world.Revocation(1));

        void Refuses(string reason, KeyChange change)
            => Assert.Contains(reason, _world.Nodes[0].ObstacleTo(change), StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_kill_of_all_at_any_step_all_or_none_have_rotated()
    {
        var epochs = new List<uint>();
        for (var (steps, isSettled) = (0, false); !isSettled; steps++)
        {
            var world = new KeyWorld();
            world.Run(world.All);
            var rotation = world.Rotation(world.All);
            world.Nodes[0].Propose(rotation);
            Assert.Equal(steps, KeyWorld.Pairs(world.All, times: 5)
                .Where(pair => world.Exchange(pair.From, pair.To)).Take(steps).Count());
            (isSettled, var mayHappen) = (world.Nodes[0].IsSettled(rotation),
                world.Nodes[0].IsUndecided || rotation.IsIn(world.RingOf(0).History));

            Array.ForEach(world.All, world.Restart);
            world.Run(world.All);

            epochs.Add(Assert.Single(world.All.Select(node => world.RingOf(node).Epoch).Distinct()));
            Assert.Equal(mayHappen ? 1u : 0u, epochs[^1]);
            Assert.DoesNotContain(world.Nodes, node => node.HasWork);
        }
        Assert.Equal([0u, 1u], epochs.Distinct());
    }

    [Fact]
    public void Of_concurrent_rotations_exactly_one_wins_despite_restarts_and_lost_replies()
    {
        for (var seed = 0; seed < Tier.Count(fast: 10, all: 40, soak: 2_000); seed++)
        {
            var (world, random) = (new KeyWorld(), new Random(seed));
            world.Run(world.All);
            KeyChange[] rotations = [.. world.All.Select(_ => world.Rotation(world.All))];
            for (var step = 0; step < 300; step++)
            {
                var (node, dice) = (random.Next(5), random.Next(100));
                if (dice < 2)
                    world.Restart(node);
                else if (dice < 10)
                    world.Nodes[node].Propose(rotations[node]);
                else
                    world.Exchange(node, (node + random.Next(1, 5)) % 5, losesReply: dice < 30);
            }
            world.Change(rotations[0], world.All);

            Assert.Single(world.All.Select(node => world.RingOf(node).History.Hash).Distinct());
            Assert.Single(rotations, one => one.IsIn(world.RingOf(0).History));
        }
    }
}
