using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Raft;

namespace QuilActors.Actors.Services;

/// <summary>The send queue for one Raft replica. Frames wait here instead of in the channel's lane, which drops what
/// does not fit and would delay a heartbeat behind megabytes of calls.</summary>
sealed class ReplicaSendQueue(PeerId peer)
{
    /// <summary>Above this size new frames are dropped; a dropped call times out.</summary>
    const int WaitingBytesMax = 96 << 20;

    readonly Queue<(byte[]? Announcement, byte[] Frame)> _own = [], _ofCalls = [];
    byte[]? _announcement;
    IActorRef? _channel;
    int _waitingBytes, _laneBytes;

    /// <summary>Holds an announcement, which is sent immediately before the next frame or dropped with it.</summary>
    public void Announce(byte[] frame) => _announcement = frame;

    public void Send(byte[] frame, bool isOfCall)
    {
        (var announcement, _announcement) = (_announcement, null);
        if (_waitingBytes + frame.Length > WaitingBytesMax)
            return;
        (isOfCall ? _ofCalls : _own).Enqueue((announcement, frame));
        _waitingBytes += frame.Length;
        Pump();
    }

    public void OnOpened(IActorRef channel)
    {
        _channel = channel;
        Pump();
    }

    /// <summary>These bytes have left the lane: written or dropped.</summary>
    public void OnLeft(int bytes)
    {
        _laneBytes = Math.Max(0, _laneBytes - bytes);
        Pump();
    }

    void Pump()
    {
        while (_channel is not null && (_own.Count > 0 ? _own : _ofCalls) is var queue && queue.TryPeek(out var next)
            && (_laneBytes == 0 || _laneBytes + next.Frame.Length <= TableLimits.PartBytes))
        {
            _waitingBytes -= queue.Dequeue().Frame.Length;
            if (next.Announcement is not null)
                Write(_channel, next.Announcement);
            Write(_channel, next.Frame);
        }
    }

    void Write(IActorRef channel, byte[] frame)
    {
        _laneBytes += frame.Length;
        channel.Tell(new SendFrame(peer, TableMessage.ProtocolId, frame, FramePriority.Own));
    }
}
