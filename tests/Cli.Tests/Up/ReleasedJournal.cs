using System.Security.Cryptography;
using System.Text.Json.Nodes;
using QuilActors.Host;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Up;

/// <summary>Reads the journal of a <see cref="ReleasedHome"/> without starting its node.</summary>
static class ReleasedJournal
{
    public static async Task<List<JournalRecord>> ReadAsync(string path)
    {
        await using var journal = StoppedJournal.Open(path);
        Assert.All(await journal.CheckAsync(default).ToListAsync(), check => Assert.Empty(check.Faults));
        return await journal.ExportAsync(null, default).ToListAsync();
    }

    /// <summary>Uses the recorded time, at which nothing has expired.</summary>
    public static void CheckServices(ReleasedHome home, List<JournalRecord> records)
    {
        var account = new Account(GenesisSetup.Read(home.PathOf("genesis.json")).Filter,
            SecretFile.ReadKey(home.PathOf("keys/cluster.key")));
        var log = new TableLog(account.JournalKey(), RandomNumberGenerator.GetBytes);
        foreach (var record in records.Where(record => record.Id == "os/table"))
        {
            Assert.True(Canonical.TryRead<TableEvent>(record.Payload, out var stored));
            log.Replay(record.Number, stored);
        }
        foreach (var one in home.Expected["table"]!.AsArray())
        {
            var operation = $"{one!["operation"]}";
            JsonAssert.Contains(one["answer"], Run(After(hours: 0), operation, one["input"]!.AsObject()), operation);
        }

        // The stored alarms fire, and the schedule still has the rights of its user.
        var later = After(hours: 25);
        while (Alarms.TakeDue(later) is var (kind, name))
            ServiceDispatcher.FireAlarm(later, kind, name);
        var received = Run(later, "sqs/ReceiveMessage", new() { ["QueueUrl"] = "ticks" });
        Assert.Equal("tick", (string?)received["Messages"]?[0]?["Body"]);

        TableTransaction After(int hours) => new(
            log.Rows, account, (long)home.Expected["time"]! + (hours * 3_600_000L), RandomNumberGenerator.GetBytes,
            RowJson.Of);

        static JsonObject Run(TableTransaction turn, string operation, JsonObject input)
            => Answer.Of(ServiceDispatcher.Run(turn, Call.Of(operation.Split('/')[0], operation.Split('/')[1], input)))
                .Open();
    }
}
