namespace QuilActors.Sandbox.Volumes;

/// <summary>Linux's error numbers.</summary>
enum FileError
{
    None = 0,
    NotPermitted = 1,
    NotFound = 2,
    Io = 5,
    Exists = 17,
    Invalid = 22,
    TooLarge = 27,
    NoSpace = 28,
    OutOfRange = 34,
    NameTooLong = 36,
    NotImplemented = 38,
    NotEmpty = 39,
    NoData = 61,
    NotSupported = 95,
}

/// <summary>The flags of <c>renameat2</c>.</summary>
enum RenameMode : uint
{
    Replace = 0,
    NoReplace = 1,
    Exchange = 2,
}

/// <param name="DiskBytes">The limit of <see cref="VolumeStore.DiskBytes"/>.</param>
readonly record struct VolumeQuota(long Bytes, long DiskBytes = long.MaxValue, long Files = VolumeState.FilesMax);

/// <summary>POSIX operations as changes of a store, within a quota. One that fails changes nothing. The kernel has
/// already checked permissions, the kinds of the operands, and that no directory moves into itself.</summary>
/// <param name="now">Nanoseconds since 1970.</param>
sealed class FileOperations(VolumeStore store, Func<long> now)
{
    const int Block = VolumeState.BlockBytes;

    public VolumeStore Store => store;

    public long Now => now();

    public VolumeQuota Quota { get; set; } = new(VolumeState.DefaultBytesMax);

    public long FreeBlocks => Math.Min(FreeInVolume, FreeOnDisk);

    public long FreeFiles => Math.Max(0, Quota.Files - store.Used.Files);

    long FreeInVolume => Math.Max(0, (Quota.Bytes / Block) - store.Used.Blocks);

    public long FreeOnDisk => Math.Max(0, (Quota.DiskBytes - store.DiskBytes) / Block);

    public FileError Create(Inode directory, string name, InodeAttributes attributes)
    {
        if (!Enum.IsDefined(attributes.Kind))
            return FileError.NotPermitted;
        if (attributes.Target.Length > ByteNames.TargetBytesMax)
            return FileError.NameTooLong;
        if (CheckNew(directory, name, VolumeStore.ExtraFilesOf(attributes.Target)) is not FileError.None and var error)
            return error;
        var isDirectory = attributes.Kind == InodeKind.Directory;
        if ((directory.Attributes.Mode & InodeAttributes.SetGroup) != 0)
        {
            attributes = attributes with
            {
                Owner = attributes.Owner with { Group = directory.Attributes.Owner.Group },
                Mode = attributes.Mode | (isDirectory ? InodeAttributes.SetGroup : 0),
            };
        }
        var inode = store.Add();
        store.SetAttributes(inode, attributes.At(Now) with
        {
            Extended = "",
            Links = isDirectory ? 2u : 1u,
            Size = isDirectory ? Block : attributes.Target.Length,
        });
        SetEntry(directory, name, previous: null, inode);
        return FileError.None;
    }

    public FileError Link(Inode directory, string name, Inode inode)
    {
        if (inode.IsOrphan)
            return FileError.NotFound;
        if (CheckNew(directory, name, 0) is not FileError.None and var error)
            return error;
        Change(inode, inode.Attributes with { Links = inode.Attributes.Links + 1 });
        SetEntry(directory, name, previous: null, inode);
        return FileError.None;
    }

    public FileError Remove(Inode directory, string name)
    {
        if (store.Find(directory, name) is not { } inode)
            return FileError.NotFound;
        if (inode.Entries?.Count > 0)
            return FileError.NotEmpty;
        SetEntry(directory, name, inode, null);
        Unlink(inode);
        return FileError.None;
    }

    public FileError Rename(Inode from, string oldName, Inode to, string newName, RenameMode mode)
    {
        var (moved, other) = (store.Find(from, oldName), store.Find(to, newName));
        var error = mode switch
        {
            > RenameMode.Exchange => FileError.Invalid,
            _ when newName.Length > ByteNames.NameBytesMax => FileError.NameTooLong,
            _ when moved is null || to.IsOrphan => FileError.NotFound,
            RenameMode.Exchange when other is null => FileError.NotFound,
            RenameMode.NoReplace when other is not null => FileError.Exists,
            RenameMode.Replace when other != moved && other?.Entries?.Count > 0 => FileError.NotEmpty,
            _ => FileError.None,
        };
        if (error != FileError.None || moved == other)
            return error;
        SetEntry(from, oldName, moved, mode == RenameMode.Exchange ? other : null);
        SetEntry(to, newName, other, moved);
        Change(moved!, moved!.Attributes);
        if (mode == RenameMode.Exchange)
            Change(other!, other!.Attributes);
        else if (other is not null)
            Unlink(other);
        return FileError.None;
    }

    /// <summary>Sets the mode, owner or times.</summary>
    public void Change(Inode inode, in InodeAttributes attributes)
        => store.SetAttributes(inode, attributes with { Changed = Now });

