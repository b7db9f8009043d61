using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using QuilActors.Crypto.Net;
using QuilActors.Host.Settings;

namespace QuilActors.Host;

/// <summary>What the exporters of traces and logs have in common.</summary>
static class OtlpSetup
{
    static readonly string[] CertificateVariables =
        ["OTEL_EXPORTER_OTLP_CERTIFICATE", "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE"];

    public static OtlpExporterOptions OptionsOf(OtlpCollector collector)
    {
        var options = new OtlpExporterOptions
        {
            Endpoint = collector.Endpoint,
            Protocol = collector.Protocol == OtlpProtocol.Grpc
                ? OtlpExportProtocol.Grpc : OtlpExportProtocol.HttpProtobuf,
        };
        // Only the SDK's own client uses the certificates that these variables name.
        if (!Array.Exists(CertificateVariables, static name => Environment.GetEnvironmentVariable(name) is not null))
        {
            options.HttpClientFactory = () => new(new SocketsHttpHandler { ConnectCallback = Connector.OpenAsync })
            { Timeout = TimeSpan.FromMilliseconds(options.TimeoutMilliseconds) };
        }
        return options;
    }

    public static ResourceBuilder ResourceOf(string node) => ResourceBuilder.CreateEmpty().AddTelemetrySdk()
        .AddService("quil", serviceVersion: Node.Version(), serviceInstanceId: node).AddEnvironmentVariableDetector();
}
