using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Actors.Tests.Net;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Tests.Os;

public sealed class ReplicaSendQueueTests
{
    [Fact]
    public void Words_of_replicas_overtake_calls_and_nothing_comes_between_an_announcement_and_its_frame()
    {
        const int Heartbeat = 1, OfAnswer = 2, OfEntry = 3, Answer = 2 << 20, Entry = 3 << 20;
        var (line, channel) = (new ReplicaSendQueue(PeerId.FromEd25519(new byte[32])), new FakeRef());
        line.OnOpened(channel);
        line.Send(new byte[Heartbeat], isOfCall: false);
        line.Announce(new byte[OfAnswer]);
        line.Send(new byte[Answer], isOfCall: true);
        line.Announce(new byte[OfEntry]);
        line.Send(new byte[Entry], isOfCall: false);
        Assert.Equal([Heartbeat], Sent());

        line.OnLeft(Heartbeat);
        line.OnLeft(OfEntry + Entry);
        Assert.Equal([Heartbeat, OfEntry, Entry, OfAnswer, Answer], Sent());

        int[] Sent() => [.. channel.Told.Cast<SendFrame>().Select(static send => send.Frame.Length)];
    }
}
