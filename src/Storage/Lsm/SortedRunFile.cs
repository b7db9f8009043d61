using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Lsm;

/// <summary>An LSM file that holds sorted runs or batches. Any actor or query may keep an atom map indefinitely, so
/// only the garbage collector knows when the last reader is gone. The finalizer deletes the file.</summary>
sealed class SortedRunFile : IAtomFile
{
    /// <summary>An encrypted file begins with the salt of its key.</summary>
    const int SaltBytes = 32;

    readonly LsmDirectory _folder;
    readonly FileCipher? _cipher;
    readonly SafeFileHandle _handle;
    readonly string _path;

    /// <summary>Whether the finalizer deletes the file. An existing file is owned only once its manifest has
    /// loaded.</summary>
    volatile bool _isOwned;

    public SortedRunFile(LsmDirectory folder, long number, string path, FileMode mode)
    {
        (_folder, Number, _path) = (folder, number, path);
        _handle = File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        _isOwned = mode == FileMode.CreateNew;
        if (folder.Key is { } key)
        {
            var salt = RandomNumberGenerator.GetBytes(SaltBytes);
            if (_isOwned)
                RandomAccess.Write(_handle, salt, 0);
            else
                RandomAccess.Read(_handle, salt, 0);
            _cipher = key.ForFile(salt);
        }
        Length = RandomAccess.GetLength(_handle) - Start;
    }

    ~SortedRunFile()
    {
        if (_isOwned)
            _folder.Delete(Number);
    }

    public long Number { get; }

    public long Length { get; private set; }

    int Start => _cipher is null ? 0 : SaltBytes;

    public void Own() => _isOwned = true;

    public void Read(long offset, Span<byte> bytes)
    {
        try
        {
            for (int read; !bytes.IsEmpty; offset += read, bytes = bytes[read..])
            {
                if ((read = RandomAccess.Read(_handle, bytes, Start + offset)) == 0)
                    throw Damaged();
                _cipher?.Apply(bytes[..read], offset);
            }
        }
        catch (IOException fault)
        {
            throw _folder.Damaged(_path, fault);
        }
    }

    public InvalidDataException Damaged() => _folder.Damaged(_path, null);

    /// <param name="bytes">Encrypted in place.</param>
    public void Append(Span<byte> bytes)
    {
        try
        {
            _cipher?.Apply(bytes, Length);
            RandomAccess.Write(_handle, bytes, Start + Length);
            Length += bytes.Length;
        }
        catch (IOException)
        {
            // If the disk is full, the journal needs the space immediately.
            LsmDirectory.Try(() => RandomAccess.SetLength(_handle, 0));
            throw;
        }
    }

    public void Sync() => DiskSyncs.Sync(_handle);
}

/// <summary>The buffered writer of an LSM file.</summary>
sealed class SortedRunOutput(SortedRunFile file) : IAtomOutput
{
    readonly byte[] _buffer = new byte[64 << 10];
    int _gathered;

    public IAtomFile File => file;

    public long Append(ReadOnlySpan<byte> bytes)
    {
        var offset = file.Length + _gathered;
        for (int count; !bytes.IsEmpty; bytes = bytes[count..])
        {
            count = Math.Min(bytes.Length, _buffer.Length - _gathered);
            bytes[..count].CopyTo(_buffer.AsSpan(_gathered));
            if ((_gathered += count) == _buffer.Length)
                Complete();
        }
        return offset;
    }

    public void Complete()
    {
        file.Append(_buffer.AsSpan(0, _gathered));
        _gathered = 0;
    }
}
