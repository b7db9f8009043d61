using System.Diagnostics.Metrics;
using Akka.Actor;

namespace QuilActors.Actors.Inspection;

/// <summary>The <c>quil.actor</c> metrics of an actor system. Timings sample one message in 64; depths are computed
/// when read.</summary>
sealed class ActorMeters : IDisposable
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "quil.actor";

    readonly InspectedActors _all;
    readonly Meter _meter = new(MeterName);
    readonly Histogram<double> _waiting;
    readonly Histogram<double> _handling;
    readonly Counter<long> _restarts;
    readonly Counter<long> _deadLetters;

    ActorMeters(ActorSystem system)
    {
        _all = InspectedActors.Of(system);
        _waiting = _meter.CreateHistogram<double>(
            "quil.actor.mailbox.time", "s", "Time that messages waited in actor mailboxes (sampled).");
        _handling = _meter.CreateHistogram<double>(
            "quil.actor.processing.time", "s", "Time that actors spent handling a message (sampled).");
        _restarts = _meter.CreateCounter<long>("quil.actor.restarts", null, "Actor restarts.");
        _deadLetters = _meter.CreateCounter<long>("quil.actor.deadletters", null,
            "Undelivered or unhandled actor messages, by class.");
        // A series that appears with its first event hides that event from rate().
        _restarts.Add(0);
        foreach (var @class in DeadLetterLog.Classes)
            _deadLetters.Add(0, new KeyValuePair<string, object?>("class", @class));
        _meter.CreateObservableGauge("quil.actor.mailbox.depth", () => Sums(static queue => queue.Count), null,
            "Messages in actor mailboxes, by path; * replaces numbered and generated names.");
        _meter.CreateObservableGauge("quil.actor.stash",
            () => Sums(static queue => ActorLister.StashSizeOf(queue)), null, "Messages in actor stashes, by path.");
        // These mailboxes never block a sender; the series is kept for compatibility.
        _meter.CreateObservableGauge("quil.actor.mailbox.contention", () => Sums(static _ => 0),
            null, "Times that a sender waited for a mailbox. Always 0; kept for compatibility.");
    }

    /// <summary>Measures <paramref name="system"/> until it is disposed.</summary>
    public static ActorMeters Attach(ActorSystem system)
    {
        var meters = new ActorMeters(system);
        meters._all.Meters = meters;
        return meters;
    }

    /// <inheritdoc />
    public void Dispose()
    {
        _all.Meters = null;
        _meter.Dispose();
    }

    internal void Waited(long ticks) => _waiting.Record(ticks / (double)TimeSpan.TicksPerSecond);

    internal void Timed(long ticks) => _handling.Record(ticks / (double)TimeSpan.TicksPerSecond);

    internal void Restarted() => _restarts.Add(1);

    internal void DeadLetter(string @class) => _deadLetters.Add(1, new KeyValuePair<string, object?>("class", @class));

    /// <summary>Replaces numbered and generated names with *, so that similar actors share one series.</summary>
    internal static string FamilyOf(string path)
    {
        // Users choose the names of apps, classes and actors.
        const string Apps = "/user/os/apps/", Hosts = "/user/os/hosts/";
        var fixedNames = path.StartsWith(Apps, StringComparison.Ordinal)
            || path.StartsWith(Hosts, StringComparison.Ordinal) ? Apps.AsSpan().Count('/') : int.MaxValue;
        return string.Join('/',
            path.Split('/').Select((name, at) => at >= fixedNames || IsOneOfMany(name) ? "*" : name));
    }

    static bool IsOneOfMany(string name)
    {
        const int HexDigitsMin = 8;
        var tail = name[(name.LastIndexOf('-') + 1)..];
        return name.StartsWith('$') || name.Contains('%', StringComparison.Ordinal)
            || (tail.Length > 0 && tail.All(char.IsAsciiDigit))
            || (tail.Length >= HexDigitsMin && (tail.All(char.IsAsciiHexDigit) || tail.Any(char.IsAsciiDigit)));
    }

    IEnumerable<Measurement<long>> Sums(Func<InspectedQueue, long> value)
    {
        var sums = new SortedDictionary<string, long>(StringComparer.Ordinal);
        foreach (var queue in _all.Queues.Where(static one => !PrivateActors.IsBelowComms(one.Path)))
        {
            var family = FamilyOf(queue.Path);
            sums[family] = sums.GetValueOrDefault(family) + value(queue);
        }
        return sums.Select(sum => new Measurement<long>(
            sum.Value, new KeyValuePair<string, object?>("path", sum.Key)));
    }
}
