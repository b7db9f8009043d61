using System.Runtime.InteropServices;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The operations of <c>linux/fuse.h</c> that a volume handles.</summary>
enum FuseOperation : uint
{
    Lookup = 1,
    Forget = 2,
    GetAttributes = 3,
    SetAttributes = 4,
    ReadLink = 5,
    SymbolicLink = 6,
    MakeNode = 8,
    MakeDirectory = 9,
    Unlink = 10,
    RemoveDirectory = 11,
    Rename = 12,
    Link = 13,
    Read = 15,
    Write = 16,
    StatFileSystem = 17,
    SetExtended = 21,
    GetExtended = 22,
    ListExtended = 23,
    RemoveExtended = 24,
    Init = 26,
    ReadDirectory = 28,
    Interrupt = 36,
    BatchForget = 42,
    Allocate = 43,
    Rename2 = 45,
}

/// <summary>A message of the kernel: its header, and a reader for the fields that follow.</summary>
ref struct FuseRequest
{
    /// <summary>The kernel wants room for the largest write and its headers.</summary>
    public const int BytesMax = BlockEditor.RangeBytesMax + 4_096;

    public FuseRequest(ReadOnlySpan<byte> message)
    {
        Rest = message[sizeof(uint)..];
        (Operation, Unique, Inode, Caller) = ((FuseOperation)U32(), I64(), I64(), new(U32(), U32()));
        (_, _) = (U32(), U32());
    }

    public FuseOperation Operation { get; }

    /// <summary>Identifies the request in its reply.</summary>
    public long Unique { get; }

    public long Inode { get; }

    public Owner Caller { get; }

    public ReadOnlySpan<byte> Rest { get; private set; }

    public uint U32() => MemoryMarshal.Read<uint>(Take(sizeof(uint)));

    public long I64() => MemoryMarshal.Read<long>(Take(sizeof(long)));

    public string Name() => ByteNames.Terminated(Take(Rest.IndexOf((byte)0) + 1));

    /// <summary><c>fuse_read_in</c> or <c>fuse_write_in</c></summary>
    public (long Offset, int Length) Range() => Range(out _);

    public (long Offset, int Length) Range(out uint flags)
    {
        (_, var offset, var length, flags, _, _) = (I64(), I64(), U32(), U32(), I64(), I64());
        return (offset, (int)Math.Min(length, BlockEditor.RangeBytesMax));
    }

    ReadOnlySpan<byte> Take(int length)
    {
        var taken = Rest[..length];
        Rest = Rest[length..];
        return taken;
    }
}
