using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;

namespace QuilActors.Sandbox;

/// <summary>WASI's functions for files, on the memory of one task's guest. A parameter named <c>result</c> is the
/// address of the result. Methods throw <see cref="WasiError"/>.</summary>
sealed class FileCalls(CallContext call, MemoryFileSystem files, DescriptorTable table)
{
    const int PathBytesMax = 4_096, PathByteFuel = 100, DotEntries = 2;
    const int CreateFlag = 1, FolderFlag = 2, ExclusiveFlag = 4, TruncateFlag = 8;

    public PathTarget Resolve(int descriptor, int address, int length)
    {
        var start = table[descriptor].Node;
        WasiError.ThrowIf((uint)length > PathBytesMax, Errno.NameTooLong);
        call.Charge(PathByteFuel * length);
        var path = call.At<byte>(address, length);
        WasiError.ThrowIf(!Utf8.IsValid(path) || path.Contains((byte)0), Errno.IllegalBytes);
        return MemoryFileSystem.Resolve(start, Encoding.UTF8.GetString(path));
    }

    public void Open(PathTarget target, int mode, long rights, int flags, int result)
    {
        bool Has(int flag) => (mode & flag) == flag;
        WasiError.ThrowIf(Has(CreateFlag | FolderFlag), Errno.Invalid);
        var creates = Has(CreateFlag) && (Has(ExclusiveFlag) || target.Find() is null);
        var node = creates ? files.Create(target, NodeType.File) : target.Require();
        WasiError.ThrowIf(Has(FolderFlag) && !node.IsFolder, Errno.NotFolder);
        var writes = Has(CreateFlag) || Has(TruncateFlag) || (rights & OpenNode.WriteRight) != 0;
        WasiError.ThrowIf(writes && node.IsFolder, Errno.IsFolder);
        call.At<int>(result)[0] = table.Add(new(node, rights & OpenNode.AllRights) { Flags = (ushort)flags });
        if (Has(TruncateFlag))
            files.Resize(node, 0);
    }

    /// <param name="offset">Null to use and advance the descriptor's position.</param>
    public void Read(int descriptor, int vectors, int count, long? offset, int result)
    {
        var open = table.With(descriptor, OpenNode.ReadRight);
        var content = open.Node.Content.Span;
        var rest = content[(int)Math.Min(NotNegative(offset ?? open.Position), content.Length)..];
        var total = 0;
        foreach (var vector in WasiStreams.Vectors(call, vectors, count))
        {
            var buffer = call.At<byte>(vector.Address, vector.Length);
            var length = Math.Min(buffer.Length, rest.Length - total);
            call.Charge(length);
            rest.Slice(total, length).CopyTo(buffer);
            total += length;
        }
        if (offset is null)
            open.Position += total;
        call.At<int>(result)[0] = total;
    }

    /// <inheritdoc cref="Read"/>
    public void Write(int descriptor, int vectors, int count, long? offset, int result)
    {
        var open = offset is null ? table.With(descriptor, OpenNode.WriteRight)
            : table.Seekable(descriptor, OpenNode.WriteRight);
        var start = NotNegative(offset ?? (open.Appends ? open.Node.Content.Length : open.Position));
        var total = 0;
        foreach (var vector in WasiStreams.Vectors(call, vectors, count))
        {
            var bytes = call.At<byte>(vector.Address, vector.Length);
            call.Charge(bytes.Length);
            if (!bytes.IsEmpty)
                bytes.CopyTo(Allocate(open.Node, start + total, bytes.Length));
            total += bytes.Length;
        }
        if (offset is null)
            open.Position = start + total;
        call.At<int>(result)[0] = total;
    }

    /// <summary>Extends a file to include a range, and returns that range.</summary>
    public Span<byte> Allocate(MemoryNode file, long offset, long length)
    {
        var end = (Int128)NotNegative(offset) + NotNegative(length);
        return files.Resize(file, Int128.Max(end, file.Content.Length)).Slice((int)offset, (int)length);
    }

