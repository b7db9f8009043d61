using System.Diagnostics.Metrics;
using Akka.Actor;

namespace QuilActors.Actors.Inspection;

/// <summary>The meter <c>quil.actor</c> of one system. Times are those of the one message in 64 that is timed; depths
/// are counted when somebody reads them.</summary>
public sealed class ActorMeters : IDisposable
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
            "quil.actor.mailbox.time", "s", "How long messages waited, sampled.");
        _handling = _meter.CreateHistogram<double>(
            "quil.actor.processing.time", "s", "How long messages were handled, sampled.");
        _restarts = _meter.CreateCounter<long>("quil.actor.restarts", null, "Actors made anew.");
        _deadLetters = _meter.CreateCounter<long>("quil.actor.deadletters", null, "Messages that reached nobody.");
        // A series that appears with its first event hides that event from rate().
        _restarts.Add(0);
        foreach (var @class in Admin.DeadLetterLog.Classes)
            _deadLetters.Add(0, new KeyValuePair<string, object?>("class", @class));
        _meter.CreateObservableGauge("quil.actor.mailbox.depth", () => Sums(static queue => queue.Count), null,
            "Messages waiting, by path with * for numbered and generated names.");
        _meter.CreateObservableGauge("quil.actor.stash",
            () => Sums(static queue => ActorLister.StashSizeOf(queue)), null, "Messages put aside.");
        // A mailbox here never makes a sender wait; the series stays for those who read it.
        _meter.CreateObservableGauge("quil.actor.mailbox.contention", () => Sums(static _ => 0),
            null, "Waits of senders for a mailbox, of living actors.");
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

    /// <summary>Names of many actors of one kind, so that a path is one series.</summary>
    internal static string FamilyOf(string path)
        => string.Join('/', path.Split('/').Select(static name => IsOneOfMany(name) ? "*" : name));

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
        foreach (var queue in _all.Queues)
        {
            var family = FamilyOf(queue.Path);
            sums[family] = sums.GetValueOrDefault(family) + value(queue);
        }
        return sums.Select(sum => new Measurement<long>(
            sum.Value, new KeyValuePair<string, object?>("path", sum.Key)));
    }
}
