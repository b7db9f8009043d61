using QuilActors.Actors.Topics;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Topics;

public sealed class ChannelTrackerTests
{
    static readonly Instant Start = Instant.FromUnixMilliseconds(1_700_000_000_000);
    static readonly string[] Protocols = ["/meshsub/1.1.0"];

    readonly PeerId _peer = PeerId.FromEd25519(new byte[32]);
    readonly ChannelTracker _keeper = new();

    [Fact]
    public void S42_a_stream_that_is_reset_is_opened_again_at_most_four_times_in_ten_minutes()
    {
        _keeper.Add(_peer, Start);
        Assert.Single(_keeper.TakeWanted(_peer, Protocols));
        var now = Start;
        var delays = new List<double>();
        for (var i = 0; i < ChannelTracker.RetriesMax; i++)
        {
            _keeper.Opened(_peer, KeyFamily.Topic);
            Assert.True(_keeper.IsOpen(_peer, KeyFamily.Topic));
            _keeper.Lost(_peer, KeyFamily.Topic, now);
            Assert.Empty(_keeper.TakeDue(now));
            delays.Add((_keeper.Deadline!.Value - now).TotalMilliseconds);
            now = _keeper.Deadline!.Value;
            Assert.Equal(Protocols, Assert.Single(_keeper.TakeDue(now)).Ids);
        }
        Assert.Equal([100, 200, 400, 800], delays);
        _keeper.Lost(_peer, KeyFamily.Topic, now);
        Assert.Equal(Start + ChannelTracker.RetryWindow, _keeper.Deadline);
        Assert.Empty(_keeper.TakeDue(Start + ChannelTracker.RetryWindow - TimeSpan.FromTicks(1)));
        Assert.Single(_keeper.TakeDue(Start + ChannelTracker.RetryWindow));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_connection_gets_its_channel_although_the_retries_were_used_up(bool isLossFirst)
    {
        _keeper.Add(_peer, Start);
        _keeper.TakeWanted(_peer, Protocols);
        var now = Start;
        for (var i = 0; i < ChannelTracker.RetriesMax; i++)
        {
            _keeper.Lost(_peer, KeyFamily.Topic, now);
            _keeper.TakeDue(now = _keeper.Deadline!.Value);
        }
        if (isLossFirst)
            _keeper.Lost(_peer, KeyFamily.Topic, now);
        _keeper.ResetRetries(_peer, now);
        if (!isLossFirst)
            _keeper.Lost(_peer, KeyFamily.Topic, now);
        Assert.Equal(now + TimeSpan.FromMilliseconds(100), _keeper.Deadline);
    }

    [Fact]
    public void A_peer_gets_new_retries_when_it_begins_to_list_gossip_and_not_when_it_repeats_the_list()
    {
        var now = Start;
        _keeper.Add(_peer, now);
        Assert.Empty(_keeper.TakeWanted(_peer, []));
        Assert.Single(_keeper.TakeDue(now += ChannelTracker.AskAnywayAfter));
        UseUpRetries();
        Assert.Equal(Protocols, Assert.Single(_keeper.TakeWanted(_peer, Protocols)));
        UseUpRetries();
        Assert.Empty(_keeper.TakeWanted(_peer, Protocols));

        void UseUpRetries()
        {
            var first = now;
            for (var i = 0; i < ChannelTracker.RetriesMax; i++)
            {
                _keeper.Lost(_peer, KeyFamily.Topic, now);
                Assert.Single(_keeper.TakeDue(now = _keeper.Deadline!.Value));
            }
            _keeper.Lost(_peer, KeyFamily.Topic, now);
            Assert.Equal(first + ChannelTracker.RetryWindow, _keeper.Deadline);
        }
    }

    [Fact]
    public void Frames_of_an_unknown_peer_are_kept_up_to_a_bound_and_given_in_order()
    {
        for (var i = 0; i < ChannelTracker.EarlyFramesMax; i++)
            Assert.True(_keeper.TryKeepEarly(_peer, WireVersion.Meshsub12, new[] { (byte)i }));
        Assert.False(_keeper.TryKeepEarly(_peer, WireVersion.Meshsub12, new byte[1]));
        var frames = _keeper.Add(_peer, Start);
        Assert.Equal(Enumerable.Range(0, ChannelTracker.EarlyFramesMax), frames.Select(f => (int)f.Frame.Span[0]));
    }
}
