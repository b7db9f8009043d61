using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;

namespace QuilActors.Gateways.Metrics;

/// <summary>A Prometheus exporter (text format 0.0.4) for .NET meters. An observable instrument exports only the series
/// that it reports in the current scrape. Each instrument has at most 1,024 series; further ones are folded into the
/// label value <c>_other</c>. Thread-safe.</summary>
sealed class MetricsText : IDisposable
{
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";
    public const int SeriesMax = 1024;
    const string Other = "_other";

    static readonly double[] _buckets = [0.001, 0.005, 0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

    /// <summary>Serialises scrapes: concurrent ones would drop each other's series as stale.</summary>
    readonly Lock _writing = new();
    readonly Lock _lock = new();
    readonly SortedDictionary<string, Family> _families = new(StringComparer.Ordinal);
    readonly List<(string Name, string Help, Func<IEnumerable<(string Labels, BucketCounts Counts)>?> Read)>
        _histograms = [];

    readonly MeterListener _listener = new();
    ulong _overflow;
    long _round;

    /// <param name="isOurs">Selects the meters to export.</param>
    public MetricsText(Func<Meter, bool> isOurs)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (isOurs(instrument.Meter))
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((i, value, tags, _) => Record(i, value, tags));
        _listener.SetMeasurementEventCallback<int>((i, value, tags, _) => Record(i, value, tags));
        _listener.SetMeasurementEventCallback<double>((i, value, tags, _) => Record(i, value, tags));
        _listener.Start();
    }

    public void Dispose() => _listener.Dispose();

    /// <summary>Adds a histogram that is aggregated elsewhere, since .NET has no observable histogram. It is omitted
    /// while <paramref name="read"/> returns null.</summary>
    public void AddHistogram(string name, string help, Func<BucketCounts?> read)
    {
        lock (_lock)
            _histograms.Add((name, help, () => read() is { } counts ? [("", counts)] : null));
    }

    /// <summary>The same with one histogram for each value of a label. All have the same limits.</summary>
    public void AddHistograms(
        string name, string help, string label, Func<IEnumerable<(string Value, BucketCounts Counts)>?> read)
    {
        lock (_lock)
        {
            _histograms.Add((name, help, () => read()?.Index().GroupBy(
                one => Labels([new(label, one.Item.Value)], other: one.Index >= SeriesMax),
                static one => one.Item.Counts, static (labels, all) => (labels, all.Aggregate(BucketCounts.Add)))));
        }
    }

    public string Write()
    {
        lock (_writing)
        {
            lock (_lock)
                _round++;
            _listener.RecordObservableInstruments();
            return WriteAll();
        }
    }

    string WriteAll()
    {
        var text = new StringBuilder(4096);
        lock (_lock)
        {
            foreach (var (name, family) in _families)
            {
                family.Forget(before: _round);
                family.Write(name, text);
            }
            foreach (var (name, help, read) in _histograms)
            {
                if (read() is not { } series)
                    continue;
                Head(text, name, "histogram", help);
                foreach (var (labels, counts) in series)
                    Buckets(text, name, labels, counts);
            }
            text.Append("# HELP quil_metrics_overflow_total Measurements over the series limit.\n")
                .Append("# TYPE quil_metrics_overflow_total counter\n")
                .Append(CultureInfo.InvariantCulture, $"quil_metrics_overflow_total {_overflow}\n");
        }
        return text.ToString();
    }

    void Record(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var labels = Labels(tags, other: false);
        var type = TypeOf(instrument);
        lock (_lock)
        {
            var name = NameOf(instrument, type);
            if (!_families.TryGetValue(name, out var family))
                _families.Add(name, family = new Family(type, instrument.Description ?? "", instrument.IsObservable));
            if (!family.Series.TryGetValue(labels, out var series))
            {
                if (family.Series.Count >= SeriesMax)
                {
                    _overflow++;
                    labels = Labels(tags, other: true);
                }
                if (!family.Series.TryGetValue(labels, out series))
                    family.Series.Add(labels, series = new Series());
            }
            series.Add(type, value, instrument is not Counter<long> and not Counter<double> and not Counter<int>
                and not UpDownCounter<long> and not UpDownCounter<int>);
            series.Round = _round;
        }
    }

