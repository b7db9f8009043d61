using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox;

/// <summary>Lists an image's layers. System.Formats.Tar rejects two things that Docker accepts: a line feed in an
/// extended attribute, such as a file's signature, and an archive without its closing zeros.</summary>
sealed class LayerReader
{
    /// <summary>Holes become zeros in the archives and on the nodes, so a small layer could fill their disks.</summary>
    const long HoleBytesMax = 4L << 30, RunsMax = 1 << 20;

    long _holeBytes, _runs;

    /// <summary>Omits devices, which no user namespace can create. Each content stays readable.</summary>
    /// <param name="layer">An uncompressed tar archive that can seek.</param>
    public IEnumerable<ArchiveEntry> Read(Stream layer)
    {
        for (var position = 0L; position < layer.Length && MemberAt(layer, position) is { } member;)
        {
            var (start, size) = (layer.Position, member.Attributes.Size);
            if (size > layer.Length - start)
                throw new InvalidDataException($"a layer ends within '{TextOf(member.Path)}'");
            position = start + size + TarHeaders.PaddingOf(size).Length;
            var content = new Slice(layer, start, member.Sparse is null ? size : Admit(member), member.Sparse);
            yield return EntryOf(member) with { Length = content.Length, Content = content };
        }
    }

    /// <returns>The length of the sparse file.</returns>
    long Admit(TarMember member)
    {
        var map = member.Sparse!;
        if (map.FileBytes - map.StoredBytes > HoleBytesMax - _holeBytes || (_runs += map.Runs.Length) > RunsMax)
        {
            throw new InvalidDataException($"with '{TextOf(member.Path)}', its sparse files have more than "
                + $"{HoleBytesMax >> 30} GiB of holes or {RunsMax:N0} parts; leave that file out of the image");
        }
        _holeBytes += map.FileBytes - map.StoredBytes;
        return map.FileBytes;
    }

    static TarMember? MemberAt(Stream layer, long position)
    {
        try
        {
            layer.Position = position;
            return TarHeaders.Read(layer, takesSparse: true);
        }
        catch (EndOfStreamException)
        {
            throw new InvalidDataException("a layer is no complete tar archive");
        }
    }

    static ArchiveEntry EntryOf(TarMember member)
    {
        var attributes = member.Attributes;
        var (kind, target) = attributes.Kind switch
        {
            _ when member.IsHardLink => (EntryKind.HardLink, ArchiveEntry.Normalize(TextOf(attributes.Target))),
            InodeKind.Link => (EntryKind.SymbolicLink, ArchiveEntry.RequireText(TextOf(attributes.Target))),
            InodeKind.Directory => (EntryKind.Directory, ""),
            InodeKind.Pipe => (EntryKind.Pipe, ""),
            _ => (EntryKind.File, ""),
        };
        var (path, mode) = (ArchiveEntry.Normalize($"/{TextOf(member.Path)}"), (UnixFileMode)attributes.Mode);
        var seconds = Math.Max(0, attributes.Modified / InodeAttributes.NanosecondsPerSecond);
        return new(path, kind, mode & ArchiveEntry.Permissions, DateTimeOffset.FromUnixTimeSeconds(seconds))
        {
            LinkTarget = target,
            Uid = int.CreateSaturating(attributes.Owner.User),
            Gid = int.CreateSaturating(attributes.Owner.Group),
            SpecialMode = mode & ArchiveEntry.SpecialBits,
            Capabilities = FileCapabilities.FromAttribute(ByteNames.Encoding.GetBytes(member.Capabilities)),
        };
    }

    static string TextOf(string name) => EscapedNames.ToText(ByteNames.Encoding.GetBytes(name));

    sealed class Slice(Stream whole, long start, long length, SparseMap? map) : Stream
    {
        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => false;

        public override long Length => length;

        public override long Position { get; set; }

        public override int Read(byte[] buffer, int offset, int count)
        {
            var (stored, rest) = map?.RangeAt(Position) ?? (Position, length - Position);
            var read = (int)Math.Clamp(rest, 0, count);
            if (stored is null)
            {
                Array.Clear(buffer, offset, read);
            }
            else
            {
                whole.Position = start + stored.Value;
                read = whole.Read(buffer, offset, read);
            }
            Position += read;
            return read;
        }

        public override long Seek(long offset, SeekOrigin origin)
            => Position = offset + origin switch { SeekOrigin.Begin => 0, SeekOrigin.Current => Position, _ => length };

        public override void Flush() { }

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