    public void SetSize(MemoryNode file, long size) => files.Resize(file, NotNegative(size));

    public void Seek(int descriptor, long offset, SeekOrigin origin, int result)
    {
        var open = table.Seekable(descriptor);
        var start = origin switch
        {
            SeekOrigin.Begin => 0,
            SeekOrigin.Current => open.Position,
            SeekOrigin.End => open.Node.Content.Length,
            _ => throw new WasiError(Errno.Invalid),
        };
        call.At<long>(result)[0] = open.Position = NotNegative(start + offset);
    }

    /// <summary>A full buffer, in which the last entry may be cut off, tells the guest that there is more.</summary>
    public void List(OpenNode open, int address, int length, long cookie, int result)
    {
        WasiError.ThrowIf(!open.Node.IsFolder, Errno.NotFolder);
        var (entries, last) = (files.List(open.Node), open.LastListed);
        var rest = NotNegative(cookie) > DotEntries && cookie == last.Cookie
            ? entries.Skip(DotEntries).SkipWhile(entry => string.CompareOrdinal(entry.Key, last.Name) <= 0)
            : entries.Skip(int.CreateSaturating(cookie));
        var room = call.At<byte>(address, length);
        foreach (var (name, node) in rest)
        {
            var text = Encoding.UTF8.GetBytes(name);
            // The next cookie, the inode, and the name's length with the type.
            ReadOnlySpan<long> head = [++cookie, node.Number, text.Length + ((long)node.Type << 32)];
            byte[] entry = [.. MemoryMarshal.AsBytes(head), .. text];
            var fitting = Math.Min(entry.Length, room.Length);
            call.Charge(fitting);
            entry.AsSpan(0, fitting).CopyTo(room);
            room = room[fitting..];
            if (fitting < entry.Length)
                break;
            open.LastListed = (cookie, name);
        }
        call.At<int>(result)[0] = length - room.Length;
    }

    /// <summary>Stores the device, inode, type, number of links, size and three times.</summary>
    public void GetStatus(MemoryNode node, int result) => Store(result, 1, node.Number, (long)node.Type, 1,
        node.Type == NodeType.File ? node.Content.Length : 0, node.Times.Accessed, node.Times.Modified,
        node.Times.Modified);

    /// <summary>Stores the type with the flags, the rights, and the inherited rights.</summary>
    public void GetStatus(OpenNode open, int result) => Store(result,
        (long)open.Node.Type + ((long)open.Flags << 16), open.Rights, open.Node.IsFolder ? OpenNode.AllRights : 0);

    /// <param name="flags">Two bits for each time.</param>
    public void SetTimes(MemoryNode node, long accessed, long modified, int flags)
    {
        long Choose(int bits, long present, long given) => (bits & 3) switch
        {
            0 => present,
            1 => given,
            2 => call.Now,
            _ => throw new WasiError(Errno.Invalid),
        };
        node.Times = (Choose(flags, node.Times.Accessed, accessed), Choose(flags >> 2, node.Times.Modified, modified));
    }

    /// <summary>Only the root is preopened, so the result is a folder whose name has one byte.</summary>
    public void GetPreopened(OpenNode open, int result)
    {
        WasiError.ThrowIf(!open.IsPreopened, Errno.BadDescriptor);
        Store(result, 1L << 32);
    }

    public void GetPreopenedName(OpenNode open, int address, int length)
    {
        WasiError.ThrowIf(!open.IsPreopened, Errno.BadDescriptor);
        WasiError.ThrowIf(length == 0, Errno.NameTooLong);
        call.At<byte>(address)[0] = (byte)'/';
    }

    static long NotNegative(long number) => number >= 0 ? number : throw new WasiError(Errno.Invalid);

    void Store(int address, params ReadOnlySpan<long> words) => words.CopyTo(call.At<long>(address, words.Length));
}
