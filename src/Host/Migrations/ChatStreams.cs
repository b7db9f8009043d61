using QuilActors.Actors.Ports;
using QuilActors.Protocols.Comms;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Migrations;

/// <summary>Gives the streams that name a chat partner their <see cref="HiddenStream"/> ids, before any actor starts.
/// </summary>
static class ChatStreams
{
    /// <summary>Records among the key slots that it is done.</summary>
    const string Slot = "hidden-streams";

    const byte Version = 1;

    public static async Task HideAsync(Vault vault, JournalDatabase database, Action<string> say)
    {
        var isRecorded = await vault.Slots.Read(Slot) is not null;
        // A journal file can be replaced without its key slots.
        if (isRecorded && vault.Slots is not KeySlotFile)
            return;
        var renaming = new StreamRenaming("comms", id => HiddenStream.NamesPartner(id) ? vault.StreamOf(id) : null);
        if (await renaming.RunAsync(database, vault.Slots) > 0)
            say("the journal no longer names chat partners; `quil encryption enable` also clears its free pages");
        if (!isRecorded)
            await vault.Slots.Write(Slot, [Version]);
    }
}
