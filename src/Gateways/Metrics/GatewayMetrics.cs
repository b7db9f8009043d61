using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;

namespace QuilActors.Gateways.Metrics;

/// <summary>Request counts and durations of the S3 and service gateways.</summary>
sealed class GatewayMetrics(Meter meter)
{
    const int OperationsMax = 512, OperationCharsMax = 64;

    readonly ConcurrentDictionary<string, bool> _operations = new(StringComparer.Ordinal);

    readonly Counter<long> _requests = meter.CreateCounter<long>(
        "quil_gateway_requests_total", description: "Requests by service, operation and HTTP status.");

    readonly Histogram<double> _seconds = meter.CreateHistogram<double>(
        "quil_gateway_request_seconds", "s", "Time from a request's headers to the end of its response.");

    public void Request(string service, string operation, int status, double seconds)
    {
        operation = LabelOf(operation, status);
        _requests.Add(1, new("service", service), new("op", operation),
            new KeyValuePair<string, object?>("code", status.ToString(CultureInfo.InvariantCulture)));
        _seconds.Record(seconds, new("service", service), new KeyValuePair<string, object?>("op", operation));
    }

    /// <summary>A request can be refused before its action is looked up, so the client may have invented it.</summary>
    string LabelOf(string operation, int status)
    {
        if (_operations.ContainsKey(operation))
            return operation;
        if (status >= 400 && (operation.Length > OperationCharsMax || _operations.Count >= OperationsMax))
            return "Unknown";
        _operations[operation] = true;
        return operation;
    }
}
