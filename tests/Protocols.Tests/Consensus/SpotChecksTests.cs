using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Consensus;

public sealed class SpotChecksTests
{
    const int ReelFrames = 100;
    const int OutputBytes = 132;

    static readonly ConsensusProfile Profile = ConsensusProfile.Devnet;
    static readonly Instant Now = Instant.FromUnixMilliseconds(10_000_000);

    static FrameHeader Header(ulong number, int slotsOld) => new(
        default, number, default, 0, Now.UnixMilliseconds - (slotsOld * Profile.SlotMilliseconds), 0, default, default,
        default, default, default, default, default, default, default);

    /// <summary>Pulses that follow from each other; their outputs are the seed and their numbers.</summary>
    static MasterFrame[] Pulses(int count, byte seed = 0)
    {
        var pulses = new MasterFrame[count];
        for (var i = 0; i < count; i++)
        {
            var output = new byte[OutputBytes];
            (output[0], output[1]) = ((byte)i, seed);
            pulses[i] = new MasterFrame((ulong)i, i == 0 ? Bytes32.Zero : pulses[i - 1].Selector(), 7, output);
        }
        return pulses;
    }

    static PulseWindow Line(params MasterFrame[] pulses)
        => pulses.Aggregate(PulseWindow.Empty(7), (line, pulse) => line.With(pulse));

    [Theory]
    [InlineData(400, 101, true)]
    [InlineData(401, 101, false)]
    [InlineData(400, 100, false)]
    [InlineData(1, 0, false)]
    public void A_frame_is_settled_by_its_stamp_and_by_what_follows_it(int number, int slotsOld, bool isSettled)
        => Assert.Equal(isSettled, SpotChecks.IsSettled(
            Header((ulong)number, slotsOld), 500, Now, Profile, ReelFrames));

    [Fact]
    public void No_claim_of_a_peer_makes_a_new_frame_an_old_one()
        => Assert.False(SpotChecks.IsSettled(Header(400, 5), ulong.MaxValue, Now, Profile, ReelFrames));

    [Fact]
    public void A_pulse_is_settled_when_two_peers_are_far_behind_it()
    {
        Assert.Equal(400UL, SpotChecks.SettledUpTo(500, 600, ReelFrames));
        Assert.Equal(400UL, SpotChecks.SettledUpTo(ulong.MaxValue, 500, ReelFrames));
        Assert.Equal(0UL, SpotChecks.SettledUpTo(99, 500, ReelFrames));
    }

    [Fact]
    public void Pulses_are_alike_when_all_their_outputs_are()
    {
        Assert.True(SpotChecks.AreAlike(Pulses(5), Pulses(5)));
        Assert.False(SpotChecks.AreAlike(Pulses(5), Pulses(4)));
        Assert.False(SpotChecks.AreAlike(Pulses(5), Pulses(5, 1)));
        Assert.False(SpotChecks.AreAlike(Pulses(5), []));
    }

    [Fact]
    public void One_of_sixty_four_proofs_is_drawn()
    {
        var all = Enumerable.Range(0, 256).Select(value => (byte)value).ToArray();
        Assert.Equal(256 / SpotChecks.OneOf, SpotChecks.Draw(all).Count(isDrawn => isDrawn));
    }

    [Fact]
    public void A_stretch_has_the_new_pulses_and_the_inputs_of_the_drawn_ones()
    {
        var pulses = Pulses(6);
        var stretch = PulseStretch.Of(
            Line(pulses[..3]), pulses[1..], [true, false, true, false, true], OutputBytes);
        Assert.Equal(pulses[3..], stretch!.Pulses);
        Assert.Equal([pulses[3], pulses[5]], stretch.Drawn.Select(drawn => drawn.Pulse));
        Assert.Equal(MasterFrame.InputAfter(5, 7, pulses[4].Y), stretch.Drawn[1].Input);
    }

    [Fact]
    public void A_stretch_whose_pulses_do_not_follow_from_each_other_is_none()
    {
        var (pulses, others) = (Pulses(4), Pulses(4, 1));
        var drawn = new bool[2];
        Assert.Null(PulseStretch.Of(Line(pulses[..2]), others[2..], drawn, OutputBytes));
        Assert.Null(PulseStretch.Of(Line(pulses[..2]), [pulses[2], others[3]], drawn, OutputBytes));
        Assert.Null(PulseStretch.Of(Line(pulses[..1]), pulses[2..], drawn, OutputBytes));
        Assert.Null(PulseStretch.Of(Line(pulses[..2]), pulses[2..], drawn, OutputBytes + 1));
    }
}
