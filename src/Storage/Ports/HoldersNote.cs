using System.Text;

namespace QuilActors.Storage.Ports;

/// <summary>A note beside the blobs that names the account's holders. It tells a backup, which does not read the
/// shards, that some blocks are elsewhere.</summary>
static class HoldersNote
{
    public const string Name = "holders";

    public static async Task KeepAsync(IBlobStore blobs, IEnumerable<string> holders)
        => await blobs.KeepNoteAsync(Name, Encoding.UTF8.GetBytes(string.Join('\n', holders)));

    public static string[] Parse(byte[]? note)
        => Encoding.UTF8.GetString(note ?? []).Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
