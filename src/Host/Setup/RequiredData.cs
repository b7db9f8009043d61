using QuilActors.Actors.Rollback;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Rollback;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Events;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary>Refuses to start the only member of a network without its data, as on an empty mount point. It would serve
/// an empty network, whose writes vanish when the disk returns. A node with peers starts as a learner instead.
/// </summary>
static class RequiredData
{
    /// <summary>Call it before anything is written to the data folder.</summary>
    /// <exception cref="SetupException">The journal's file is missing.</exception>
    public static void CheckFolder(NodeSettings settings)
    {
        var journal = Path.Combine(settings.Node.Data, DataFolder.JournalFile);
        if (settings.Journal.Store != JournalStoreSetting.Postgres && !File.Exists(journal) && RanAlone(settings.Node))
            throw Refusal(settings.Node, $"{journal} is missing", "mount its disk, correct quil.node.data");
    }

    /// <exception cref="SetupException">The journal is empty, and not from a backup.</exception>
    public static async Task CheckJournalAsync(IdentitySettings node, IJournal journal, IKeySlots slots)
    {
        if (RanAlone(node) && await journal.Highest(RollbackGuard.IdOf(GenesisSetup.Read(node.GenesisFile))) == 0
            && await journal.Highest(RequiredKeys.IdentityStream) == 0 && await RestoreMark.ReadAsync(slots) is null)
            throw Refusal(node, "its journal is empty", "correct quil.node.data or the settings below quil.journal");
    }

    static bool RanAlone(IdentitySettings node)
    {
        if (!File.Exists(node.KeyFile) || !File.Exists(node.GenesisFile))
            return false;
        var identity = NodeKeys.Read(node.Name, node.KeyFile);
        var key = RollbackDetector.KeyOf(identity.Seed.Span, GenesisSetup.Read(node.GenesisFile).Filter);
        return new RollbackDetector(identity.PublicKey, key, 0, dialsPeers: false)
            .RanAlone(new StateMarkerFile(node.KeyFile, null).Marker);
    }

    static SetupException Refusal(IdentitySettings node, string cause, string remedy) => new(
        $"{node.Name} has run before as the only member, but {cause}",
        $"{remedy}, or run `quil backup restore` or `quil account restore`; to start without its data, delete "
            + StateMarkerFile.Beside(node.KeyFile, StateMarkerFile.MarkerName), SetupFault.Conflict);
}
