using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;
using QuilActors.Tests.Shared;
using static QuilActors.Protocols.Tests.Services.Hosts.HostedWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>Hosts make every listed call with odd values. None makes the leader fail, changes another pool's rows, or
/// returns a secret of another pool or of the network.</summary>
public sealed class MutatedHostCallTests : HostedTest
{
    internal static readonly string[] Listed =
    [
        "app-db Append", "app-db Locate", "app-db Open", "app-db Read", "app-db ReportDamage",
        "app-db-tools Abandon", "app-db-tools BeginImport", "app-db-tools BeginSnapshot", "app-db-tools CommitSnapshot",
        "app-db-tools Compact", "app-db-tools Describe", "app-db-tools SetRead", "app-host-support Report",
        "app-hosted Assignment",
        "app-processes GetApp", "app-processes Launch", "app-processes Report", "app-processes ReportStandby",
        "app-processes SharePassword", "app-processes Switch",
    ];

    readonly List<(Bytes32 Host, Call Call)> _honest;
    readonly JsonNode?[] _odd;

    public MutatedHostCallTests()
    {
        var (host, standby, lease, lossy) = (Host, World.Standby(Shop), World.Lease(Shop), World.BeginSnapshot(Shop));
        World.Commit(lossy, World.UploadSnapshot(host, lossy, lostFiles: "'/a'")).Open();
        World.Append(Shop, World.NextBatch(Shop)).Open();
        World.Ask(ProcessCalls.Restart(Notes)).Open();
        World.Settle(Notes, switches: false);
        World.Launch(Notes);
        var (draft, database, caller) = (World.BeginSnapshot(Shop), World.Database(Shop), World.Caller(Shop));
        var repair = DatabaseToolCalls.Read<DatabaseDeletion>(World.Ask(standby, DatabaseToolCalls.BeginImport(Shop)));
        var status = new InstanceStatus(InstanceState.Crashed) { Error = "No: 1", Restarts = 1, Completed = "site" };
        var migration = new DatabaseRound(World.Lease(Notes), World.NextBatch(Notes)).Encode();
        _honest =
        [
            (host, HostedCalls.Assignment(new(1, [lease.Serial]))),
            (host, HostSupport.Report(new(8, new("x", "linux-x64", [new("node", "22", ["a"])]), new(true, true)))),
            (host, ProcessCalls.GetApp(caller)),
            (host, ProcessCalls.Launch(caller, 1)),
            (host, ProcessCalls.Report(caller, status)),
            (host, ProcessCalls.SharePassword(caller, "password")),
            (World.Primary(Notes), ProcessCalls.Report(World.Caller(Notes), status, ["line"])),
            (World.Primary(Notes),
                ProcessCalls.Switch(World.Caller(Notes) with { Status = status }, migration, "note")),
            (standby, ProcessCalls.ReportStandby(Shop, standby, "h", status)),
            (host, DatabaseCalls.Open(lease)),
            (host,
                DatabaseCalls.Append(new(lease, World.NextBatch(Shop, 0, World.Upload(host, World.NextPrefix(Shop)))))),
            (standby, DatabaseCalls.Locate(Shop, new(3, World.Now) { Since = 1 })),
            (standby, DatabaseCalls.Read(database.Id, 1, rowsOnly: true)),
            (standby, DatabaseCalls.ReportDamage(new(database, World.Newest(Shop), 1))),
            (host, DatabaseToolCalls.Describe(Shop)),
            (host, DatabaseToolCalls.SetRead(new(Shop, HistoryReads.Primary, 1, 1) { Lease = lease })),
            (host, DatabaseToolCalls.BeginSnapshot(lease, 3)),
            (host, DatabaseToolCalls.CommitSnapshot(new(lease, draft, World.UploadSnapshot(host, draft)))),
            (host, DatabaseToolCalls.Abandon(draft)),
            (standby, DatabaseToolCalls.BeginImport(Shop)),
            (standby, DatabaseToolCalls.Compact(new(Shop, repair, World.UploadSnapshot(standby, repair)))),
            (host, HostedCalls.StoreSegment(lease, 3)),
        ];
        _odd =
        [
            null, "", "db/", "\0\e😀", Bank, Office, World.ForeignDraft.Import, "Declined", "Stopped", "Prepared",
            -1, 0, 2, int.MaxValue, int.MinValue, long.MaxValue, long.MinValue, 1e99, true, World.Database(Bank).Id,
            World.ForeignDraft.Number, World.Lease(Bank).Serial, World.Caller(Bank).Id, new JsonArray([null]),
            new JsonObject(),
        ];
    }

