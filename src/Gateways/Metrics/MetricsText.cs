using System.Diagnostics.Metrics;
using System.Globalization;
using System.Runtime.CompilerServices;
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
    const int UsualLabelChars = 256;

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
                listener.EnableMeasurementEvents(instrument, FamilyOf(instrument));
        };
        _listener.SetMeasurementEventCallback<long>((_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<int>((_, value, tags, family) => Record(family, value, tags));
        _listener.SetMeasurementEventCallback<double>((_, value, tags, family) => Record(family, value, tags));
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
                one => Labels([new(label, one.Index < SeriesMax ? one.Item.Value : Other)]),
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
            foreach (var (name, family) in _families.Where(static one => one.Value.IsUsed))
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

    Family FamilyOf(Instrument instrument)
    {
        var type = TypeOf(instrument);
        var name = NameOf(instrument, type);
        var isAbsolute = instrument is not (Counter<long> or Counter<double> or Counter<int>
            or UpDownCounter<long> or UpDownCounter<int>);
        lock (_lock)
        {
            _families.TryAdd(name, new Family(type, instrument.Description ?? "", instrument.IsObservable, isAbsolute));
            return _families[name];
        }
    }

    /// <summary>Each request passes here, so a known series allocates nothing.</summary>
    void Record(object? state, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var family = (Family)state!;
        var labels = new DefaultInterpolatedStringHandler(0, 0, null, stackalloc char[UsualLabelChars]);
        AppendLabels(ref labels, tags);
        lock (_lock)
        {
            if (!family.Series.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(labels.Text, out var series))
                series = AddSeries(family, tags);
            family.Add(series, value);
            series.Round = _round;
        }
        labels.Clear();
    }

    Series AddSeries(Family family, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (family.Series.Count >= SeriesMax)
        {
            _overflow++;
            tags = Array.ConvertAll(tags.ToArray(), static tag => new KeyValuePair<string, object?>(tag.Key, Other));
        }
        var labels = Labels(tags);
        family.Series.TryAdd(labels, new Series());
        return family.Series[labels];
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

    static string Labels(ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var text = new DefaultInterpolatedStringHandler(0, 0);
        AppendLabels(ref text, tags);
        return text.ToStringAndClear();
    }

    static void AppendLabels(
        ref DefaultInterpolatedStringHandler text, scoped ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (var (name, value) in tags)
        {
            text.AppendLiteral(text.Text.IsEmpty ? "" : ",");
            text.AppendLiteral(name);
            text.AppendLiteral("=\"");
            text.AppendLiteral(Escape(value?.ToString() ?? ""));
            text.AppendLiteral("\"");
        }
    }

    static string Escape(string value)
        => value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal);

    /// <param name="isAbsolute">Whether a measurement replaces the value, rather than adding to it.</param>
    sealed class Family(string type, string help, bool isObservable, bool isAbsolute)
    {
        public Dictionary<string, Series> Series { get; } = new(StringComparer.Ordinal);

        /// <summary>Whether it has ever had a measurement.</summary>
        public bool IsUsed { get; private set; }

        public void Add(Series series, double value)
        {
            IsUsed = true;
            series.Add(type, value, isAbsolute);
        }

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
            foreach (var (labels, series) in Series.OrderBy(static one => one.Key, StringComparer.Ordinal))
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
                var bucket = Array.BinarySearch(_buckets, value);
                Counts[bucket < 0 ? ~bucket : bucket]++;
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
