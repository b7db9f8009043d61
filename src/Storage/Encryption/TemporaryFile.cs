using System.Buffers;

namespace QuilActors.Storage.Encryption;

/// <summary>An append-only file under an ephemeral key. It has no name, so not even a crash leaves it behind.</summary>
sealed class TemporaryFile : Stream
{
    readonly FileCipher _cipher = FileCipher.Ephemeral();
    readonly FileStream _file;
    long _length;

    /// <param name="folder">Selects the disk; created if missing.</param>
    public TemporaryFile(string folder)
    {
        var path = Path.Combine(Directory.CreateDirectory(folder).FullName, Path.GetRandomFileName());
        _file = new FileStream(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.Delete, bufferSize: 0);
        File.Delete(path);
    }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => true;

    public override long Length => _length;

    public override long Position
    {
        get => _file.Position;
        set => _file.Position = value;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override int Read(Span<byte> buffer)
    {
        var count = _file.Read(buffer);
        _cipher.Apply(buffer[..count], Position - count);
        return count;
    }

    public override void Write(byte[] buffer, int offset, int count)
    {
        if (Position != _length)
            throw new NotSupportedException("overwriting would use the keystream twice");
        var copy = ArrayPool<byte>.Shared.Rent(count);
        buffer.AsSpan(offset, count).CopyTo(copy);
        _cipher.Apply(copy.AsSpan(0, count), _length);
        _length += count;
        _file.Write(copy, 0, count);
        ArrayPool<byte>.Shared.Return(copy);
    }

    public override long Seek(long offset, SeekOrigin origin) => _file.Seek(offset, origin);

    public override void Flush() => _file.Flush();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _file.Dispose();
        base.Dispose(disposing);
    }
}
