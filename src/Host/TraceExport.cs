using System.Diagnostics;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Trace;
using QuilActors.Host.Settings;
using QuilActors.Storage.Ports;

namespace QuilActors.Host;

/// <summary>Sends this process's spans to an OpenTelemetry collector.</summary>
static class TraceExport
{
    /// <summary>Further spans are dropped, so that a slow collector costs no more memory.</summary>
    const int QueuedSpansMax = 16_384, DelayMilliseconds = 1_000;

    /// <summary>Call it before the node starts. Disposal sends the remaining spans.</summary>
    public static IDisposable? Start(NodeSettings settings, TextWriter log)
        => settings.Tracing is { } tracing ? Build(tracing, settings.Node.Name, new NodeLog(log)) : null;

    /// <summary>A method of its own, so that a node without tracing does not load the SDK.</summary>
    static Provider Build(TracingSettings tracing, string node, NodeLog log)
        => new(Sdk.CreateTracerProviderBuilder().AddSource(TraceSpan.SourceName)
            .SetResourceBuilder(OtlpSetup.ResourceOf(node))
            .SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(tracing.SampleRatio)))
            .AddProcessor(new BatchActivityExportProcessor(
                new LoggingExporter(tracing.Collector, log), QueuedSpansMax, DelayMilliseconds))
            .Build());

    sealed class Provider(IDisposable sdk) : IDisposable
    {
        public void Dispose() => sdk.Dispose();
    }

    /// <summary>The SDK reports failures only to an event source, where no operator would see them.</summary>
    sealed class LoggingExporter(OtlpCollector collector, NodeLog log)
        : OtlpTraceExporter(OtlpSetup.OptionsOf(collector))
    {
        readonly string _collector = collector.Address;
        ExportResult _last = ExportResult.Success;

        public override ExportResult Export(in Batch<Activity> activityBatch)
        {
            var result = base.Export(activityBatch);
            if (result != _last && result == ExportResult.Success)
                log.Info($"{_collector} accepts traces again");
            else if (result != _last)
                log.Warning($"traces are dropped, because {_collector} does not accept them; check quil.tracing");
            return _last = result;
        }
    }
}
