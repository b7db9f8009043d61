using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Peers;

/// <summary>Clocks are given as their error in seconds. Peer 0 is this node.</summary>
public sealed class QuorumClockTests
{
    const int Day = 86_400;

    static readonly Instant Origin = Instant.FromUnixMilliseconds(1_800_000_000_000);

    readonly QuorumClock _clock = new(Peer(0)) { Members = Members(0, 3) };
    TimeSpan _monotonic;

    [Theory]
    [InlineData(1, Day, new[] { Day })]
    [InlineData(2, null, new[] { 0 })]
    [InlineData(2, 0, new[] { 0, 20 })]
    [InlineData(2, null, new[] { 0, Day })]
    [InlineData(3, 0, new[] { Day, 0, 0 })]
    [InlineData(3, 0, new[] { -Day, 0, 0 })]
    [InlineData(3, 0, new[] { 0, Day, 0 })]
    [InlineData(3, 5, new[] { 20, 0, 5 })]
    [InlineData(3, null, new[] { Day, 0 })]
    [InlineData(3, null, new[] { 0, Day, -Day })]
    [InlineData(4, null, new[] { Day, Day, 0, 0 })]
    [InlineData(5, null, new[] { Day, Day, 0 })]
    [InlineData(5, 0, new[] { Day, Day, 0, 0, 0 })]
    public void The_time_needs_a_majority_of_all_members(int members, int? expected, int[] clocks)
    {
        _clock.Members = Members(0, members);
        Hear(clocks[1..]);
        Assert.Equal(expected, Error(clocks[0]));
        Assert.Equal(expected is null && clocks.Length > members / 2, _clock.IsDisputed);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(Day)]
    public void After_a_jump_new_samples_tell_a_wrong_clock_from_a_suspended_machine(int others)
    {
        Hear(0, 0);
        Assert.Equal(0, Error(0));
        Assert.Null(Error(Day));
        Hear(others, others);
        Assert.Equal(others, Error(Day));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(-20)]
    public void A_small_step_keeps_the_agreement_and_asks_for_new_samples(int step)
    {
        Hear(0, 0);
        Assert.Equal((0, false), (Error(0), _clock.IsUnsettled));
        Assert.Equal((0, true), (Error(step), _clock.IsUnsettled));
        Hear(step, step);
        Assert.Equal((step, false), (Error(step), _clock.IsUnsettled));
    }

    [Fact]
    public void A_member_with_a_wrong_clock_vouches_for_the_time_that_it_agreed_on_before()
    {
        _clock.Take(Peer(1), new ClockReply(At(Day), At(0)), _monotonic, _monotonic);
        Assert.Equal(0, Error(0));
    }

    [Fact]
    public void Clocks_that_are_wrong_one_after_the_other_do_not_add_up_to_a_majority()
    {
        Hear(0, Day);
        Assert.Equal(0, Error(0));
        Hear(Day);
        Assert.Null(Error(0));
        Hear(Day, 0);
        Assert.Equal(0, Error(0));
    }

    [Fact]
    public void Only_current_members_count()
    {
        Hear(0, 0);
        _clock.Members = Members(2, 3);
        Assert.Null(Error(0));
        Hear(0, 0, 0);
        Assert.Equal(0, Error(0));
    }

    [Fact]
    public void Old_and_slow_samples_do_not_count()
    {
        Hear(0, 0);
        _monotonic += QuorumClock.SampleAgeMax;
        _clock.Take(Peer(1), new ClockReply(At(0), null), _monotonic - (2 * QuorumClock.RoundTripMax), _monotonic);
        Assert.Null(Error(0));
    }

    [Fact]
    public void A_reply_has_one_time_or_two()
    {
        Assert.Equal(new ClockReply(Origin, null), ClockReply.Read(ClockMessage.Write(Origin)));
        var reply = new ClockReply(At(Day), Origin);
        Assert.Equal(reply, ClockReply.Read(reply.ToArray()));
        Assert.Null(ClockReply.Read(new byte[9]));
        Assert.Null(ClockReply.Read([.. new byte[8], 0xff, .. new byte[7]]));
    }

    static PeerId Peer(int number) => PeerId.FromEd25519([(byte)number, .. new byte[31]]);

    static HashSet<PeerId> Members(int first, int count) => [.. Enumerable.Range(first, count).Select(Peer)];

    Instant At(int error) => Origin + _monotonic + TimeSpan.FromSeconds(error);

    void Hear(params int[] peers)
    {
        foreach (var (index, error) in peers.Index())
            _clock.Take(Peer(index + 1), new ClockReply(At(error), null), _monotonic, _monotonic);
    }

    int? Error(int own)
    {
        _monotonic += TimeSpan.FromSeconds(1);
        _clock.Update(At(own), _monotonic);
        return _clock.IsAgreed ? (int)(_clock.Origin!.Value - Origin).TotalSeconds : null;
    }
}
