using QuilActors.Crypto.Files;

namespace QuilActors.Sandbox.Volumes;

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
            WritePart(writer, VolumeJson.Encode(checkpoint));
            var records = new RecordWriter();
            foreach (var _ in VolumeSnapshot.Steps(store, records, isCheckpoint: true).Where(_ => records.IsFull))
                Flush(records, writer);
            Flush(records, writer);
            file.Flush(flushToDisk: true);
        }
        // There are never two, so deleting one leaves none.
        Move(_unfinished, _path ?? _exact);
        if (!IsExact)
            Move(_behind, _exact);
    }

    /// <param name="store">An empty one, which is useless after a failure.</param>
    /// <returns>Null if there is none, or it is damaged or unwanted.</returns>
    public VolumeCheckpoint? Load(VolumeStore store, Func<VolumeCheckpoint, bool> isWanted)
    {
        if (_path is null)
            return null;
        using var reader = new BinaryReader(File.OpenRead(_path));
        try
        {
            if (reader.ReadByte() is not (Version or ExtentsVersion)
                || VolumeJson.Decode<VolumeCheckpoint>(ReadPart(reader)) is not { Position: not null } checkpoint
                || !isWanted(checkpoint))
                return null;
            while (reader.BaseStream.Position < reader.BaseStream.Length)
                store.Replay(_chunk.Decode(ReadPart(reader)), isCheckpoint: true);
            return store.Settle().ToImage() == checkpoint.Position.Image ? checkpoint : null;
        }
        catch (Exception fault) when (fault is InvalidDataException or IOException or System.Text.Json.JsonException)
        {
            return null;
        }
    }

    static void WritePart(BinaryWriter writer, ReadOnlySpan<byte> part)
    {
        writer.Write(part.Length);
        writer.Write(part);
    }

    static byte[] ReadPart(BinaryReader reader) => reader.ReadInt32() is >= 0 and <= RecordChunk.BytesMax and var length
        ? reader.ReadBytes(length) : throw RecordReader.Malformed();

    void Flush(RecordWriter records, BinaryWriter writer)
    {
        if (!records.Written.IsEmpty)
            WritePart(writer, _chunk.Encode(records.Written).Span);
        records.Reset();
    }

    void Move(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        NativeFiles.SyncName(_path = to);
    }
}
