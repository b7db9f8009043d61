using QuilActors.Protocols.Comms.Mix;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Comms.Mix;

/// <summary>In the first batch node 0 leads, and 0 and 1 deal.</summary>
public sealed class MixFaultTests
{
    readonly MixNetwork _net = new();

    public static IEnumerable<object[]> Steps => new TheoryData<LetterKind>(
        LetterKind.Ticket, LetterKind.Roster, LetterKind.Commitment, LetterKind.Deal, LetterKind.Coin,
        LetterKind.Sketch, LetterKind.Mask, LetterKind.Input, LetterKind.Voucher, LetterKind.Echo, LetterKind.Layer);

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 1)]
    [InlineData(4, 3)]
    public void A_wrong_layer_share_is_named_and_corrected_and_its_author_mixes_no_more(int liar, int layer)
    {
        _net.Lie(liar, LetterKind.Layer, Nudge, layer: layer);
        _net.Run(2);
        Assert.All(_net.Without(liar), node =>
        {
            Assert.Equal([(liar, MixOffence.WrongShare)], node.Blames);
            Assert.All(node.Ends, end => Assert.Equal((12, 0), (end.Boxes.Count, end.Damaged)));
            Assert.DoesNotContain(_net.Epoch.Keys[liar], node.Ends[1].Mixers);
        });
    }

    [Fact]
    public void A_layer_share_that_is_wrong_for_one_convicts_its_author_before_all()
    {
        _net.Lie(2, LetterKind.Layer, Nudge, victim: 3, layer: 1);
        _net.Run();
        Assert.Equal([(2, MixOffence.WrongShare)], _net.Nodes[3].Blames);
        Assert.All(_net.Without(2, 3), node => Assert.Equal([(2, MixOffence.Equivocation)], node.Blames));
        Assert.All(_net.Nodes, node => Assert.Equal(12, node.Boxes.Count()));
    }

    [Fact]
    public void With_one_missing_a_wrong_share_stops_the_batch_before_any_output()
    {
        _net.Kill(1);
        _net.Lie(2, LetterKind.Layer, Nudge, layer: 1);
        _net.Run();
        Assert.All(_net.Without(1, 2), node => Assert.Equal(MixAbort.WrongShares, node.Ends[0].Abort));
        Assert.DoesNotContain(_net.Sent,
            sent => sent is { From: not 2, Letter.Head: { Kind: LetterKind.Layer, Layer: > 1 } });
        AssertNobodyBlamed();
    }

    [Theory]
    [InlineData(2, MixAbort.WrongShares, new int[0])]
    [InlineData(4, null, new[] { 1, 7 })]
    void Under_three_dealers_eleven_detect_two_liars_and_thirteen_name_them(
        int redundancy, MixAbort? abort, int[] named)
    {
        var net = new MixNetwork(rules: MixNetwork.Small with { Dealers = 3, Redundancy = redundancy });
        net.Lie(1, LetterKind.Layer, Nudge);
        net.Lie(7, LetterKind.Layer, Nudge);
        Assert.All(net.Run().Without(1, 7), node =>
        {
            Assert.Equal(abort, node.Ends[0].Abort);
            Assert.Equal(named, node.Blames.Select(blame => blame.Member).Order());
        });
    }

    [Theory]
    [InlineData("dropped")]
    [InlineData("delayed")]
    [InlineData("doubled")]
    [InlineData("flipped")]
    [InlineData("forged")]
    public void Layer_shares_that_the_line_harms_cost_no_time_and_blame_nobody(string harm)
    {
        _net.Delay = (from, letter) => TimeSpan.FromSeconds(harm == "delayed" && IsHit(from, letter) ? 5 : 0);
        _net.Line = (from, _, letter) => (IsHit(from, letter) ? harm : "") switch
        {
            "dropped" => [],
            "doubled" => [letter, letter],
            "flipped" => [new Letter(letter.Head, Nudge(letter.Body.ToArray()))],
            "forged" => [_net.Nodes[3].Signer.Sign(letter.Head, Nudge(letter.Body.ToArray()))],
            _ => [letter],
        };
        Assert.All(_net.Run().Nodes, node => Assert.Equal(12, node.Boxes.Count()));
        Assert.InRange(_net.Nodes[5].Ends[0].Took.TotalSeconds, 0, 0.5);
        AssertNobodyBlamed();

        static bool IsHit(int from, Letter letter) => from == 2 && letter.Head.Kind == LetterKind.Layer;
    }

    [Theory]
    [MemberData(nameof(Steps))]
    void A_leader_and_dealer_that_dies_in_any_step_costs_one_batch_at_most_and_no_box(LetterKind kind)
    {
        _net.Line = (from, to, letter) =>
        {
            if ((from, to, letter.Head.Kind) == (0, 3, kind))
                _net.Kill(0);
            return [letter];
        };
        var box = _net.Send(4);
        Assert.All(_net.Run(2).Without(0), node =>
        {
            Assert.Single(node.Boxes, box);
            Assert.Equal((node.Ends[0].Batch + 1, 10), (node.Ends[1].Batch, node.Ends[1].Boxes.Count));
            Assert.True(kind != LetterKind.Layer || node.Ends[0].Abort is null);
            Assert.Equal([_net.Epoch.Keys[0]], node.Rounds.Tally.Missing);
        });
        AssertNobodyBlamed();
    }

    [Theory]
    [MemberData(nameof(Steps))]
    void Whatever_one_member_signs_no_other_is_blamed_and_no_box_is_changed(LetterKind kind)
    {
        Func<byte[], byte[]>[] changes = [Nudge, _ => [], body => [.. body.Select(_ => (byte)0xff)]];
        foreach (var (seed, change) in changes.Concat(changes).Index())
        {
            var net = new MixNetwork(seed);
            net.Lie(0, kind, change, seed < changes.Length ? 3 : null);
            var box = net.Send(3);
            Assert.All(net.Run(at: 3).Without(0), node =>
            {
                Assert.All(node.Blames, blame => Assert.Equal(0, blame.Member));
                Assert.True(node.Ends[0].Abort is not null || node.Boxes.Contains(box));
            });
        }
    }

    [Theory]
    [InlineData("all ones")]
    [InlineData("a column twice")]
    [InlineData("sums of one")]
    [InlineData("wrong degree")]
    [InlineData("zero that is none")]
    public void A_bad_dealer_is_named_before_any_input_and_another_steps_in(string cheat)
    {
        _net.Nodes[0].Deal = (rules, mixers, seed, layer)
            => layer == 2 ? Cheat(cheat, rules, mixers, new SeedStream(seed))
            : Dealing.Deal(rules, mixers, seed, layer);
        var box = _net.Send(4);
        _net.Run();
        Assert.DoesNotContain(_net.Sent, sent => sent.Letter.Head.Kind == LetterKind.Mask);
        Assert.All(_net.Run(6).Without(0), node =>
        {
            Assert.Equal([(0, MixOffence.BadDealing)], node.Blames);
            Assert.Equal([MixAbort.Cheating, null, null, null, null, null], node.Ends.Select(end => end.Abort));
            Assert.Single(node.Boxes, box);
        });
    }

    [Fact]
    public void The_cheats_differ_from_a_sound_dealing_in_nothing_else()
    {
        _net.Nodes[0].Deal = (rules, mixers, seed, layer) => Cheat("", rules, mixers, new SeedStream(seed, layer));
        Assert.Null(_net.Run().Nodes[5].Ends[0].Abort);
    }

    [Theory]
    [InlineData(3, LetterKind.Sketch, null, MixOffence.FalseSketch)]
    [InlineData(3, LetterKind.Sketch, 4, MixOffence.Equivocation)]
    [InlineData(3, LetterKind.Coin, null, MixOffence.Malformed)]
    [InlineData(3, LetterKind.Echo, 4, MixOffence.Equivocation)]
    [InlineData(3, LetterKind.Mask, null, MixOffence.WrongShare)]
    [InlineData(1, LetterKind.Commitment, 4, MixOffence.Equivocation)]
    [InlineData(1, LetterKind.Deal, null, MixOffence.BadDealing)]
    void A_lie_before_the_layers_is_named_by_all(int liar, LetterKind kind, int? victim, MixOffence offence)
    {
        _net.Lie(liar, kind, Nudge, victim);
        Assert.All(_net.Run().Without(liar), node => Assert.Equal([(liar, offence)], node.Blames));
    }

    [Fact]
    public void A_leader_with_two_rosters_is_named_and_no_mask_is_given_out()
    {
        _net.Lie(0, LetterKind.Roster, body =>
        {
            Assert.True(Canonical.TryRead<Roster>(body, out var roster));
            int[] swapped = [0, 1, 2, 3, 5, 4];
            return Canonical.ToArray(new Roster(6, [.. swapped.Select(one => (one, roster.PledgeAt(one)))]));
        }, victim: 3);
        Assert.All(_net.Run().Without(0), node => Assert.Equal([(0, MixOffence.Equivocation)], node.Blames));
        Assert.DoesNotContain(_net.Sent, sent => sent.Letter.Head.Kind == LetterKind.Mask);
    }

    [Theory]
    [InlineData(1, 12)]
    [InlineData(2, 10)]
    public void An_input_counts_when_all_but_one_got_it_and_else_goes_into_the_next_batch(int deprived, int filled)
    {
        _net.Line = (from, to, letter) => from == 4 && to < deprived && letter.Head.Kind == LetterKind.Input
            && _net.Nodes[4].Ends.Count == 0 ? [] : [letter];
        var box = _net.Send(4);
        Assert.All(_net.Run(2).Nodes, node =>
        {
            Assert.Equal((filled, 0), (node.Ends[0].Boxes.Count, node.Ends[0].Damaged));
            Assert.Single(node.Boxes, box);
        });
        AssertNobodyBlamed();
    }

    [Theory]
    [InlineData(6, LetterKind.Sketch)]
    [InlineData(8, LetterKind.Sketch)]
    [InlineData(8, LetterKind.Mask)]
    void A_mixer_that_delays_its_messages_to_some_shuts_no_sender_out(int members, LetterKind first)
    {
        var net = new MixNetwork(members: members);
        var (slow, victims) = (net.Epoch.Committee[0], net.Epoch.Committee.TakeLast(3));
        net.LineDelay = (from, to, letter)
            => TimeSpan.FromSeconds(from == slow && victims.Contains(to) && letter.Head.Kind == first ? 5 : 0);
        Assert.All(net.Run().Nodes, node => Assert.Equal(members * net.Epoch.SlotsEach, node.Ends[0].Boxes.Count));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Without_the_inputs_of_all_but_one_mixer_nothing_is_mixed(int silent)
    {
        _net.Line = (from, _, letter) => from < silent && letter.Head.Kind == LetterKind.Input ? [] : [letter];
        Assert.Equal(MixAbort.TooFewInputs, _net.Run().Nodes[5].Ends[0].Abort);
        Assert.DoesNotContain(_net.Sent, sent => sent.Letter.Head.Kind == LetterKind.Layer);
    }

    [Theory]
    [InlineData(1, false, 10)]
    [InlineData(2, false, 0)]
    [InlineData(2, true, 8)]
    [InlineData(3, true, 0)]
    public void The_larger_side_of_a_cut_mixes_if_it_can_and_all_do_once_it_heals(int apart, bool isLax, int filled)
    {
        var net = new MixNetwork(rules: MixNetwork.Small with { FinishesUnchecked = isLax })
        {
            Line = (from, to, letter) => from < apart == to < apart ? [letter] : [],
        };
        var box = net.Send(0);
        Assert.All(net.Run(2).Nodes[5].Ends,
            end => Assert.Equal((filled, filled == 8), (end.Boxes.Count, end.IsUnchecked)));
        Assert.Empty(net.Nodes[0].Boxes);
        net.Line = (_, _, letter) => [letter];
        Assert.Single(net.Run(5).Nodes[5].Boxes, box);
        Assert.Equal(12, net.Nodes[5].Ends[^1].Boxes.Count);
    }

    [Fact]
    public void A_network_that_is_slower_than_its_rounds_skips_numbers_and_aborts_nothing()
    {
        _net.Delay = (from, _) => TimeSpan.FromMilliseconds(from == 2 ? 1_300 : 400);
        var ends = _net.Run(4).Nodes[5].Ends;
        Assert.All(ends, end => Assert.Equal(12, end.Boxes.Count));
        Assert.True(ends[3].Batch - ends[0].Batch > 9);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4)]
    public void A_member_that_spoils_batches_without_a_trace_is_found_by_leaving_out_each_in_turn(int spoiler)
    {
        _net.Line = (from, _, letter) => from != spoiler || letter.Head.Kind != LetterKind.Coin ? [letter]
            : [_net.Nodes[from].Signer.Sign(
                letter.Head with { Kind = LetterKind.Leave, Context = _net.Epoch.Id }, default)];
        var ends = _net.Run(14).Nodes[5].Ends;
        Assert.NotNull(ends[0].Abort);
        Assert.All(ends[^3..], end => Assert.Equal((5, 12), (end.Mixers.Count, end.Boxes.Count)));
    }

    [Fact]
    public void A_member_with_other_rules_is_shown_and_the_others_mix_without_it()
    {
        _net.Nodes[0].Rounds.Epoch = MixEpoch.Draw(MixNetwork.Small with { Layers = 5 }, Bytes32.Zero, 0,
            [.. _net.Epoch.Keys.Select(key => MixNetwork.MemberOf(key))], default);
        var tally = _net.Run().Nodes[5].Rounds.Tally;
        Assert.Equal((10, 5), (tally.FilledSlots, tally.AnonymitySet));
        Assert.Equal([_net.Epoch.Keys[0]], tally.Differing);
    }

    [Fact]
    public void One_mixer_cannot_give_a_listener_another_output()
    {
        var net = new MixNetwork(members: 8);
        var liar = net.Epoch.Committee[^1];
        net.Lie(liar, LetterKind.Output, body => body[..^48]);
        net.Delay = (from, letter)
            => TimeSpan.FromSeconds(from != liar && letter.Head.Kind == LetterKind.Output ? .2 : 0);
        Assert.All(net.Run().Nodes, node => Assert.Equal(16, node.Boxes.Count()));
        Assert.Contains(net.Sent, sent => sent.From == liar && sent.Letter.Head.Kind == LetterKind.Output);
    }

    static byte[] Nudge(byte[] body) => [(byte)(body[0] ^ 1), .. body[1..]];

    static byte[][] Cheat(string cheat, MixRules rules, int mixers, SeedStream chance)
    {
        const ulong MinusOne = F61.P - 1;
        ulong[] identity = [1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1];
        ulong[] block = cheat switch
        {
            "all ones" => [.. identity.Select(_ => 1UL)],
            "a column twice" => [1, 0, 0, 0, 1, 0, 0, 0, .. identity[8..]],
            "sums of one" => [2, MinusOne, 0, 0, MinusOne, 2, 0, 0, .. identity[8..]],
            _ => identity,
        };
        var parts = Dealing.Share(rules, mixers, [.. identity, .. block, .. identity, .. identity], chance);
        // Each adds a polynomial that is 0 where shares follow from seeds: to the first mask, or to the first zero.
        var masks = rules.Slots * rules.Side;
        for (var place = 2; place < mixers; place++)
        {
            if (cheat == "wrong degree")
                Add(parts[place], masks, place * (place - 1));
            if (cheat == "zero that is none" && place > 2)
                Add(parts[place], masks + rules.BatchElements + Sketch.Repetitions, place * (place - 1) * (place - 2));
        }
        return parts;

        static void Add(byte[] part, int element, int amount)
        {
            var bytes = part.AsSpan(SeedStream.SeedBytes + element * sizeof(ulong));
            F61.ToBytes([F61.Add(F61.Elements(bytes)[0], (ulong)amount)]).CopyTo(bytes);
        }
    }

    void AssertNobodyBlamed() => Assert.Empty(_net.Nodes.SelectMany(node => node.Blames));
}
