using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Metrics;

namespace QuilActors.Gateways.Tests.Admin;

public sealed partial class AlertRulesTests
{
    [GeneratedRegex(@"\bquil_\w+")]
    static partial Regex MetricName { get; }

    [Fact]
    public void Every_metric_of_the_alerts_for_members_has_a_value_before_anything_has_happened()
    {
        using var meter = new Meter("alerts-test");
        using var metrics = new MetricsText(one => one == meter);
        NodeMetrics.Register(meter, metrics, new AdminFeed());
        var present = metrics.Write().Split('\n').Select(line => line.Split(' ', '{')[0]);
        var rules = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "alerts.yml"));
        var used = MetricName.Matches(rules.Split("name: quil-workloads")[0]);
        Assert.NotEmpty(used);
        Assert.Empty(used.Select(match => match.Value).Append("quil_dead_letters_total").Except(present));
    }
}
