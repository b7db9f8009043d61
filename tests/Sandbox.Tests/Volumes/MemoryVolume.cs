using System.Security.Cryptography;
using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

/// <summary>A store with its content in memory, and a clock that counts.</summary>
sealed class MemoryVolume : IVolumeContent
{
    const int Block = VolumeState.BlockBytes;

    long _time;

    public MemoryVolume() => Tree = new(new(new(this) { Log = new(() => new MemoryStream()) }, () => ++_time));

    public Dictionary<long, SortedDictionary<long, byte[]>> Blocks { get; } = [];

    public VolumeTree Tree { get; }

    public FileOperations Files => Tree.Files;

    public VolumeStore Store => Tree.Store;

    public static string[] Describe(VolumeTree tree) => [.. tree.Walk(tree.Store.Root).Select(one =>
    {
        var content = new MemoryStream();
        tree.CopyTo(one.Inode, content);
        var hash = Convert.ToHexString(SHA256.HashData(content.ToArray()));
        return $"{one.Parent.Id}/{one.Name} {one.Inode.Id} {one.Inode.Attributes} {hash}";
    })];

    public Inode AddFile(string name) => Tree.Add(Store.Root, name, InodeAttributes.Of(InodeKind.File, 0), Stream.Null);

    public (byte[] Records, VolumeState State) TakeBatch()
    {
        var (state, records) = (Store.Settle(), new List<byte>());
        while (Store.Log!.Bytes > 0)
            records.AddRange(Store.Log.Dequeue());
        return ([.. records], state);
    }

    /// <summary>Keeps to what the kernel would ask for. Some operations fail.</summary>
    public void ChangeRandomly(Random random)
    {
        var (folder, other) = (Pick(InodeKind.Directory)!, Pick(InodeKind.Directory)!);
        var (name, newName, file) = ($"{random.Next(4)}", $"{random.Next(4)}", Pick(InodeKind.File));
        var (offset, length) = (random.Next(random.Next(2) == 0 ? 9_000 : 700_000), random.Next(1, 20_000));
        var areFiles = Store.Find(folder, name)?.IsDirectory != true && Store.Find(other, newName)?.IsDirectory != true;
        var choice = file is null ? 0 : random.Next(16);
        if (choice == 13)
            Files.Zero(file!, offset, length, isHole: true);
        _ = choice switch
        {
            0 or 1 => Files.Create(folder, name, InodeAttributes.Of(InodeKind.File, 0)),
            2 => Files.Create(folder, name, InodeAttributes.Folder),
            3 or 4 or 5 => Files.Remove(folder, name),
            6 when areFiles => Files.Rename(folder, name, other, newName, (RenameMode)random.Next(3)),
            7 => Files.Link(folder, name, file!),
            8 => Files.Truncate(file!, offset * random.Next(2)),
            9 => Files.Write(file!, offset, new byte[length]),
            14 => Files.SetExtended(file!, $"user.{name}", new((char)(length & 0xFF), length / 20)),
            15 => Files.SetExtended(file!, $"user.{name}", null),
            _ => Files.Write(file!, offset, random.GetItems<byte>([0, 0, 0, 0, 0, 0, 1], length)),
        };

        Inode? Pick(InodeKind kind) => Store.Inodes.Where(one => one.Attributes.Kind == kind).MinBy(_ => random.Next());
    }

    public bool Has(long inode) => Blocks.ContainsKey(inode);

    public void Create(long inode) => Blocks[inode] = [];

    public void Delete(long inode) => Blocks.Remove(inode);

    public long? NextData(long inode, long offset)
        => Blocks[inode].Keys.Where(at => at + Block > offset).Min(at => (long?)Math.Max(at, offset));

    public void Read(long inode, long offset, Span<byte> bytes)
    {
        bytes.Clear();
        for (var at = 0; at < bytes.Length; at += Block)
        {
            if (Blocks[inode].TryGetValue(offset + at, out var block))
                block.AsSpan(0, Math.Min(Block, bytes.Length - at)).CopyTo(bytes[at..]);
        }
    }

    public void Write(long inode, long offset, ReadOnlySpan<byte> blocks)
    {
        for (var at = 0; at < blocks.Length; at += Block)
            Blocks[inode][offset + at] = blocks.Slice(at, Block).ToArray();
    }

    public void PunchHole(long inode, long offset, int length)
    {
        for (var at = 0; at < length; at += Block)
            Blocks[inode].Remove(offset + at);
    }
}
