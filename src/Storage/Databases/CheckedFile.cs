using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Storage.Databases;

/// <summary>A file whose reads are verified by hashes that were taken when it was written. Writes append to it, and
/// must precede the reads. It owns the underlying stream.</summary>
sealed class CheckedFile : Stream
{
    /// <summary>Every page size divides it.</summary>
    const int BlockBytes = 64 << 10;

    readonly FileStream _file;

    /// <summary>The block that is being appended to, or the one that was verified last.</summary>
    readonly byte[] _block = new byte[BlockBytes];
    PageHashes _hashes = new();
    long _length, _verifiedAt = -1;
    bool _isAppending = true;

    /// <param name="hashes">Of its content; null if it is empty.</param>
    public CheckedFile(FileStream file, PageHashes? hashes = null)
    {
        _file = file;
        if (hashes is not null)
            Adopt(hashes);
    }

    public string Name => _file.Name;

    /// <summary>What is read through it is not verified.</summary>
    public SafeFileHandle Handle => field ??= _file.SafeFileHandle;

    public Action? OnWrongBytes { get; init; }

    /// <summary>It may throw, to refuse the write.</summary>
    public Action? BeforeWrite { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => _isAppending;

    public override long Length => _length;

    /// <summary>Of the next read.</summary>
    public override long Position { get; set; }

    /// <summary>Takes the hashes of the pages that another handle has written.</summary>
    public void Adopt(PageHashes hashes)
        => (_hashes, _length, _isAppending, _verifiedAt) = (hashes, hashes.Image.Bytes, false, -1);

    /// <summary>Accepts the present content, after another program has changed it.</summary>
    public void Rehash()
    {
        Adopt(new());
        while (RandomAccess.Read(Handle, _block, _length) is > 0 and var count)
        {
            _length += count;
            HashLastBlock();
        }
    }

    public void VerifyAll()
    {
        for (var offset = 0L; offset < _length; offset += BlockBytes)
            Load(offset);
    }

    /// <summary>Overwrites bytes within the first page.</summary>
    public void ChangeHeader(int offset, ReadOnlySpan<byte> bytes)
    {
        Load(0);
        bytes.CopyTo(_block.AsSpan(offset));
        _hashes.Update(1, _block.AsSpan(0, _hashes.Image.PageSize));
        RandomAccess.Write(Handle, bytes, offset);
        _length = Math.Max(_length, offset + bytes.Length);
    }

    public override int Read(Span<byte> buffer)
    {
        var total = 0;
        while (total < buffer.Length && Position < _length)
        {
            var within = (int)(Position % BlockBytes);
            var count = (int)Math.Min(Math.Min(buffer.Length - total, BlockBytes - within), _length - Position);
            Load(Position - within);
            _block.AsSpan(within, count).CopyTo(buffer[total..]);
            (total, Position) = (total + count, Position + count);
        }
        return total;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (!_isAppending)
            throw new NotSupportedException("the file has been read");
        BeforeWrite?.Invoke();
        RandomAccess.Write(Handle, buffer, _length);
        while (!buffer.IsEmpty)
        {
            var within = (int)(_length % BlockBytes);
            var count = Math.Min(buffer.Length, BlockBytes - within);
            buffer[..count].CopyTo(_block.AsSpan(within));
            buffer = buffer[count..];
            if ((_length += count) % BlockBytes == 0)
                HashLastBlock();
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin)
        => Position = offset + (origin == SeekOrigin.Begin ? 0 : origin == SeekOrigin.End ? _length : Position);

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _file.Dispose();
        base.Dispose(disposing);
    }

    void HashLastBlock()
    {
        var number = (int)((_length - 1) / BlockBytes) + 1;
        _block.AsSpan((int)((_length - 1) % BlockBytes) + 1).Clear();
        _hashes.Resize(BlockBytes, number);
        _hashes.Update(number, _block);
    }

    void Load(long offset)
    {
        if (_isAppending && _length % BlockBytes != 0)
            HashLastBlock();
        _isAppending = false;
        if (offset == _verifiedAt)
            return;
        _verifiedAt = -1;
        var (size, bytes) = (_hashes.Image.PageSize, (int)Math.Min(BlockBytes, _length - offset));
        _block.AsSpan(RandomAccess.Read(Handle, _block.AsSpan(0, bytes), offset)).Clear();
        for (var at = 0; at < bytes; at += size)
        {
            if (_hashes.Matches((int)((offset + at) / size) + 1, _block.AsSpan(at, size)))
                continue;
            OnWrongBytes?.Invoke();
            throw DatabaseException.WrongBytes();
        }
        _verifiedAt = offset;
    }
}
