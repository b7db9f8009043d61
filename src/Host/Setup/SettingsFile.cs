using QuilActors.Crypto.Files;

namespace QuilActors.Host.Setup;

/// <summary>Writes files that are regenerated on each start: atomically and only on change, so that a full disk cannot
/// destroy them.</summary>
static class SettingsFile
{
    public static void Write(string path, ReadOnlySpan<byte> content)
    {
        if (File.Exists(path) && content.SequenceEqual(File.ReadAllBytes(path)))
            return;
        var temporary = path + ".new";
        try
        {
            using (var file = File.OpenHandle(temporary, FileMode.Create, FileAccess.Write))
            {
                RandomAccess.Write(file, content, 0);
                RandomAccess.FlushToDisk(file);
            }
            File.Move(temporary, path, overwrite: true);
            NativeFiles.SyncName(path);
        }
        catch
        {
            File.Delete(temporary);
            throw;
        }
    }

    /// <summary>For a file that a later start can write as well: a node must start on a full disk.</summary>
    public static void WriteIfRoom(string path, ReadOnlySpan<byte> content)
    {
        try
        {
            Write(path, content);
        }
        catch (IOException e) when (FullDisk.Is(e))
        {
            // Tried again at the next start.
        }
    }
}
