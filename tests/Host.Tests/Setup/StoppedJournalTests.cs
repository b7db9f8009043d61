using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Shared.JournalTck;

namespace QuilActors.Host.Tests.Setup;

public sealed class StoppedJournalTests : IDisposable
{
    static readonly JournalRecord[] _records =
    [
        new() { Id = "chain", Number = 1, Identifier = 1002, Manifest = "I", Writer = "a", Payload = [1, 0, 0, 0] },
        new() { Id = "chain", Number = 1, Identifier = 1002, Manifest = "I", Payload = new byte[4], IsSnapshot = true },
    ];

    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [PostgresFact]
    public async Task A_journal_in_a_database_is_written_and_read_there()
    {
        using var server = PostgresServer.TryStart(out var why) ?? throw new InvalidOperationException(why);
        var settings = SettingsLoader.Read(SettingsLoader.LoadTree([],
        [
            $"quil.node.data={_folder}", $"quil.node.key-file={_folder}/node.key", "quil.journal.store=postgres",
            $"quil.journal.postgres.host={server.Folder}", $"quil.journal.postgres.user={PostgresServer.User}",
            "quil.journal.postgres.database=postgres",
        ], _ => null));
        NodeKeys.ReadOrCreate(settings.Node.Name, settings.Node.KeyFile);
        Assert.Null(StoppedJournal.FileOf(settings));

        await using (var journal = await StoppedJournal.OpenAsync(settings, toWrite: true))
        {
            Assert.Equal(new ImportedView(1, 1, 0), await journal.ImportAsync(_records.ToAsyncEnumerable(), default));
            var refused = await Assert.ThrowsAsync<SetupException>(
                () => StoppedJournal.OpenAsync(settings, toWrite: true));
            Assert.Equal(SetupFault.Conflict, refused.Fault);
        }
        await using (var journal = await StoppedJournal.OpenAsync(settings, toWrite: false))
        {
            Assert.Equal("chain", Assert.Single((await journal.ListAsync("", default)).Items).Id);
            Assert.All(await journal.CheckAsync(default).ToListAsync(), check => Assert.Empty(check.Faults));
            Assert.Equal(2, await journal.ExportAsync(null, default).CountAsync());
        }
        Assert.Equal(["encryption.state", "node.key"], Directory.GetFiles(_folder).Select(Path.GetFileName).Order());
    }
}
