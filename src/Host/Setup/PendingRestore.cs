using System.Text;
using QuilActors.Host.Settings;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary>Keeps a restored node from starting without the restored data, as it would if its command line named
/// another data folder or database. A restore writes one note beside the node's key and a copy into the data folder,
/// and the first start that finds the restored data removes both. A note has the id of the restore, the data folder and
/// the journal, one on each line.</summary>
static class PendingRestore
{
    public const string FileName = "restore.pending";

    /// <summary>The machines of a node share its key, but each has its own certificate and data folder.</summary>
    public static string NoteOf(NodeSettings settings)
        => StateMarkerFile.Beside(settings.Cluster?.Certificate ?? settings.Node.KeyFile, FileName);

    public static string CopyOf(NodeSettings settings) => Path.Combine(settings.Node.Data, FileName);

    public static byte[] Text(Guid id, NodeSettings settings)
        => Encoding.UTF8.GetBytes($"{id}\n{settings.Node.Data}\n{JournalOf(settings)}\n");

    /// <summary>Call it before anything is written to the data folder.</summary>
    /// <exception cref="SetupException">The settings name another data folder than the restored one.</exception>
    public static void CheckDataFolder(NodeSettings settings)
    {
        if (Read(NoteOf(settings)) is not { } note || Read(CopyOf(settings)) == note)
            return;
        var data = settings.Node.Data;
        throw Refusal(settings, $"{settings.Node.Name} was restored into {note.Data}, but {data} lacks that data",
            note.Data == data ? "mount the disk that it was restored to, or restore it again"
                : $"move all that {note.Data} contains into {data}, or start it with quil.node.data={note.Data}");
    }

    /// <exception cref="SetupException">The slots are not those of the restored journal.</exception>
    public static async Task CompleteAsync(NodeSettings settings, IKeySlots slots)
    {
        if (Read(NoteOf(settings)) is not { } note)
            return;
        if ($"{(await RestoreMark.ReadAsync(slots))?.Id}" != note.Id)
        {
            throw Refusal(settings, $"the journal of {settings.Node.Name} was restored into {note.Journal}, but "
                + $"{JournalOf(settings)} is not that journal",
                "start it without the --set options below quil.journal, or restore it again with those options");
        }
        File.Delete(NoteOf(settings));
        SecretFile.SyncName(NoteOf(settings));
        File.Delete(CopyOf(settings));
    }

    static Note? Read(string path) => !File.Exists(path) ? null
        : File.ReadAllLines(path) is [var id, var data, var journal] ? new Note(id, data, journal)
        : throw new SetupException($"{path} is damaged",
            "check that the node's settings name the restored data, then delete that file", SetupFault.Damaged);

    static string JournalOf(NodeSettings settings)
        => settings.Journal is { Store: JournalStoreSetting.Postgres, Postgres: var server }
            ? $"the database {server.Database} at {server.Host}:{server.Port}"
            : Path.Combine(settings.Node.Data, DataFolder.JournalFile);

    static SetupException Refusal(NodeSettings settings, string cause, string remedy)
        => new(cause, $"{remedy}; to start without the restored data, delete {NoteOf(settings)}", SetupFault.Conflict);

    sealed record Note(string Id, string Data, string Journal);
}
