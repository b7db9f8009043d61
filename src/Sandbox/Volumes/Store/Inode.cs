namespace QuilActors.Sandbox.Volumes;

/// <summary>The type bits of a mode.</summary>
enum InodeKind : uint
{
    Pipe = 0x1000,
    Directory = 0x4000,
    File = 0x8000,
    Link = 0xA000,
    Socket = 0xC000,
}

/// <summary>A user and a group, as the app sees them.</summary>
readonly record struct Owner(uint User, uint Group)
{
    public static Owner App => new(1_000, 1_000);
}

/// <summary>The replicated metadata of an inode. Times are nanoseconds since 1970.</summary>
readonly record struct InodeAttributes(uint Mode, Owner Owner)
{
    public const uint PermissionBits = 0xFFF, SetUser = 0x800, SetGroup = 0x400, GroupExecute = 8;
    public const long NanosecondsPerSecond = 1_000_000_000;

    public static InodeAttributes Folder => Of(InodeKind.Directory, 0b111_101_101);

    public uint Links { get; init; }

    public long Size { get; init; }

    /// <summary>The blocks that were appended or allocated. They count towards the limit even while they hold zeros,
    /// so a program that preallocates a file can fill it on a full volume.</summary>
    public long Reserved { get; init; }

    public long Accessed { get; init; }

    public long Modified { get; init; }

    public long Changed { get; init; }

    /// <summary>A directory that exists only as a parent, and has not received the app's files yet.</summary>
    public bool IsPlaceholder { get; init; }

    /// <summary>Of a symbolic link; see <see cref="ByteNames"/>.</summary>
    public string Target { get; init; } = "";

    /// <summary>See <see cref="ExtendedAttributes"/>. They have a record of their own.</summary>
    public string Extended { get; init; } = "";

    public InodeKind Kind => (InodeKind)(Mode & ~PermissionBits);

    public static InodeAttributes Of(InodeKind kind, uint permissions)
        => new((uint)kind | (permissions & PermissionBits), Owner.App);

    public static long TimeOf(DateTime utc) => Clamp((Int128)(utc - DateTime.UnixEpoch).Ticks * 100);

    public static long Clamp(Int128 nanoseconds) => long.CreateSaturating(nanoseconds);

    public InodeAttributes At(long time) => this with { Accessed = time, Modified = time, Changed = time };
}

/// <summary>A file, directory or link. Only <see cref="VolumeStore"/> changes what is replicated.</summary>
sealed class Inode(long id)
{
    public const long RootId = 1;

    BlockSums? _sums;

    public long Id => id;

    public InodeAttributes Attributes { get; set; } = new(0, default);

    /// <summary>What the attributes contribute to the volume's checksum.</summary>
    public ulong AttributesHash { get; set; }

    public ContentSum Content { get; set; }

    /// <summary>In the order of their offsets; null until it has had one. See <see cref="ExtentTable"/>.</summary>
    public List<Extent>? Extents { get; set; }

    public long AbsentBlocks { get; set; }

    /// <summary>It has a content file unless this is zero.</summary>
    public long LocalBlocks => Content.Blocks - AbsentBlocks;

    /// <summary>Of its dirty blocks, and of those of the extents that have <see cref="Extent.HasSums"/>.</summary>
    public BlockSums Sums => _sums ??= new();

    /// <summary>Null until it has had an entry.</summary>
    public DirectoryEntries? Entries { get; set; }

    /// <summary>Meaningful for a directory, which has only one.</summary>
    public long Parent { get; set; } = RootId;

    /// <summary>The kernel's references.</summary>
    public long Lookups { get; set; }

    /// <summary>Deleted, but still open. It is no longer part of the replicated state.</summary>
    public bool IsOrphan { get; set; }

    public bool IsDirectory => Attributes.Kind == InodeKind.Directory;

    public long ChargedBlocks => Math.Max(Content.Blocks, Attributes.Reserved);

    public void ForgetSums() => _sums = null;
}
