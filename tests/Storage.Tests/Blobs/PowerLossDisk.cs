using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Files;
using QuilActors.Storage.Blobs;

namespace QuilActors.Storage.Tests.Blobs;

/// <summary>Follows the syncs of a blob folder, and makes copies of it as a power loss could leave them.</summary>
sealed class PowerLossDisk(string root, Random random)
{
    const int SectorBytes = 512;

    readonly ConcurrentDictionary<string, byte[]> _synced = [];
    readonly ConcurrentDictionary<string, bool> _named = [];

    /// <summary>Called before each sync of a file takes effect.</summary>
    public Action BeforeSync { get; set; } = static () => { };

    public int Syncs { get; private set; }

    public BlobDisk Calls => new()
    {
        Sync = (file, path) =>
        {
            BeforeSync();
            _synced[path] = Read(file);
            Syncs++;
        },
        SyncName = path => _named[path] = true,
        TryPunchHole = static (file, offset, length) =>
        {
            RandomAccess.Write(file, new byte[length], offset);
            return true;
        },
    };

    /// <summary>A file whose name was not synced is missing. The others keep any of their unsynced sectors.</summary>
    public void CopyTo(string folder)
    {
        foreach (var path in _named.Keys.Order().Where(File.Exists))
        {
            var copy = Path.Combine(folder, Path.GetRelativePath(root, path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            using var file = NativeFiles.OpenUnlocked(path);
            File.WriteAllBytes(copy, Mix(_synced.GetValueOrDefault(path, []), Read(file)));
        }
    }

    static byte[] Read(SafeFileHandle file)
    {
        var bytes = new byte[RandomAccess.GetLength(file)];
        RandomAccess.Read(file, bytes, 0);
        return bytes;
    }

    byte[] Mix(byte[] synced, byte[] current)
    {
        var (mixed, share) = (new byte[Math.Max(synced.Length, current.Length)], random.Next(4) / 3.0);
        synced.CopyTo(mixed, 0);
        for (var at = 0; at < current.Length; at += SectorBytes)
        {
            if (random.NextDouble() < share)
                Array.Copy(current, at, mixed, at, Math.Min(SectorBytes, current.Length - at));
        }
        return random.Next(3) == 0 ? mixed[..random.Next(synced.Length, mixed.Length + 1)] : mixed;
    }
}
