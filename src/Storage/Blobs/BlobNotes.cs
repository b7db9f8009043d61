using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Storage.Blobs;

/// <summary>A cache of data derived from blobs ("notes"), one file per name: the note's SHA-256, then the note. Writes
/// are not synced; the hash detects a torn write.</summary>
/// <param name="folder">Created with the first note.</param>
/// <param name="lackOfRoom">Returns an error if the disk lacks space for that many bytes, otherwise null.</param>
sealed class BlobNotes(string folder, Func<long, Exception?> lackOfRoom)
{
    public async Task KeepAsync(string name, ReadOnlyMemory<byte> note)
    {
        if (lackOfRoom(note.Length) is { } lack)
            throw lack;
        Directory.CreateDirectory(folder);
        var (place, temporary) = (Path.Combine(folder, name), Path.Combine(folder, name + ".new"));
        await using (var file = File.Create(temporary))
        {
            await file.WriteAsync(SHA256.HashData(note.Span));
            await file.WriteAsync(note);
        }
        File.Move(temporary, place, overwrite: true);
    }

    public async Task<byte[]?> ReadAsync(string name)
    {
        try
        {
            var bytes = await File.ReadAllBytesAsync(Path.Combine(folder, name));
            return bytes.Length >= Bytes32.Length
                && BlobPack.HasHash(new Bytes32(bytes.AsSpan(0, Bytes32.Length)), bytes.AsSpan(Bytes32.Length))
                ? bytes[Bytes32.Length..]
                : null;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