    internal static string NameOf(Instrument instrument, string type)
    {
        var name = instrument.Name.Replace('.', '_');
        return type == "counter" && !name.EndsWith("_total", StringComparison.Ordinal) ? name + "_total" : name;
    }

    internal static string TypeOf(Instrument instrument)
    {
        var type = instrument.GetType();
        var generic = type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        return generic == typeof(Histogram<>) ? "histogram"
            : generic == typeof(Counter<>) || generic == typeof(ObservableCounter<>) ? "counter"
            : "gauge";
    }

    static string Labels(ReadOnlySpan<KeyValuePair<string, object?>> tags, bool other)
    {
        var text = new StringBuilder();
        foreach (var (name, value) in tags)
        {
            if (text.Length > 0)
                text.Append(',');
            text.Append(name).Append("=\"").Append(other ? Other : Escape(value?.ToString() ?? "")).Append('"');
        }
        return text.ToString();
    }

    static string Escape(string value)
        => value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);

    sealed class Family(string type, string help, bool isObservable)
    {
        public SortedDictionary<string, Series> Series { get; } = new(StringComparer.Ordinal);

        /// <summary>Drops the series that an observable instrument no longer reports.</summary>
        public void Forget(long before)
        {
            if (!isObservable)
                return;
            foreach (var gone in Series.Where(pair => pair.Value.Round < before).Select(pair => pair.Key).ToArray())
                Series.Remove(gone);
        }

        public void Write(string name, StringBuilder text)
        {
            Head(text, name, type, help);
            foreach (var (labels, series) in Series)
            {
                if (type == "histogram")
                    Buckets(text, name, labels, new BucketCounts(_buckets, series.Counts, series.Value));
                else
                    Line(text, name, labels, series.Value);
            }
        }
    }

    sealed class Series
    {
        public long[] Counts { get; } = new long[_buckets.Length + 1];

        public double Value { get; private set; }

        /// <summary>The number of the scrape in which it was last reported.</summary>
        public long Round { get; set; }

        public void Add(string type, double value, bool absolute)
        {
            if (type == "histogram")
            {
                var bucket = Array.FindIndex(_buckets, limit => value <= limit);
                Counts[bucket < 0 ? _buckets.Length : bucket]++;
                Value += value;
            }
            else
            {
                Value = absolute ? value : Value + value;
            }
        }
    }

    static void Head(StringBuilder text, string name, string type, string help)
    {
        text.Append("# HELP ").Append(name).Append(' ')
            .Append(help.Replace("\\", "\\\\", StringComparison.Ordinal)
                .Replace("\n", "\\n", StringComparison.Ordinal)).Append('\n');
        text.Append("# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
    }

    static void Buckets(StringBuilder text, string name, string labels, BucketCounts counts)
    {
        var comma = labels.Length > 0 ? "," : "";
        var sum = 0L;
        for (var i = 0; i < counts.Counts.Count; i++)
        {
            sum += counts.Counts[i];
            var limit = i < counts.Limits.Count ? counts.Limits[i].ToString(CultureInfo.InvariantCulture) : "+Inf";
            Line(text, name + "_bucket", $"{labels}{comma}le=\"{limit}\"", sum);
        }
        Line(text, name + "_sum", labels, counts.Sum);
        Line(text, name + "_count", labels, sum);
    }

    static void Line(StringBuilder text, string name, string labels, double value)
    {
        text.Append(name);
        if (labels.Length > 0)
            text.Append('{').Append(labels).Append('}');
        text.Append(' ').Append(value.ToString("R", CultureInfo.InvariantCulture)).Append('\n');
    }
}
