using System.Text;
using QuilActors.Crypto.Files;

namespace QuilActors.Sandbox.Volumes;

/// <param name="Hash">Of the file, with this as zeros. The volume's checksum covers neither the position nor the
/// objects of extents. A file without it is not checked.</param>
sealed record CheckpointHeader(long LogId, DatabasePosition Position, ExtentBase? Base, string? Hash)
{
    /// <summary>Its length does not depend on the hash.</summary>
    public byte[] Encode(ulong hash) => VolumeJson.Encode(this with { Hash = $"{hash:x16}" });

    /// <summary>The bytes from which this was decoded, as they were hashed.</summary>
    public byte[] WithoutHash(byte[] json)
        => Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(json).Replace($"\"{Hash}\"", $"\"{0:x16}\""));
}

/// <summary>A store's metadata at a position of its log. Its name tells whether the content files are exactly those of
/// that position, or a replay has changed them since, which makes the whole a fuzzy snapshot.</summary>
sealed class CheckpointFile
{
    const byte Version = 1, ExtentsVersion = 2;

    readonly string _exact, _behind, _unfinished;
    readonly RecordChunk _chunk = new();
    string? _path;

    public CheckpointFile(string folder)
    {
        (_exact, _behind, _unfinished) = ($"{folder}/checkpoint", $"{folder}/checkpoint.behind", $"{folder}/new");
        _path = Array.Find([_exact, _behind], File.Exists);
    }

    public bool IsExact => _path == _exact;

    /// <summary>Call this before a replay changes content.</summary>
    public void MarkBehind()
    {
        if (IsExact)
            Move(_exact, _behind);
    }

    /// <summary>Call this before any change of content that the log may never get.</summary>
    public void Delete()
    {
        if (_path is null)
            return;
        File.Delete(_path);
        NativeFiles.SyncName(_path);
        _path = null;
    }

    /// <summary>The content must have been synced.</summary>
    public void Save(VolumeCheckpoint checkpoint, VolumeStore store)
    {
        using (var file = File.Create(_unfinished))
        using (var writer = new BinaryWriter(file))
        {
            writer.Write(checkpoint.Base is null ? Version : ExtentsVersion);
            var header = new CheckpointHeader(checkpoint.LogId, checkpoint.Position, checkpoint.Base, null);
            var (records, hash) = (new RecordWriter(), WritePart(writer, header.Encode(0), hash: 0));
            foreach (var _ in VolumeSnapshot.Steps(store, records, isCheckpoint: true).Where(_ => records.IsFull))
                hash = Flush(records, writer, hash);
            hash = Flush(records, writer, hash);
            file.Position = sizeof(byte);
            WritePart(writer, header.Encode(hash), hash);
            file.Flush(flushToDisk: true);
        }
        // There are never two, so deleting one leaves none.
        Move(_unfinished, _path ?? _exact);
        if (!IsExact)
            Move(_behind, _exact);
    }

    /// <param name="store">An empty one, which is useless after a failure.</param>
    /// <returns>Null if there is none, or it is unwanted.</returns>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public VolumeCheckpoint? Load(VolumeStore store, Func<VolumeCheckpoint, bool> isWanted)
    {
        if (_path is null)
            return null;
        using var reader = new BinaryReader(File.OpenRead(_path));
        try
        {
            var (version, json) = (reader.ReadByte(), ReadPart(reader));
            if (version is not (Version or ExtentsVersion)
                || VolumeJson.Decode<CheckpointHeader>(json) is not { Position: not null } header)
                throw RecordReader.Malformed();
            var checkpoint = new VolumeCheckpoint(header.LogId, header.Position) { Base = header.Base };
            if (!isWanted(checkpoint))
                return null;
            var (hash, start) = (VolumeHashes.OfPart(0, header.WithoutHash(json)), reader.BaseStream.Position);
            while (header.Hash is not null && reader.BaseStream.Position < reader.BaseStream.Length)
                hash = VolumeHashes.OfPart(hash, ReadPart(reader));
            if (header.Hash is not null && header.Hash != $"{hash:x16}")
                throw RecordReader.Malformed();
            for (reader.BaseStream.Position = start; reader.BaseStream.Position < reader.BaseStream.Length;)
                store.Replay(_chunk.Decode(ReadPart(reader)), isCheckpoint: true);
            return store.Settle().ToImage() == checkpoint.Position.Image ? checkpoint : throw RecordReader.Malformed();
        }
        catch (Exception fault) when (fault is IOException or System.Text.Json.JsonException)
        {
            throw RecordReader.Malformed();
        }
    }

    /// <returns>The hash of the file up to here.</returns>
    static ulong WritePart(BinaryWriter writer, ReadOnlySpan<byte> part, ulong hash)
    {
        writer.Write(part.Length);
        writer.Write(part);
        return VolumeHashes.OfPart(hash, part);
    }

    static byte[] ReadPart(BinaryReader reader) => reader.ReadInt32() is >= 0 and <= RecordChunk.BytesMax and var length
        ? reader.ReadBytes(length) : throw RecordReader.Malformed();

    ulong Flush(RecordWriter records, BinaryWriter writer, ulong hash)
    {
        if (!records.Written.IsEmpty)
            hash = WritePart(writer, _chunk.Encode(records.Written).Span, hash);
        records.Reset();
        return hash;
    }

    void Move(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        NativeFiles.SyncName(_path = to);
    }
}
