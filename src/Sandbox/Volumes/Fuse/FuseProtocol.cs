namespace QuilActors.Sandbox.Volumes;

/// <summary>Version 7.31 of the FUSE protocol, apart from reads, as operations on a store. The kernel checks
/// permissions and keeps locks. After one <c>ENOSYS</c>, it stops asking about open, flush and fsync.
/// It may cache everything, since all changes pass through it, except those to placeholders.</summary>
sealed class FuseProtocol(FileOperations files, IdMap ids, FuseReply reply)
{
    const int Block = VolumeState.BlockBytes;
    const long CacheSeconds = 1 << 30;

    /// <summary>Never the write-back cache, which would hide completed writes from the log.</summary>
    [Flags]
    enum Features : uint
    {
        AsyncReads = 1,
        BigWrites = 1 << 5,
        ParallelDirectoryOperations = 1 << 18,
        MaxPages = 1 << 22,
        CachedLinks = 1 << 23,

        /// <summary>Otherwise the kernel would ask for <c>security.capability</c> before every write.</summary>
        ClearsSetIds = 1 << 28,
        Wanted = AsyncReads | BigWrites | ParallelDirectoryOperations | MaxPages | CachedLinks | ClearsSetIds,
    }

    [Flags]
    enum Fields : uint
    {
        Mode = 1,
        User = 2,
        Group = 4,
        Size = 8,
        Accessed = 16,
        Modified = 32,
        AccessedNow = 128,
        ModifiedNow = 256,
        ClearSetIds = 2_048,
        Values = Mode | User | Group | Size | Accessed | Modified,
    }

    [Flags]
    enum Allocation : uint
    {
        KeepSize = 1,
        PunchHole = 2,
        ZeroRange = 16,
    }

    VolumeStore Store => files.Store;

    /// <summary>The absent extents that a request would fetch.</summary>
    public static Extent[] NeededBy(FuseRequest request, Inode inode)
    {
        switch (request.Operation)
        {
            case FuseOperation.Read or FuseOperation.Write:
                var (offset, length) = request.Range();
                return ExtentTable.Absent(inode, offset, offset + length);
            case FuseOperation.SetAttributes:
                var (set, _, _, size) = ((Fields)request.U32(), request.U32(), request.I64(), request.I64());
                return set.HasFlag(Fields.Size) ? ExtentTable.AbsentAtEdges(inode, size, BlockEditor.SizeMax) : [];
            case FuseOperation.Allocate:
                var (_, from, count) = (request.I64(), request.I64(), request.I64());
                return ExtentTable.AbsentAtEdges(inode, from, Math.Min(from + count, inode.Attributes.Size));
            default:
                return [];
        }
    }

    /// <returns>Null if the kernel expects no reply.</returns>
    public FileError? Handle(FuseRequest request)
    {
        switch (request.Operation)
        {
            case FuseOperation.Init:
                return Init(request);
            case FuseOperation.Forget:
                Forget(request.Inode, request.I64());
                return null;
            case FuseOperation.BatchForget:
                for (var (count, _) = (request.U32(), request.U32()); count > 0; count--)
                    Forget(request.I64(), request.I64());
                return null;
            default:
                return Store.Find(request.Inode) is { } inode ? Handle(request, inode) : FileError.NotFound;
        }
    }

    static long CacheSecondsOf(Inode inode) => inode.Attributes.IsPlaceholder ? 0 : CacheSeconds;

    static (long Seconds, uint Nanoseconds) Split(long time)
    {
        var (seconds, rest) = Math.DivRem(time, InodeAttributes.NanosecondsPerSecond);
        return rest < 0 ? (seconds - 1, (uint)(rest + InodeAttributes.NanosecondsPerSecond)) : (seconds, (uint)rest);
    }

    static long Join(long seconds, uint nanoseconds)
        => InodeAttributes.Clamp(((Int128)seconds * InodeAttributes.NanosecondsPerSecond) + nanoseconds);

    FileError Handle(FuseRequest request, Inode inode) => request.Operation switch
    {
        FuseOperation.Lookup => Lookup(inode, request.Name()),
        FuseOperation.GetAttributes => GetAttributes(inode),
        FuseOperation.SetAttributes => SetAttributes(request, inode),
        FuseOperation.ReadLink => ReadLink(inode),
        FuseOperation.SymbolicLink => Create(request, inode, (uint)InodeKind.Link | 0b111_111_111),
        FuseOperation.MakeNode => MakeNode(request, inode),
        FuseOperation.MakeDirectory => MakeDirectory(request, inode),
        FuseOperation.Unlink or FuseOperation.RemoveDirectory => files.Remove(inode, request.Name()),
        FuseOperation.Rename or FuseOperation.Rename2 => Rename(request, inode),
        FuseOperation.Link => Link(request, inode),
        FuseOperation.Write => Write(request, inode),
        FuseOperation.StatFileSystem => StatFileSystem(),
        FuseOperation.ReadDirectory => ReadDirectory(request, inode),
        FuseOperation.Allocate => Allocate(request, inode),
        FuseOperation.SetExtended => SetExtended(request, inode),
        FuseOperation.GetExtended or FuseOperation.ListExtended => ReadExtended(request, inode),
        FuseOperation.RemoveExtended => files.SetExtended(inode, request.Name(), null, mustExist: true),
        _ => FileError.NotImplemented,
    };

