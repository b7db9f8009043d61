using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>The lines and statistics of the HTTP requests that enter at this node, until they are stored. It runs on
/// the requests' threads, since a mailbox would have to hold a flood. Thread-safe.</summary>
/// <param name="nameOf">Names a member or a host.</param>
sealed class RequestLog(ActorSystem system, AppPorts ports, Func<Bytes32, string> nameOf)
{
    /// <summary>For the lines of each part, of all apps.</summary>
    const int BytesMax = 16 << 20;

    static readonly LogPart[] Parts = [LogPart.Requests, LogPart.Problems];

    readonly NetworkTime _time = NetworkTime.Of(system);
    readonly ConcurrentDictionary<long, Tallied> _apps = [];
    readonly AppLogs _requests = new(origin: 0, BytesMax), _problems = new(origin: 0, BytesMax);

    public AppLogs LinesOf(LogPart part) => part == LogPart.Problems ? _problems : _requests;

    public string NameOf(Bytes32 machine) => nameOf(machine);

    /// <inheritdoc cref="RequestTally.Add"/>
    public LogPart? Count(DeployedApp app, in EndedRequest request)
    {
        var now = _time.Monotonic;
        var one = _apps.GetOrAdd(
            app.Serial, static (_, given) => new(given.Name, new(given.LogsRequests)), (app.Name, ports.LogsRequests));
        lock (one.Lock)
            return one.Tally.Add(request, now);
    }

    public void Write(DeployedApp app, LogPart part, RequestLine line)
        => LinesOf(part).Add(app.Serial, _time.Now.UnixMilliseconds, line.ToString(), version: app.Version);

    /// <summary>Says in each log how many requests have got no line.</summary>
    public void WriteNotes()
    {
        foreach (var part in Parts)
        {
            foreach (var (serial, _, note) in Read(tally => tally.TakeNote(part)))
                LinesOf(part).Add(serial, _time.Now.UnixMilliseconds, note);
        }
    }

    /// <inheritdoc cref="RequestTally.Summarize"/>
    public RequestSummary? Summarize(long serial, long minute)
        => _apps.GetValueOrDefault(serial)?.Read(tally => tally.Summarize(minute));

    /// <summary>Also forgets the apps that were removed.</summary>
    public List<(long Serial, string App, RequestSummary Summary)> EndMinute(long minute)
    {
        foreach (var (serial, _) in _apps.Where(one => !Exists(one)))
        {
            _apps.TryRemove(serial, out _);
            Array.ForEach(Parts, part => LinesOf(part).Remove(serial));
        }
        return Read(tally => tally.EndPeriod(minute));
    }

    public List<(long Serial, string App, RequestTotals Totals)> Totals() => Read(static tally => tally.Totals());

    bool Exists(KeyValuePair<long, Tallied> app) => ports.Directory.Find(app.Value.Name)?.Serial == app.Key;

    List<(long, string, T)> Read<T>(Func<RequestTally, T?> read)
        where T : class =>
    [
        .. from app in _apps.Where(Exists).OrderBy(static one => one.Key)
           let value = app.Value.Read(read)
           where value is not null
           select (app.Key, app.Value.Name, value),
    ];

    sealed record Tallied(string Name, RequestTally Tally)
    {
        public Lock Lock { get; } = new();

        public T Read<T>(Func<RequestTally, T> read)
        {
            lock (Lock)
                return read(Tally);
        }
    }
}
