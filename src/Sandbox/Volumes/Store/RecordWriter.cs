using System.Buffers;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Each record assigns something to one inode, so a replay gives the same result on any state between its
/// start and its end. The numbers are stored.</summary>
enum RecordKind : byte
{
    Bytes = 1,
    Zero = 2,
    Entry = 3,
    Attributes = 4,
    Drop = 5,

    /// <summary>Only in a local checkpoint, where it stands for the content that lies on the disk.</summary>
    Sum = 6,

    /// <summary>All extended attributes of an inode.</summary>
    Extended = 7,

    /// <summary>Only in a manifest or a checkpoint. It numbers an object, in the place of an inode.</summary>
    Source = 8,

    /// <summary>Only in a manifest or a checkpoint, after its <see cref="Source"/>.</summary>
    Extent = 9,

    /// <summary>It assigns nothing, but states the sum of the first part of an extent.</summary>
    Cut = 10,

    /// <summary>Only in a batch. It assigns an extent of one of its bulk objects.</summary>
    Bulk = 11,
}

/// <param name="Source">The number of its object.</param>
readonly record struct ExtentRecord(long From, int Length, ContentSum Sum, int Source, bool IsPresent);

/// <summary>The content of a range with this sum begins with a part of that length and sum.</summary>
readonly record struct CutRecord(long From, int Length, ContentSum Sum, int LeftLength, ContentSum LeftSum);

/// <param name="Index">That of its object in the batch.</param>
/// <param name="Bytes">See <see cref="ExtentObject.Bytes"/>.</param>
readonly record struct BulkRecord(long From, int Length, ContentSum Sum, int Index, (long Stored, long Records) Bytes);

/// <summary>Encodes records: a kind, an inode number and fields, with numbers in LEB128.</summary>
sealed class RecordWriter
{
    /// <summary>A run of changed bytes ends at this many unchanged ones.</summary>
    const int Grain = 16;

    /// <summary>Null while it is empty.</summary>
    ArrayBufferWriter<byte>? _buffer;

    public ReadOnlySpan<byte> Written => _buffer is null ? [] : _buffer.WrittenSpan;

    public ReadOnlyMemory<byte> WrittenMemory => _buffer?.WrittenMemory ?? default;

    public bool IsFull => Written.Length >= RecordChunk.FullBytes;

    ArrayBufferWriter<byte> Buffer => _buffer ??= SpareBuffers.Of<ArrayBufferWriter<byte>>(this);

    public void Reset()
    {
        _buffer?.ResetWrittenCount();
        _buffer = null;
    }

    /// <summary>Stores the runs that differ, each as the bytes to skip, its length and its content.</summary>
    public void Bytes(long inode, long offset, ReadOnlySpan<byte> old, ReadOnlySpan<byte> data)
    {
        Begin(RecordKind.Bytes, inode, offset, data.Length);
        while (!data.IsEmpty)
        {
            var start = data.CommonPrefixLength(old);
            var end = start;
            while (Math.Min(Grain, data.Length - end) is > 0 and var step
                && !data.Slice(end, step).SequenceEqual(old.Slice(end, step)))
                end += step;
            Numbers(start, end - start);
            Buffer.Write(data[start..end]);
            old = old[end..];
            data = data[end..];
        }
    }

    /// <summary>Stores one run, whatever the old content was.</summary>
    public void WholeBytes(long inode, long offset, ReadOnlySpan<byte> data)
    {
        Begin(RecordKind.Bytes, inode, offset, data.Length, 0, data.Length);
        Buffer.Write(data);
    }

    public void Zero(long inode, long from, long to) => Begin(RecordKind.Zero, inode, from, to);

    /// <param name="inode">Zero deletes the name.</param>
    public void Entry(long directory, string name, long inode)
    {
        Begin(RecordKind.Entry, directory, inode);
        Name(name);
    }

    public void Attributes(long inode, in InodeAttributes value)
    {
        Begin(RecordKind.Attributes, inode, value.Mode, value.Owner.User, value.Owner.Group, value.Links, value.Size,
            value.Reserved, value.Accessed, value.Modified, value.Changed, value.IsPlaceholder ? 1 : 0);
        Name(value.Target);
    }

    public void Extended(long inode, string packed)
    {
        Begin(RecordKind.Extended, inode);
        Name(packed);
    }

    /// <summary>For an inode that has had no extended attributes yet.</summary>
    public void AllAttributes(long inode, in InodeAttributes value)
    {
        Attributes(inode, value);
        if (value.Extended != "")
            Extended(inode, value.Extended);
    }

    public void Drop(long inode) => Begin(RecordKind.Drop, inode);

    public void Sum(long inode, ContentSum sum) => Begin(RecordKind.Sum, inode, sum.Blocks, unchecked((long)sum.Hash));

    public void Source(int number, ExtentObject source)
    {
        Begin(RecordKind.Source, number);
        Name(source.Key);
        Numbers(source.Sequence, source.Bytes.Stored, source.Bytes.Records, source.IsLost ? 1 : 0, source.VerifiedAt);
    }

    public void Extent(Extent extent, int source, bool isPresent) => Begin(RecordKind.Extent, extent.Inode.Id,
        extent.From / VolumeState.BlockBytes, extent.Length / VolumeState.BlockBytes, extent.Sum.Blocks,
        unchecked((long)extent.Sum.Hash), source, isPresent ? 1 : 0);

    public void Cut(long inode, in CutRecord cut) => Begin(RecordKind.Cut, inode, cut.From / VolumeState.BlockBytes,
        cut.Length / VolumeState.BlockBytes, cut.Sum.Blocks, unchecked((long)cut.Sum.Hash),
        cut.LeftLength / VolumeState.BlockBytes, cut.LeftSum.Blocks, unchecked((long)cut.LeftSum.Hash));

    public void Bulk(long inode, in BulkRecord bulk) => Begin(RecordKind.Bulk, inode,
        bulk.From / VolumeState.BlockBytes, bulk.Length / VolumeState.BlockBytes, bulk.Sum.Blocks,
        unchecked((long)bulk.Sum.Hash), bulk.Index, bulk.Bytes.Stored, bulk.Bytes.Records);

    /// <summary>Adds whole records.</summary>
    public void Copy(ReadOnlySpan<byte> records) => Buffer.Write(records);

    void Begin(RecordKind kind, params ReadOnlySpan<long> fields)
    {
        Numbers((long)kind);
        Numbers(fields);
    }

    void Name(string name)
    {
        Numbers(name.Length);
        Buffer.Advance(ByteNames.Encoding.GetBytes(name, Buffer.GetSpan(name.Length)));
    }

    void Numbers(params ReadOnlySpan<long> numbers)
    {
        const int numberBytesMax = 10;
        var output = Buffer.GetSpan(numbers.Length * numberBytesMax);
        var length = 0;
        foreach (var number in numbers)
        {
            var rest = unchecked((ulong)number);
            for (; rest > 0x7F; rest >>= 7)
                output[length++] = (byte)((rest & 0x7F) | 0x80);
            output[length++] = (byte)rest;
        }
        Buffer.Advance(length);
    }
}
