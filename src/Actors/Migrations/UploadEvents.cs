using System.Buffers;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Migrations;

/// <summary>An event of the multipart uploads that <see cref="UploadMigration"/> reads.</summary>
abstract record UploadEvent(Bytes32 UploadId)
{
    public sealed record Opened(
        Bytes32 UploadId, string Bucket, string Key, string ContentType,
        IReadOnlyList<KeyValuePair<string, string>> Metadata, ReadOnlyMemory<byte> WrappedKey, long AtMs,
        long? BucketCreatedMs = null) : UploadEvent(UploadId);

    public sealed record PartKept(
        Bytes32 UploadId, uint Part, UInt128 Attempt, ulong Size, UInt128 Md5, long AtMs,
        IReadOnlyList<Bytes32> Blocks, string Checksum) : UploadEvent(UploadId);

    /// <summary>A File with this body is about to be written, so the upload can never become another one.</summary>
    public sealed record Fixed(Bytes32 UploadId, ReadOnlyMemory<byte> File) : UploadEvent(UploadId);

    /// <summary>A majority has the File and its hyperedges. If they are missing later, they were removed.</summary>
    public sealed record Staged(Bytes32 UploadId) : UploadEvent(UploadId);

    /// <summary>Completed, with the body of the File; or aborted or copied to the shards, with none.</summary>
    public sealed record Ended(Bytes32 UploadId, ReadOnlyMemory<byte> File) : UploadEvent(UploadId);
}

/// <summary>A snapshot of all uploads, as the events that rebuild them.</summary>
sealed record UploadsSnapshot(IReadOnlyList<UploadEvent> Events);

/// <summary>Writes a list of upload events, each with its length.</summary>
sealed class UploadsSnapshotCodec : IEventCodec
{
    static readonly UploadEventCodec Events = new();

    public int Identifier => 1001;

    public string Manifest => "os.uploads";

    public bool Handles(object payload) => payload is UploadsSnapshot;

    public byte[] Encode(object payload)
    {
        var output = new ArrayBufferWriter<byte>(1024);
        var writer = new CanonicalWriter(output);
        foreach (var e in ((UploadsSnapshot)payload).Events)
            writer.Bytes(Events.Encode(e));
        return output.WrittenSpan.ToArray();
    }

    public object Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var events = new List<UploadEvent>();
        while (reader.Remaining > 0)
            events.Add((UploadEvent)Events.Decode(reader.Bytes(int.MaxValue)));
        return new UploadsSnapshot(events);
    }
}

/// <summary>Writes upload events: number u8, upload id, then the fields in order, canonical.</summary>
sealed class UploadEventCodec : IEventCodec
{
    const int FileBytesMax = 1 << 20;
    const int BlocksMax = 8192;
    const byte Part = 2;

    /// <summary>A part with a checksum after its other fields.</summary>
    const byte CheckedPart = 4;

    public int Identifier => 1001;

    public string Manifest => "os.upload";

    public bool Handles(object payload) => payload is UploadEvent;

    public byte[] Encode(object payload)
    {
        var output = new ArrayBufferWriter<byte>(256);
        var writer = new CanonicalWriter(output);
        switch (payload)
        {
            case UploadEvent.Opened opened:
                writer.U8(1);
                writer.B32(opened.UploadId);
                writer.Text(opened.Bucket);
                writer.Text(opened.Key);
                writer.Text(opened.ContentType);
                writer.Count(opened.Metadata.Count);
                foreach (var (name, value) in opened.Metadata)
                {
                    writer.Text(name);
                    writer.Text(value);
                }
                writer.Bytes(opened.WrappedKey.Span);
                writer.I64(opened.AtMs);
                if (opened.BucketCreatedMs is { } created)
                    writer.I64(created);
                break;
            case UploadEvent.PartKept part:
                writer.U8(part.Checksum.Length == 0 ? Part : CheckedPart);
                writer.B32(part.UploadId);
                writer.U32(part.Part);
                writer.U128(part.Attempt);
                writer.U64(part.Size);
                writer.U128(part.Md5);
                writer.I64(part.AtMs);
                writer.Count(part.Blocks.Count);
                foreach (var block in part.Blocks)
                    writer.B32(block);
                if (part.Checksum.Length > 0)
                    writer.Text(part.Checksum);
                break;
            case UploadEvent.Ended ended:
                writer.U8(3);
                writer.B32(ended.UploadId);
                writer.Bytes(ended.File.Span);
                break;
            case UploadEvent.Fixed chosen:
                writer.U8(5);
                writer.B32(chosen.UploadId);
                writer.Bytes(chosen.File.Span);
                break;
            case UploadEvent.Staged staged:
                writer.U8(6);
                writer.B32(staged.UploadId);
                break;
            default:
                throw new System.Diagnostics.UnreachableException();
        }
        return output.WrittenSpan.ToArray();
    }

    public object Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var number = reader.U8();
        var id = reader.B32();
        UploadEvent? read = number switch
        {
            1 => new UploadEvent.Opened(id, reader.Text(ObjectRules.BucketBytesMax),
                reader.Text(ObjectRules.KeyBytesMax), reader.Text(ObjectRules.ContentTypeBytesMax),
                ReadMetadata(ref reader), reader.Bytes(ObjectKey.WrappedBytes).ToArray(), reader.I64(),
                reader.Remaining > 0 ? reader.I64() : null),
            Part or CheckedPart => new UploadEvent.PartKept(id, reader.U32(), reader.U128(), reader.U64(),
                reader.U128(), reader.I64(), ReadBlocks(ref reader),
                number == CheckedPart ? reader.Text(CompletePart.ChecksumBytesMax) : ""),
            3 => new UploadEvent.Ended(id, reader.Bytes(FileBytesMax).ToArray()),
            5 => new UploadEvent.Fixed(id, reader.Bytes(FileBytesMax).ToArray()),
            6 => new UploadEvent.Staged(id),
            _ => null,
        };
        return reader.Complete && read is not null
            ? read
            : throw new InvalidDataException($"cannot decode an upload event of {bytes.Length} bytes");
    }

    static KeyValuePair<string, string>[] ReadMetadata(ref CanonicalReader reader)
        => reader.List(ObjectRules.MetadataBytesMax, 8, static (ref r) => KeyValuePair.Create(
            r.Text(ObjectRules.MetadataBytesMax), r.Text(ObjectRules.MetadataBytesMax)));

    static Bytes32[] ReadBlocks(ref CanonicalReader reader)
        => reader.List(BlocksMax, Bytes32.Length, static (ref r) => r.B32());
}