    [Fact]
    public void Every_listed_action_is_admitted_as_an_honest_host_makes_it()
    {
        var rows = World.Rows;
        foreach (var (host, call) in _honest)
        {
            Assert.Equal((call.Action, ""), (call.Action, Try(host, call).Message));
            World.Rows = rows;
        }
        Assert.Empty(Listed.Except(_honest.Select(one => $"{one.Call.Service} {one.Call.Action}")));
    }

    [Fact]
    public void Any_value_in_any_field_is_harmless()
    {
        var rows = World.Rows;
        foreach (var (host, call) in _honest)
        {
            foreach (var input in MutationsOf(call).Append([]).Append([.. "null"u8]).Append([.. "{\"\\ud800\":1}"u8]))
            {
                Try(host, call with { Input = input });
                World.Rows = rows;
            }
        }
    }

    [Fact]
    public void Any_sequence_of_mutated_calls_is_harmless()
    {
        var rows = World.Rows;
        var mutations = _honest.ConvertAll(one => MutationsOf(one.Call).ToList());
        for (var seed = 0; seed < Tier.Count(fast: 10, all: 50, soak: 5_000); seed++, World.Rows = rows)
        {
            var random = new Random(seed);
            HashSet<string> stored = [];
            for (var step = 0; step < 40; step++)
            {
                var index = random.Next(_honest.Count);
                var (host, call) = _honest[index];
                call = random.Next(3) == 0 ? call
                    : call with { Input = mutations[index][random.Next(mutations[index].Count)] };
                var before = World.Rows;
                Try(random.Next(5) == 0 ? World.WebHosts[random.Next(3)] : host, call, stored);
                // A host may read back a name from the field in which it has stored it, such as the text of an error.
                if (World.Rows != before)
                    stored.UnionWith(FieldsWithForeignNames(Encoding.UTF8.GetString(call.Input)));
            }
            World.Skip(40);
            World.AssertOthersUntouched();
        }
    }

    static IEnumerable<string> FieldsWithForeignNames(string json)
        => Regex.Matches(json, $"\"\\w+\":\"({Bank}|{Office})\"").Select(field => field.Value);

    static IEnumerable<JsonNode> Below(JsonNode node)
        => ((node as JsonObject)?.Select(field => field.Value) ?? node as JsonArray ?? []).OfType<JsonNode>()
            .SelectMany(child => Below(child).Prepend(child));

    static IEnumerable<byte[]> WithOtherBytes(byte[] input) =>
        from at in Enumerable.Range(0, input.Length)
        from value in new[] { 0x00, 0x7f, 0xff, input[at] ^ 1 }
        select (byte[])[.. input[..at], (byte)value, .. input[(at + 1)..]];

    IEnumerable<byte[]> MutationsOf(Call call)
    {
        if (call.Action == nameof(DatabaseCalls.Append))
            return WithOtherBytes(call.Input);
        var good = JsonNode.Parse(call.Input)!;
        var migrations = WithOtherBytes(Convert.FromBase64String((string?)good["Migration"] ?? ""))
            .Select(bytes => With(input => input["Migration"] = Convert.ToBase64String(bytes)));
        return migrations.Concat(
            from field in Enumerable.Range(0, Below(good).Count())
            from odd in _odd
            select With(input => Below(input).ElementAt(field).ReplaceWith(odd?.DeepClone())));

        byte[] With(Action<JsonNode> change)
        {
            var input = good.DeepClone();
            change(input);
            return Answer.Utf8(input);
        }
    }

    Answer Try(Bytes32 host, Call call, HashSet<string>? storedFields = null)
    {
        var before = World.Rows;
        var answer = call.Action == nameof(HostedCalls.StoreSegment)
            ? World.Ask(HostedCalls.AdmitSegment(host, call.Input)) : World.Ask(host, call);
        var seen = Encoding.UTF8.GetString(answer.Output) + answer.Message;
        if (call.Action == nameof(DatabaseCalls.Read) && !answer.IsRefusal)
            seen += Encoding.ASCII.GetString(DatabaseJson.Default.Decode<LogPage>(answer).Batches);
        foreach (var field in storedFields ?? [])
            seen = seen.Replace(field, "", StringComparison.Ordinal);
        Assert.All([Marker, Bank, Office], secret => Assert.DoesNotContain(secret, seen, StringComparison.Ordinal));
        if (World.Rows == before)
            return answer;
        // What members do with the new rows.
        World.Ask(AppCalls.CheckPool(Shop, Web, new() { Runtimes = [new("node", "20", ["a"])] })).Open();
        World.Ask(AppCalls.Watch(0, waits: false)).Open();
        World.Ask(DatabaseToolCalls.Collect(null)).Open();
        foreach (var one in DatabaseToolCalls.Read<DatabaseSummaryPage>(World.Ask(DatabaseToolCalls.List(null))).Items)
            Assert.InRange(one.History.Bytes, 0, 100 * VolumeBytes);
        World.AssertOthersUntouched();
        return answer;
    }
}
