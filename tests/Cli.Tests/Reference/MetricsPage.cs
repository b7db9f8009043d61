using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Topics;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.Mqtt;
using QuilActors.Gateways.Spaces;
using QuilActors.Gateways.Tests.Fakes;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>Generates docs/reference/metrics.md from a node's instruments and <see cref="MetricCatalog"/>.</summary>
static partial class MetricsPage
{
    public sealed record Family(string Name, string Type, string Help);

    [GeneratedRegex(@"# HELP (\w+) (.*)\n# TYPE \1 (\w+)")]
    static partial Regex Header { get; }

    public static string Generate(IReadOnlyDictionary<string, Family> families)
    {
        var page = new MarkdownPage("Metrics", "the node's instruments and MetricCatalog.cs");
        page.Add($"""
            `GET /metrics` on the admin port returns these metrics in the Prometheus text format.
            Over HTTPS, another machine needs a token.
            There are [sample alert rules](../../samples/prometheus/alerts.yml).

            Unless this page says otherwise, a series may be absent until its first event. A histogram has the usual
            `_bucket`, `_sum` and `_count` series. Once a metric has {MetricsText.SeriesMax} series, further ones are
            merged under the label value `_other`.
            """);
        foreach (var section in MetricCatalog.Sections)
        {
            page.Add($"## {section.Title}");
            page.Add(section.Introduction);
            page.Table(["Metric", "Type", "Labels", "Meaning"], section.Metrics.Select(metric => new[]
            {
                $"`{metric.Name}`", families[metric.Name].Type,
                metric.Labels.Length == 0 ? "" : $"`{metric.Labels.Replace(" ", "`, `")}`",
                $"{families[metric.Name].Help} {metric.Remark}".Trim(),
            }));
        }
        return page.ToString();
    }

    /// <summary>Creates all instruments of a node. A scrape alone would miss those that have no value yet.</summary>
    public static async Task<IReadOnlyDictionary<string, Family>> CollectAsync(FakeNode node)
    {
        using var meter = new Meter("reference");
        using var text = new MetricsText(one => one == meter);
        using var actors = ActorMeters.Attach(node.System);
        var topics = await node.Actors.Topics.Ask<TopicList>(new GetTopics(), Hang.Limit);
        NodeMetrics.Register(meter, text, new AdminFeed { Topics = topics });
        HolderMetrics.Register(meter, () => new("h1", default, null, 0, 0, 0, 0, 0, 0, 0, null, null));
        CostMetrics.Register(meter, node.System);
        _ = new GatewayMetrics(meter);
        _ = new VdfMetrics(meter);
        _ = new MixMetrics(meter);
        AppMetrics.Register(meter, new AppActivity(node.System, new(null!, null!, null!)), () => { });
        RequestMetrics.Register(meter, text, () => []);
        ProcessMetrics.Register(meter, new LocalApps(node.System, new(null!), null!));
        ProcessMetrics.Register(meter, new TcpConnections());
        new HostRoster(node.System, "n1").RegisterMetrics(meter);
        BuildMachine.RegisterMetric(meter, () => 0);
        DatabaseMetrics.Register(meter, new(null!));
        new VolumeMetrics(meter, new(null!, null!, null!) { Databases = new(null!) }, null!).Register();
        new RelayGateway(null!, null!, null!, TimeProvider.System, null!).Measure(meter, new AdminFeed());
        _ = new MqttGateway(ActorRefs.Nobody, new NoAccessKeys(), meter, []);

        var instruments = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (one, _) => instruments.Enqueue(one) };
        listener.Start();
        return instruments.Where(one => one.Meter == meter || one.Meter.Name == ActorMeters.MeterName)
            .Select(FamilyOf).Union(FamiliesIn(text.Write())).ToDictionary(family => family.Name);
    }

    public static IEnumerable<Family> FamiliesIn(string scrape) => Header.Matches(scrape)
        .Select(match => new Family(match.Groups[1].Value, match.Groups[3].Value, match.Groups[2].Value));

    static Family FamilyOf(Instrument instrument)
    {
        var type = MetricsText.TypeOf(instrument);
        return new Family(MetricsText.NameOf(instrument, type), type, instrument.Description ?? "");
    }
}
