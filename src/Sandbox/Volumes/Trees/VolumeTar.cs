using System.IO.Compression;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Imports a tar file into a folder of a volume, with owners, modes, times, links and pipes.</summary>
sealed class VolumeTar(VolumeTree tree, string folder)
{
    readonly string[] _folder = VolumeTree.Split(folder);

    /// <summary>Replaces the folder's content, and reads the archive to its end.</summary>
    public void Import(Stream archive, bool isCompressed)
    {
        var top = tree.MakeFolders(_folder);
        foreach (var (parent, name, _, _) in tree.Walk(top).Reverse())
            tree.Files.Remove(parent, name);
        Describe(top, top.Attributes with { IsPlaceholder = false });
        try
        {
            using var unpacked = isCompressed ? new GZipStream(archive, CompressionMode.Decompress, true) : null;
            AddAll(unpacked ?? archive);
        }
        catch (Exception fault) when (fault is InvalidDataException or EndOfStreamException)
        {
            var cause = fault is EndOfStreamException ? "it is cut off" : fault.Message;
            throw new Refusal(Refusal.Invalid,
                $"the file is no usable tar archive: {cause}; create one with `tar -czf FILE -C FOLDER .`");
        }
    }

    void AddAll(Stream tar)
    {
        var directories = new Dictionary<Inode, InodeAttributes>();
        while (TarHeaders.Read(tar) is { } member)
        {
            if (member.Attributes.Kind != InodeKind.Directory)
            {
                AddFile(member, tar);
                continue;
            }
            var directory = tree.MakeFolders(NamesOf(member.Path));
            Describe(directory, directories[directory] = member.Attributes);
        }
        // Adding their entries has changed their times.
        foreach (var (directory, attributes) in directories)
            Describe(directory, attributes);
        // The checksum of gzip comes last.
        tar.CopyTo(Stream.Null);
    }

    void AddFile(TarMember member, Stream tar)
    {
        var names = NamesOf(member.Path);
        var (existing, linked) = (tree.Find(names), member.IsHardLink ? FindLinked(member) : null);
        if (existing is { IsDirectory: true })
            throw VolumeTree.Invalid(member.Path, "is both a folder and a file or link");
        // Tar stores a file that it was given twice as a link to itself.
        if (linked is not null && linked == existing)
            return;
        var parent = tree.MakeFolders(names[..^1]);
        tree.DeleteIfPresent(names);
        if (linked is null)
            tree.Add(parent, names[^1], member.Attributes, tar);
        else
            tree.Require(tree.Files.Link(parent, names[^1], linked), member.Path);
        tar.ReadExactly(TarHeaders.PaddingOf(member.Attributes.Size));
    }

    Inode FindLinked(TarMember link) => tree.Find(NamesOf(link.Attributes.Target)) is { IsDirectory: false } file
        ? file : throw VolumeTree.Invalid(link.Path, "is a hard link to no earlier file of the archive");

    string[] NamesOf(string path) => [.. _folder, .. VolumeTree.Split(path)];

    /// <summary>The root is never mounted, and stays a placeholder.</summary>
    void Describe(Inode directory, InodeAttributes attributes)
    {
        if (directory != tree.Store.Root)
            tree.Describe(directory, attributes);
    }
}
