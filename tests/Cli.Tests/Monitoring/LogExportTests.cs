using System.Buffers.Binary;
using System.Net;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors.Ports;
using QuilActors.Host;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Cli.Tests.Monitoring.OtlpSpan;

namespace QuilActors.Cli.Tests.Monitoring;

/// <summary>The field numbers are those of OTLP's logs.proto.</summary>
public sealed class LogExportTests
{
    readonly List<(string Node, ByteString Record)> _received = [];
    int _status = 200;

    [Fact]
    public async Task A_line_keeps_its_time_and_a_request_has_its_fields()
    {
        await using var collector = await CollectAsync();
        using var export = ExportTo(collector);
        var request = new EndedRequest("GET", "/cart?key=secret", 502, true, default, default);
        var text = $"{new RequestLine(request, TimeSpan.FromSeconds(2), "id1", "192.0.2.1", "shop.example")}";

        Assert.True(await export.SendAsync([new("shop", new(7, "n1", "", 3, text, null) { Part = LogPart.Problems })]));

        var (node, record) = Assert.Single(_received);
        Assert.Equal(("n1", text), (node, Field(Field(record, 5), 1).ToStringUtf8()));
        Assert.Equal((9, 7_000_000L), ((int)record[0], BinaryPrimitives.ReadInt64LittleEndian(record.Span[1..])));
        var attributes = AttributesOf(record, 6);
        Assert.Equal(["shop", "problems", "/cart", "192.0.2.1", "id1"],
            "quil.app quil.log url.path client.address quil.request_id".Split(' ').Select(name => attributes[name]));
    }

    [Fact]
    public async Task Lines_count_as_sent_only_if_the_collector_has_accepted_them()
    {
        await using var collector = await CollectAsync();
        using var export = ExportTo(collector);
        ExportedLine[] lines =
            [.. Enumerable.Range(0, 3_000).Select(at => new ExportedLine(null, new(0, "", "", 0, $"{{{at}}}", null)))];

        _status = 503;
        Assert.False(await export.SendAsync(lines));
        _status = 200;
        Assert.True(await export.SendAsync(lines));

        Assert.Equal(lines.Select(one => one.Line.Text),
            _received.Select(one => Field(Field(one.Record, 5), 1).ToStringUtf8()));
    }

    static LogExport ExportTo(AppsPort collector)
        => LogExport.Start(new(new($"http://127.0.0.1:{collector.Number}/v1/logs"), OtlpProtocol.Http), "n1")!;

    Task<AppsPort> CollectAsync() => AppsPort.OpenAsync(new IPEndPoint(IPAddress.Loopback, 0), async http =>
    {
        var request = await ByteString.FromStreamAsync(http.Request.Body);
        if ((http.Response.StatusCode = _status) != 200)
            return;
        _received.AddRange(from resource in Fields(request, 1)
                           from scope in Fields(resource, 2)
                           from record in Fields(scope, 2)
                           select (AttributesOf(Field(resource, 1), 1)["service.instance.id"], record));
    }, NullLoggerFactory.Instance);
}