    /// <param name="value">Null removes the attribute.</param>
    /// <param name="mustExist">Null if it may or may not.</param>
    public FileError SetExtended(Inode inode, string name, string? value, bool? mustExist = null)
    {
        if (!ExtendedAttributes.IsKept(name))
            return FileError.NotSupported;
        var all = ExtendedAttributes.Unpack(inode.Attributes.Extended);
        var existed = all.Remove(name);
        if (mustExist == !existed)
            return existed ? FileError.Exists : FileError.NoData;
        if (value is not null)
            all[name] = value;
        return ExtendedAttributes.Pack(all) is { } packed ? ReplaceExtended(inode, packed) : FileError.NoSpace;
    }

    public FileError ReplaceExtended(Inode inode, string packed)
    {
        if (VolumeStore.ExtraFilesOf(packed) - VolumeStore.ExtraFilesOf(inode.Attributes.Extended) > FreeFiles)
            return FileError.NoSpace;
        Change(inode, inode.Attributes with { Extended = packed });
        return FileError.None;
    }

    /// <summary>As Linux does when a file gets another owner, or an unprivileged process changes it.</summary>
    public void ClearSetIds(Inode inode)
    {
        var mode = inode.Attributes.Mode;
        var bits = InodeAttributes.SetUser
            | ((mode & InodeAttributes.GroupExecute) == 0 ? 0 : InodeAttributes.SetGroup);
        if (!inode.IsDirectory && (mode & bits) != 0)
            Change(inode, inode.Attributes with { Mode = mode & ~bits });
    }

    public FileError Write(Inode file, long offset, ReadOnlySpan<byte> data)
    {
        if (offset > BlockEditor.SizeMax - data.Length)
            return FileError.TooLarge;
        var (old, end, blocksMax) = (file.Attributes, offset + data.Length, file.ChargedBlocks + FreeInVolume);
        var reserved = old.Reserved + AppendedBlocks(old, offset, end);
        var spare = Math.Min(blocksMax - file.Content.Blocks, FreeOnDisk);
        var fetched = ExtentTable.Absent(file, offset, end) is [] ? 0 : BlockEditor.BlocksOf(end) - (offset / Block);
        if (reserved > blocksMax || fetched > FreeOnDisk || !store.Editor.TryWrite(file, offset, data, spare))
            return FileError.NoSpace;
        var size = Math.Max(old.Size, end);
        Modify(file, old with { Size = size, Reserved = reserved });
        return FileError.None;
    }

    public FileError Truncate(Inode file, long size)
    {
        if (size > BlockEditor.SizeMax)
            return FileError.TooLarge;
        var old = file.Attributes;
        if (size < old.Size)
            store.Editor.Zero(file, size, BlockEditor.SizeMax);
        Modify(file, old with { Size = size, Reserved = Math.Min(old.Reserved, BlockEditor.BlocksOf(size)) });
        return FileError.None;
    }

    /// <summary>Extends a file, and reserves the new blocks within the volume's limit.</summary>
    public FileError Allocate(Inode file, long offset, long length)
    {
        if (offset > BlockEditor.SizeMax - length)
            return FileError.TooLarge;
        var (old, end) = (file.Attributes, offset + length);
        var reserved = Math.Max(old.Reserved + AppendedBlocks(old, offset, end), BlockEditor.BlocksOf(length));
        if (reserved > file.ChargedBlocks + FreeBlocks)
            return FileError.NoSpace;
        Modify(file, old with { Size = Math.Max(old.Size, end), Reserved = reserved });
        return FileError.None;
    }

    /// <param name="isHole">Whether the range stops counting towards the limit.</param>
    public void Zero(Inode file, long offset, long length, bool isHole)
    {
        var old = file.Attributes;
        length = Math.Min(length, old.Size - offset);
        if (length <= 0)
            return;
        store.Editor.Zero(file, offset, offset + length);
        Modify(file, isHole ? old with { Reserved = Math.Max(0, old.Reserved - (length / Block)) } : old);
    }

    static long AppendedBlocks(in InodeAttributes old, long offset, long end)
        => Math.Max(0, BlockEditor.BlocksOf(end) - Math.Max(BlockEditor.BlocksOf(old.Size), offset / Block));

    FileError CheckNew(Inode directory, string name, int extraFiles)
        => name.Length > ByteNames.NameBytesMax ? FileError.NameTooLong
            : directory.IsOrphan ? FileError.NotFound
            : store.Find(directory, name) is not null ? FileError.Exists
            : FreeFiles <= extraFiles ? FileError.NoSpace
            : FileError.None;

    /// <summary>Each subdirectory links to its parent.</summary>
    void SetEntry(Inode directory, string name, Inode? previous, Inode? inode)
    {
        store.SetEntry(directory, name, inode);
        var links = directory.Attributes.Links + ParentLinks(inode) - ParentLinks(previous);
        Modify(directory, directory.Attributes with { Links = links });

        static uint ParentLinks(Inode? child) => child is { IsDirectory: true } ? 1u : 0u;
    }

    void Unlink(Inode inode)
    {
        Change(inode, inode.Attributes with { Links = inode.IsDirectory ? 0 : inode.Attributes.Links - 1 });
        if (inode.Attributes.Links == 0)
            store.Drop(inode);
    }

    void Modify(Inode inode, in InodeAttributes attributes)
    {
        var time = Now;
        store.SetAttributes(inode, attributes with { Modified = time, Changed = time });
    }
}
