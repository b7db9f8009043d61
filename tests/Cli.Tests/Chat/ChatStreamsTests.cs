using System.Security.Cryptography;
using QuilActors.Actors.Ports;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Migrations;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Comms;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Postgres;

namespace QuilActors.Cli.Tests.Chat;

public sealed class ChatStreamsTests
{
    [Fact]
    public async Task Released_chats_are_renamed_and_still_decrypt()
    {
        using var home = ReleasedHome.Second("sqlite");
        await using var store = SqliteStore.Open(home.PathOf("n1/data/journal.db"));
        await using var slots = new KeySlotFile(home.PathOf("n1/data/keyslots.db"));
        var key = await Keystore.OpenAsync(slots, SecretFile.ReadKey(home.PathOf("n1/node.key")), null);
        var (vault, database) = (new Vault(slots, key, RandomNumberGenerator.GetBytes), store.Database);
        var names = await NamedStreamsAsync(database);
        Assert.Equal(4, names.Count);

        // As if an earlier start had crashed between the journal and the key slots.
        await new StreamRenaming("comms", id => id == names[0] ? HiddenStream.IdOf(vault.MasterKey.Span, id) : null)
            .RunAsync(database, new SnapshotKeySlots(database.Snapshots));
        await ChatStreams.HideAsync(vault, database, _ => { });

        Assert.Empty(await NamedStreamsAsync(database));
        foreach (var name in names)
        {
            var id = vault.StreamOf(name);
            var events = await database.Journal.Replay(id, 1, long.MaxValue, long.MaxValue)
                .Select(row => (row.SequenceNumber, new EncryptedEvent(row.Message))).ToListAsync();
            var (slot, last) = (await slots.Read(id), await database.Journal.Highest(id));
            Assert.NotEmpty(EncryptedJournal.Open(name, key, vault.Entropy, slot, events, last)!.Parts());
            Assert.Null(await slots.Read(name));
        }

        await ChatStreams.HideAsync(vault, database, Assert.Fail);
    }

    [PostgresFact]
    [Trait("speed", "slow")]
    public async Task In_postgres_a_stream_and_its_key_slot_get_the_pinned_id()
    {
        const string Name = "comms/chat/a", Id = "comms/hidden/e71dda0f797f7defb7a40e446e848a2d";
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        await using var store = await PostgresStore.Open(
            new PostgresAddress(server.Folder, 5432, "postgres", PostgresServer.User, null, default, "chat"));
        var (database, slots) = (store.Database, new SnapshotKeySlots(store.Database.Snapshots));
        await database.Journal.Write([new(Name, [new(7, 0, [1], 1001, EncryptedEvent.Manifest, "w")], null, 0)]);
        await slots.Write(Name, [2]);

        var vault = new Vault(slots, new byte[32], RandomNumberGenerator.GetBytes);
        await ChatStreams.HideAsync(vault, database, _ => { });
        Assert.Equal((0, 7), (await database.Journal.Highest(Name), await database.Journal.Highest(Id)));
        Assert.Equal([null, [2]], await Task.WhenAll(slots.Read(Name), slots.Read(Id)));
    }

    static async Task<List<string>> NamedStreamsAsync(JournalDatabase database)
    {
        var streams = await ((IJournalCatalog)database.Journal).Streams("", 1_000);
        return [.. streams.Select(stream => stream.Id).Where(HiddenStream.NamesPartner)];
    }
}
