using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class ReadFanOutTests
{
    static readonly Bytes32 Near = JoinedHash.Of([1]), Far = JoinedHash.Of([2]);
    static readonly Bytes32[] Both = [Far, Near];

    static ReadFanOut UnderLoad()
    {
        var fanOut = new ReadFanOut();
        for (var read = 0; read < ReadFanOut.SustainedReads; read++)
        {
            Assert.Equal(Both, fanOut.Begin(Both, default));
            fanOut.OnAnswer(Near, isReached: true);
            fanOut.OnAnswer(Far, isReached: true);
        }
        return fanOut;
    }

    [Fact]
    public void Sustained_reads_ask_only_the_last_quorum_until_they_pause()
    {
        var fanOut = UnderLoad();
        Assert.Equal([Near], fanOut.Begin(Both, default));
        Assert.Empty(fanOut.OnAnswer(Near, isReached: true));
        Assert.Empty(fanOut.Hedge());
        Assert.Equal(Both, fanOut.Begin(Both, default(Instant) + ReadFanOut.HedgeAfter));
    }

    [Fact]
    public void An_answer_that_does_not_count_has_the_rest_asked_at_once_and_only_once()
    {
        var fanOut = UnderLoad();
        fanOut.Begin(Both, default);
        Assert.Equal([Far], fanOut.OnAnswer(Near, isReached: false));
        Assert.Empty(fanOut.Hedge());
    }

    [Fact]
    public void A_silent_member_delays_one_read()
    {
        var fanOut = UnderLoad();
        fanOut.Begin(Both, default);
        Assert.Equal([Far], fanOut.Hedge());
        fanOut.OnAnswer(Far, isReached: true);
        Assert.Equal([Far], fanOut.Begin(Both, default));
    }

    [Fact]
    public void All_are_asked_once_the_last_quorum_has_left() => Assert.Equal([Far], UnderLoad().Begin([Far], default));
}
