using System.Globalization;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using QuilActors.Actors.Ports;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services.Apps;
using Attribute = System.Collections.Generic.KeyValuePair<string, object?>;

namespace QuilActors.Host;

/// <summary>Sends lines to an OpenTelemetry collector, with the attributes of the semantic conventions where they have
/// one. It takes one call at a time.</summary>
sealed class LogExport : ILogCollector, IDisposable
{
    /// <summary>For one request. Collectors take 4 MiB over gRPC.</summary>
    const int LinesMax = 512, CharsMax = 256 << 10;

    readonly Channel<(long Lines, bool IsAccepted)> _results = Channel.CreateUnbounded<(long, bool)>();
    readonly Batches _batches;
    readonly ILoggerFactory _sdk;
    readonly ILogger _logger;

    LogExport(OtlpCollector collector, string node)
    {
        var exporter = new OtlpLogExporter(OtlpSetup.OptionsOf(collector));
        (Address, _batches) = (collector.Address, new(new Observed(exporter, _results.Writer)));
        _sdk = LoggerFactory.Create(builder => builder.AddOpenTelemetry(options =>
        {
            options.IncludeFormattedMessage = true;
            options.SetResourceBuilder(OtlpSetup.ResourceOf(node)).AddProcessor(_batches)
                .AddProcessor(new Owner(exporter));
        }));
        _logger = _sdk.CreateLogger("quil");
    }

    public string Address { get; }

    /// <returns>Null without a collector, so that such a node does not load the SDK.</returns>
    public static LogExport? Start(OtlpCollector? collector, string node)
        => collector is null ? null : new(collector, node);

    public async Task<bool> SendAsync(IReadOnlyList<ExportedLine> lines)
    {
        for (var next = 0; next < lines.Count;)
        {
            var count = 0;
            for (var chars = 0; next < lines.Count && count < LinesMax && chars < CharsMax; next++, count++)
            {
                var line = lines[next].Line;
                _batches.Time = DateTime.UnixEpoch.AddMilliseconds(line.Time);
                _logger.Log(LevelOf(lines[next]), default, AttributesOf(lines[next]), null, (_, _) => line.Text);
                chars += line.Text.Length;
            }
            if (!await ExportAsync(count))
                return false;
        }
        return true;
    }

    public void Dispose()
    {
        _results.Writer.TryComplete();
        _sdk.Dispose();
    }

    static LogLevel LevelOf(ExportedLine one) => one switch
    {
        { Line.Outcome: not (null or nameof(CallOutcome.Ok)) } => LogLevel.Error,
        { App: null } when one.Line.Text.StartsWith("[error]", StringComparison.Ordinal) => LogLevel.Error,
        { App: null } or { Line.Part: LogPart.Problems } => LogLevel.Warning,
        _ => LogLevel.Information,
    };

    static List<Attribute> AttributesOf(ExportedLine one)
    {
        var (app, line) = one;
        if (app is null)
            return [new("quil.log", "node")];
        List<Attribute> all = [new("quil.log", LogParts.NameOf(line.Part)), new("quil.app", app),
            new("quil.node", line.Node), new("quil.version", line.Version)];
        if (line.CallId is not "")
            all.Add(new("quil.call_id", line.CallId));
        if (line.Part != LogPart.Output)
            all.AddRange(RequestLine.FieldsOf(line.Text).Select(static field => AttributeOf(field.Name, field.Value)));
        return all;
    }

    static Attribute AttributeOf(string field, string value) => field switch
    {
        "method" => new("http.request.method", value),
        "path" => new("url.path", value),
        "status" => new("http.response.status_code", int.Parse(value, CultureInfo.InvariantCulture)),
        "client" => new("client.address", value),
        "error" => new("error.type", value),
        "duration" or "wait" => new($"quil.{field}_ms", double.Parse(value[..^2], CultureInfo.InvariantCulture)),
        "id" => new("quil.request_id", value),
        "call" => new("quil.call_id", value),
        _ => new($"quil.{field}", value),
    };

    async Task<bool> ExportAsync(long lines)
    {
        _batches.ForceFlush(timeoutMilliseconds: 0);
        var isAccepted = true;
        await foreach (var result in _results.Reader.ReadAllAsync())
        {
            isAccepted &= result.IsAccepted;
            if ((lines -= result.Lines) <= 0)
                return isAccepted;
        }
        return false;
    }

    /// <summary>It has room for a whole request, and would otherwise date a line by when it is sent.</summary>
    sealed class Batches(BaseExporter<LogRecord> exporter) : BatchLogRecordExportProcessor(
        exporter, maxQueueSize: 2 * LinesMax, scheduledDelayMilliseconds: 10_000, maxExportBatchSize: 2 * LinesMax)
    {
        public DateTime Time { get; set; }

        public override void OnEnd(LogRecord data)
        {
            data.Timestamp = Time;
            base.OnEnd(data);
        }
    }

    /// <summary>The SDK tells nobody what became of a batch.</summary>
    sealed class Observed(OtlpLogExporter exporter, ChannelWriter<(long, bool)> results) : BaseExporter<LogRecord>
    {
        public override ExportResult Export(in Batch<LogRecord> batch)
        {
            var result = exporter.Export(batch);
            results.TryWrite((batch.Count, result == ExportResult.Success));
            return result;
        }
    }

    /// <summary>An exporter learns the resource only from a processor that owns it.</summary>
    sealed class Owner(OtlpLogExporter exporter) : SimpleLogRecordExportProcessor(exporter)
    {
        public override void OnEnd(LogRecord data)
        {
        }
    }
}
