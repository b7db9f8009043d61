using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hosts;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Tests.Hosts;

/// <summary>Each field of an answer gets each odd value in turn.</summary>
public sealed class HostAnswerTests
{
    const string Mark = "\"odd\"";

    static readonly string[] OddValues =
    [
        "null", "-1", "99", "9223372036854775807", "-9223372036854775808", "1e999", "true", "[]", "[null]", "{}",
        "\"\"", "\"/\\u001b[2J\\n\"", "\"\\ud800\"", "\"-10675199.02:48:05\"", $"\"/{new string('x', 5_000)}\"",
        $"\"{new string('x', HostAnswers.TextCharsMax - 1)}\\ud83d\\ude00\"", $"[{string.Join(',', new int[999])}]",
        "[{}]",
    ];

    [Fact]
    public void The_response_of_an_instance_is_rebuilt()
    {
        var usage = new SandboxUsage(1, 2, 3, TimeSpan.FromSeconds(4));
        var honest = ProcessJson.Default.Encode(new InstanceResponse
        {
            Data = [1],
            IsFull = true,
            IsStarting = true,
            Usage = usage,
            Services = [new("db", ServiceState.Failed) { Restarts = 1, Error = "x", StartedAt = 5, Usage = usage }],
            Written = [new("/data", "/data/a", "db")],
            Exit = new(ExitCause.MemoryLimit, 137, "was killed"),
        });
        Assert.Equal(honest, ProcessJson.Default.Encode(HostAnswers.ReadResponse(honest)!));

        var responses = Mutations(honest).Select(one => HostAnswers.ReadResponse(one));
        foreach (var response in responses.OfType<InstanceResponse>())
        {
            foreach (var service in response.Services ?? [])
            {
                AssertPlain(service.Name, service.Error ?? "");
                Assert.True(Enum.IsDefined(service.State) && service.Restarts >= 0);
                Assert.InRange(DateTimeOffset.FromUnixTimeMilliseconds(service.StartedAt).Year, 1970, 2200);
            }
            foreach (var folder in response.Written ?? [])
                AssertPlain(folder.Path, folder.Example, folder.Service ?? "");
            DiscardedFiles.Warnings(new() { Web = "serve" }, response.Written ?? []);
            AssertPlain(response.Exit is { } exit ? exit.Message : "");
            Assert.InRange(response.Exit?.Code ?? 0, 0, 255);
            Assert.InRange(response.Usage?.MemoryBytes ?? 0, 0, long.MaxValue / HostRows.HostsMax);
            Assert.True(response.Usage is null or { ProcessorTime.Ticks: >= 0 });
        }
    }

    [Fact]
    public void A_report_keeps_only_a_few_warnings_and_says_nothing_of_the_room_for_histories()
    {
        MemberReport sent = new(new(1, 2, 3), 1L << 60, [new(1, 1, "x")], [.. "abcdef".Select(one => $"{one}")])
        {
            WrongBytes = new(2, "a volume"),
        };
        var honest = new AppPeerMessage { Report = sent }.Encode();
        Assert.Equal(["a", "b", "c", "d"], HostAnswers.ReadReport(honest)!.Warnings);

        foreach (var report in Mutations(honest).Select(HostAnswers.ReadReport).OfType<MemberReport>())
        {
            Assert.True(report is { Disk: null, SnapshotBytes: 0, Apps: [], Warnings.Count: <= 4 });
            AssertPlain([.. report.Warnings, report.WrongBytes is { } wrong ? wrong.Last : ""]);
        }
    }

    [Fact]
    public void The_usage_of_a_machine_can_be_shown_and_sent_on()
    {
        var honest = new ServerUsage(2, 0.5, 3, 4, 5, "none");
        Assert.Equal(honest, HostUsage.Read(honest.Encode()));

        var answers = Mutations(honest.Encode()).Select(one => HostUsage.Read(one));
        foreach (var usage in answers.OfType<ServerUsage>())
        {
            AssertPlain(usage.Fault ?? "");
            Assert.InRange(usage.FreeDiskBytes, 0, usage.DiskBytes);
            Assert.Equal(usage, ServerUsage.Decode(usage.Encode()));
        }
    }

    static void AssertPlain(params string[] texts) => Assert.All(texts, text =>
    {
        Assert.InRange(text.Length, 0, HostAnswers.TextCharsMax + 3);
        Assert.DoesNotContain(text, char.IsControl);
        Assert.Equal(text, Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)));
    });

    static IEnumerable<byte[]> Mutations(byte[] json)
    {
        for (var place = 0; place < Places(JsonNode.Parse(json)).Count(); place++)
        {
            var root = JsonNode.Parse(json)!;
            Places(root).ElementAt(place)(Mark.Trim('"'));
            foreach (var value in OddValues)
                yield return Encoding.UTF8.GetBytes(root.ToJsonString().Replace(Mark, value, StringComparison.Ordinal));
        }
        foreach (var value in OddValues)
            yield return Encoding.UTF8.GetBytes(value);
        for (var length = 0; length < json.Length; length++)
            yield return json[..length];
    }

    static IEnumerable<Action<JsonNode>> Places(JsonNode? node) => node switch
    {
        JsonObject fields => fields.SelectMany(one => Places(one.Value).Prepend(value => fields[one.Key] = value)),
        JsonArray items => items.SelectMany((one, at) => Places(one).Prepend(value => items[at] = value)),
        _ => [],
    };
}