    FileError Init(FuseRequest request)
    {
        const ushort major = 7, minor = 31, timeGranularity = 1, replyBytes = 64;
        // Reads that wait for an object count towards these, and must not hold up those of other files.
        const ushort backgroundMax = 1_024, congestion = 768;
        var (_, _, readAhead, offered) = (request.U32(), request.U32(), request.U32(), request.U32());
        reply.U32(major, minor, readAhead, offered & (uint)Features.Wanted);
        reply.U16(backgroundMax, congestion);
        reply.U32(BlockEditor.RangeBytesMax, timeGranularity);
        reply.U16((ushort)(BlockEditor.RangeBytesMax / Environment.SystemPageSize));
        reply.PadTo(replyBytes);
        return FileError.None;
    }

    void Forget(long id, long lookups)
    {
        if (Store.Find(id) is { } inode)
            Store.Forget(inode, lookups);
    }

    /// <summary>Inode zero lets the kernel cache that a name is missing.</summary>
    FileError Lookup(Inode directory, string name)
    {
        const long generation = 0;
        if (name.Length > ByteNames.NameBytesMax)
            return FileError.NameTooLong;
        var inode = Store.Find(directory, name) ?? new(0);
        inode.Lookups++;
        var entrySeconds = inode.Id == 0 ? CacheSecondsOf(directory) : CacheSeconds;
        reply.I64(inode.Id, generation, entrySeconds, CacheSecondsOf(inode), 0);
        return Describe(inode);
    }

    FileError GetAttributes(Inode inode)
    {
        reply.I64(CacheSecondsOf(inode), 0);
        return Describe(inode);
    }

    /// <summary><c>fuse_attr</c></summary>
    FileError Describe(Inode inode)
    {
        const uint sectorBytes = 512, device = 0, flags = 0;
        var (value, owner) = (inode.Attributes, ids.ToMounted(inode.Attributes.Owner));
        var (accessed, modified, changed) = (Split(value.Accessed), Split(value.Modified), Split(value.Changed));
        var sectors = inode.ChargedBlocks * Block / sectorBytes;
        reply.I64(inode.Id, value.Size, sectors, accessed.Seconds, modified.Seconds, changed.Seconds);
        reply.U32(accessed.Nanoseconds, modified.Nanoseconds, changed.Nanoseconds);
        reply.U32(value.Mode, value.Links, owner.User, owner.Group, device, Block, flags);
        return FileError.None;
    }

    FileError SetAttributes(FuseRequest request, Inode inode)
    {
        var (set, _, _, size, _) = ((Fields)request.U32(), request.U32(), request.I64(), request.I64(), request.I64());
        var seconds = (Accessed: request.I64(), Modified: request.I64(), Changed: request.I64());
        var (accessed, modified) = (Join(seconds.Accessed, request.U32()), Join(seconds.Modified, request.U32()));
        var (_, permissions, _) = (request.U32(), request.U32() & InodeAttributes.PermissionBits, request.U32());
        var owner = ids.ToStored(new(request.U32(), request.U32()));
        if (Has(Fields.Size) && files.Truncate(inode, size) is not FileError.None and var error)
            return error;
        // Before a write or an allocation, the kernel asks for that with an empty request.
        if (Has(Fields.ClearSetIds) || !Has(Fields.Values))
            files.ClearSetIds(inode);
        var (old, now) = (inode.Attributes, files.Now);
        files.Change(inode, old with
        {
            Mode = Has(Fields.Mode) ? (uint)old.Kind | permissions : old.Mode,
            Owner = new((Has(Fields.User) ? owner : old.Owner).User, (Has(Fields.Group) ? owner : old.Owner).Group),
            Accessed = Has(Fields.AccessedNow) ? now : Has(Fields.Accessed) ? accessed : old.Accessed,
            Modified = Has(Fields.ModifiedNow) ? now : Has(Fields.Modified) ? modified : old.Modified,
        });
        return GetAttributes(inode);

        bool Has(Fields wanted) => (set & wanted) != 0;
    }

    FileError SetExtended(FuseRequest request, Inode inode)
    {
        const uint replace = 2;
        var (length, flags, name) = ((int)request.U32(), request.U32(), request.Name());
        var value = ByteNames.Encoding.GetString(request.Rest[..length]);
        return files.SetExtended(inode, name, value, mustExist: flags == 0 ? null : flags == replace);
    }

