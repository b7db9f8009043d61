namespace QuilActors.Actors.Net;

/// <summary>A session's request streams that wait for their next request, like persistent connections in HTTP/1.1. A
/// reused stream needs no negotiation, and keeps its grown window.</summary>
sealed class IdleStreams
{
    /// <summary>Appended to the id of a request protocol whose streams carry one request after another.</summary>
    public const string Suffix = "/keep-alive";

    public const int CountMax = 16;

    public static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(5);

    readonly List<(ResponseSink Sink, long Sweep)> _idle = [];
    long _sweeps;

    public bool IsEmpty => _idle.Count == 0;

    public void Add(ResponseSink sink)
    {
        if (_idle.Count < CountMax) _idle.Add((sink, _sweeps));
        else sink.Close();
    }

    /// <summary>Takes the stream that was used last, so that the others can expire.</summary>
    public ResponseSink? Take(IPeerConnection connection, string protocolId)
    {
        var at = _idle.FindLastIndex(one => one.Sink.KeptOn == connection && one.Sink.CanSend(protocolId));
        if (at < 0)
            return null;
        var sink = _idle[at].Sink;
        _idle.RemoveAt(at);
        return sink;
    }

    /// <summary>Closes the streams that have been idle since the previous sweep.</summary>
    public void Sweep()
    {
        _idle.FindAll(one => one.Sweep < _sweeps).ForEach(static one => one.Sink.Close());
        _idle.RemoveAll(one => one.Sweep < _sweeps);
        _sweeps++;
    }
}
