using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Tests.Peers;

public sealed class FailureDetectorTests
{
    static readonly PeerId One = PeerId.FromEd25519(new byte[32]);

    readonly FailureDetector _hearing = new(TimeSpan.FromSeconds(8));
    TimeSpan _now;

    /// <summary>Looks once an interval for so long; what was told, with its second.</summary>
    List<(double At, Heard News)> Run(double seconds, long count)
    {
        var told = new List<(double, Heard)>();
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end;)
        {
            _now += _hearing.Interval;
            _hearing.Begin(_now);
            if (_hearing.Look(One, count) is var news and not Heard.Same)
                told.Add((_now.TotalSeconds, news));
        }
        return told;
    }

    [Fact]
    public void A_quiet_peer_is_asked_once_and_is_silent_at_the_limit()
    {
        Assert.Equal([(5, Heard.Quiet), (9, Heard.Silent)], Run(60, count: 1));
        Assert.Equal(TimeSpan.FromSeconds(59), _hearing.SilenceOf(One));
    }

    [Fact]
    public void Any_sound_ends_the_silence()
    {
        Run(20, count: 1);
        Assert.Equal([(21, Heard.Again)], Run(4, count: 2));
        Assert.Null(_hearing.SilenceOf(One));
        Assert.Equal([Heard.Quiet, Heard.Silent], Run(20, count: 2).Select(told => told.News));
    }

    [Fact]
    public void A_peer_that_answers_the_ping_is_never_silent()
    {
        for (var count = 0; count < 50; count++)
            Assert.DoesNotContain(Run(6, count), told => told.News == Heard.Silent);
    }

    [Fact]
    public void A_node_that_was_frozen_does_not_call_its_peers_silent()
    {
        Run(3, count: 1);
        _now += TimeSpan.FromHours(9);
        Assert.Equal(Heard.Quiet, Run(1, count: 1).SingleOrDefault().News);
        Assert.Null(_hearing.SilenceOf(One));
    }

    [Fact]
    public void Who_comes_back_begins_anew()
    {
        Run(20, count: 1);
        _hearing.Forget(One);
        Assert.Empty(Run(4, count: 1));
    }

    [Theory]
    [InlineData(100, 10)]
    [InlineData(1_000, 10)]
    [InlineData(1_500, 15)]
    [InlineData(30_000, 20)]
    public void The_limit_fits_the_slots_and_is_less_than_a_connection_needs_to_time_out(int slot, int seconds)
        => Assert.Equal(TimeSpan.FromSeconds(seconds), FailureDetector.LimitOf(TimeSpan.FromMilliseconds(slot)));
}