    /// <summary>A caller without room asks for the length.</summary>
    FileError ReadExtended(FuseRequest request, Inode inode)
    {
        var (room, _, all) = (request.U32(), request.U32(), ExtendedAttributes.Unpack(inode.Attributes.Extended));
        var name = request.Operation == FuseOperation.GetExtended ? request.Name() : null;
        var text = name is null ? string.Concat(all.Keys.Select(one => one + '\0')) : all.GetValueOrDefault(name);
        if (text is null)
            return ExtendedAttributes.IsKept(name!) ? FileError.NoData : FileError.NotSupported;
        if (room == 0)
            reply.U32((uint)text.Length, 0);
        else
            reply.Name(text);
        return room > 0 && room < text.Length ? FileError.OutOfRange : FileError.None;
    }

    FileError ReadLink(Inode link)
    {
        reply.Name(link.Attributes.Target);
        return FileError.None;
    }

    FileError MakeNode(FuseRequest request, Inode directory)
    {
        var (mode, _, _) = (request.U32(), request.U32(), request.I64());
        return Create(request, directory, mode);
    }

    FileError MakeDirectory(FuseRequest request, Inode directory)
    {
        var (mode, _) = (request.U32(), request.U32());
        return Create(request, directory, InodeAttributes.Of(InodeKind.Directory, mode).Mode);
    }

    FileError Create(FuseRequest request, Inode directory, uint mode)
    {
        var (name, target) = (request.Name(), request.Operation == FuseOperation.SymbolicLink ? request.Name() : "");
        var error = files.Create(directory, name, new(mode, ids.ToStored(request.Caller)) { Target = target });
        return error == FileError.None ? Lookup(directory, name) : error;
    }

    FileError Link(FuseRequest request, Inode directory)
    {
        var (inode, name) = (Store.Find(request.I64()), request.Name());
        var error = inode is null ? FileError.NotFound : files.Link(directory, name, inode);
        return error == FileError.None ? Lookup(directory, name) : error;
    }

    FileError Rename(FuseRequest request, Inode from)
    {
        if (Store.Find(request.I64()) is not { } to)
            return FileError.NotFound;
        var (mode, _) = request.Operation == FuseOperation.Rename2 ? (request.U32(), request.U32()) : default;
        return files.Rename(from, request.Name(), to, request.Name(), (RenameMode)mode);
    }

    FileError Write(FuseRequest request, Inode file)
    {
        const uint clearSetIds = 4;
        var (offset, length) = request.Range(out var flags);
        if ((flags & clearSetIds) != 0)
            files.ClearSetIds(file);
        reply.U32((uint)length, 0);
        return files.Write(file, offset, request.Rest[..length]);
    }

    FileError StatFileSystem()
    {
        const int replyBytes = 80;
        var blocks = files.Quota.Bytes / Block;
        var unused = Math.Max(0, blocks - Store.Used.Blocks);
        reply.I64(blocks, unused, files.FreeBlocks, files.Quota.Files, files.FreeFiles);
        reply.U32(Block, ByteNames.NameBytesMax, Block);
        reply.PadTo(replyBytes);
        return FileError.None;
    }

    FileError ReadDirectory(FuseRequest request, Inode directory)
    {
        const int entryHeaderBytes = 24, alignment = 8, kindShift = 12;
        var (cookie, length) = request.Range();
        DirectoryEntry[] dots =
        [
            new(DirectoryEntries.SelfCookie, ".", directory.Id),
            new(DirectoryEntries.ParentCookie, "..", directory.Parent),
        ];
        foreach (var entry in dots.Where(dot => dot.Cookie > cookie).Concat(directory.Entries?.After(cookie) ?? []))
        {
            if (reply.BodyBytes + entryHeaderBytes + entry.Name.Length > (length & -alignment))
                break;
            reply.I64(entry.Inode, entry.Cookie);
            reply.U32((uint)entry.Name.Length, (Store.Find(entry.Inode) ?? directory).Attributes.Mode >> kindShift);
            reply.Name(entry.Name);
            reply.PadTo(alignment);
        }
        return FileError.None;
    }

    FileError Allocate(FuseRequest request, Inode file)
    {
        var (_, offset, length, mode) = (request.I64(), request.I64(), request.I64(), (Allocation)request.U32());
        if ((mode & ~(Allocation.KeepSize | Allocation.PunchHole | Allocation.ZeroRange)) != 0)
            return FileError.NotSupported;
        var error = mode.HasFlag(Allocation.KeepSize) ? FileError.None : files.Allocate(file, offset, length);
        if (error == FileError.None && (mode & ~Allocation.KeepSize) != 0)
            files.Zero(file, offset, length, isHole: mode.HasFlag(Allocation.PunchHole));
        return error;
    }
}
