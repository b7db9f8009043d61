using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>What a failing disk does to the files of one copy of a volume.</summary>
sealed class FaultyDisk(string folder, Random random)
{
    const int Block = VolumeState.BlockBytes;

    public static void Flip(string path, long offset, int bit = 0)
        => Change(path, offset, 1, one => one[0] ^= (byte)(1 << bit));

    /// <summary>Flips a bit, or loses the first write of the block, if the copy has the file.</summary>
    public void Damage(long inode, int offset)
    {
        var (path, bit) = (PathOf(inode), random.Next(16));
        if (File.Exists(path) && bit < 8)
            Flip(path, offset, bit);
        else if (File.Exists(path))
            Change(path, offset & -Block, Block, Array.Clear);
    }

    /// <summary>Runs a write, and then puts the earlier content of the file back.</summary>
    public void LoseWrite(long inode, Action write)
    {
        var before = File.ReadAllBytes(PathOf(inode));
        write();
        Change(PathOf(inode), 0, before.Length, bytes => before.CopyTo(bytes, 0));
    }

    /// <summary>Flips a bit in a few of all its files: content, checkpoint and replaced content.</summary>
    public void DamageAnywhere()
    {
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal);
        foreach (var file in files.Select(one => new FileInfo(one)).Where(one => one.Length > 0 && random.Next(3) == 0))
            Flip(file.FullName, random.NextInt64(file.Length), random.Next(8));
    }

    public string PathOf(long inode) => $"{folder}/content/00/{inode}";

    static void Change(string path, long offset, int length, Action<byte[]> change)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var bytes = new byte[length];
        RandomAccess.Read(file, bytes, offset);
        change(bytes);
        RandomAccess.Write(file, bytes, offset);
    }
}
