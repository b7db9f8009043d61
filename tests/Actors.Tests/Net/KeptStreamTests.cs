using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Tests.Net;

public sealed class KeptStreamTests
{
    static readonly SendResponse Response = new(new byte[] { 7 });

    readonly FakeStream _stream = new();
    readonly FakeRef _session = new();
    readonly RequestSink _sink;

    public KeptStreamTests() => _sink = new RequestSink(
        _stream, new("/x", _session, false, 1 << 20, 1, KeepsStreams: true), new InboundLimits(), _session);

    [Fact]
    public void Each_response_frees_the_budget_of_its_request_and_the_requester_closes_the_stream()
    {
        const int Requests = (NetLimits.InboundBytesPerPeerMax >> 20) + 1;
        var request = Uvarint.Prefix(new byte[1 << 20]);
        for (var i = 0; i < Requests; i++)
        {
            _sink.OnData(request);
            _sink.Respond(Response);
        }
        Assert.Equal((Requests, Requests, false), (_session.Told.Count, _stream.Written.Count, _stream.WriteClosed));
        _sink.OnReadClosed();
        Assert.True(_stream.WriteClosed);
        Assert.Null(_stream.ResetReason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_request_before_the_last_response_has_left_resets_the_stream(bool isQueued)
    {
        _sink.OnData([1, 1]);
        if (isQueued)
        {
            _sink.Respond(Response);
            _stream.UnsentBytes = 1;
        }
        _sink.OnData([1, 2]);
        Assert.Single(_session.Told);
        Assert.NotNull(_stream.ResetReason);
    }

    [Fact]
    public void An_idle_stream_is_closed_by_the_second_sweep()
    {
        var idle = new IdleStreams();
        idle.Add(new ResponseSink(_stream, 1, new SendRequest(default, "/x", default, default), 1, _session));
        idle.Sweep();
        Assert.False(_stream.WriteClosed);
        idle.Sweep();
        Assert.True(_stream.WriteClosed && idle.IsEmpty);
    }
}
