using System.Diagnostics.Metrics;
using QuilActors.Gateways.Metrics;

namespace QuilActors.Gateways.Tests;

public sealed class GatewayMetricsTests
{
    [Fact]
    public void Failed_requests_cannot_create_unlimited_series()
    {
        using var meter = new Meter("quil.test");
        using var listener = new MeterListener();
        List<string> seen = [];
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Meter == meter)
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, _, tags, _) => seen.Add((string)tags[1].Value!));
        listener.Start();
        var metrics = new GatewayMetrics(meter);

        metrics.Request("sqs", new string('x', 1_000), 403, 0);
        for (var i = 0; i < 10_000; i++)
            metrics.Request("sqs", $"Invented{i}", 403, 0);
        metrics.Request("sqs", "SendMessage", 200, 0);
        metrics.Request("sqs", "SendMessage", 403, 0);

        Assert.Equal(("Unknown", "Invented0", "Unknown", "SendMessage"), (seen[0], seen[1], seen[^3], seen[^1]));
        Assert.InRange(seen.Distinct().Count(), 3, 600);
    }
}
