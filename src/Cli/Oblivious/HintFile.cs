namespace QuilActors.Cli.Oblivious;

/// <summary>Caches the last lookup hint between commands. The hint reveals nothing about the query and is used only if
/// its digest matches the node's, so a missing, stale or partial file costs only a download.</summary>
sealed class HintFile(string home)
{
    readonly string _path = Path.Combine(home, "oblivious-hint.v1");

    public byte[] Read()
    {
        try
        {
            return File.ReadAllBytes(_path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public void Write(byte[] hint)
    {
        try
        {
            // Preallocation avoids leaving a truncated file on a full disk.
            using var file = File.OpenHandle(_path, FileMode.Create, FileAccess.Write, preallocationSize: hint.Length);
            RandomAccess.Write(file, hint, 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next command fetches it again.
        }
    }
}
