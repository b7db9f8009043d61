using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using QuilActors.Storage.Encryption;

namespace QuilActors.Storage.Graphs;

/// <summary>An external merge sort: spills sorted runs to a file and merges them in bounded memory.</summary>
/// <param name="path">The spill file, deleted on disposal.</param>
/// <param name="runBytes">The buffer size; a record must be smaller than a sixteenth of it.</param>
sealed class ExternalSorter<TKey>(string path, int runBytes = 2 << 20) : IDisposable
    where TKey : unmanaged, IComparable<TKey>
{
    readonly List<TKey> _keys = [];
    readonly List<int> _starts = [];
    readonly List<(long Start, long End)> _runs = [];
    byte[] _bytes = new byte[4096];
    byte[]? _piece;
    int _length;
    SafeFileHandle? _file;
    FileCipher? _cipher;

    public delegate void Taker(TKey key, ReadOnlySpan<byte> record);

    static int KeyBytes => Unsafe.SizeOf<TKey>();

    static int HeadBytes => KeyBytes + sizeof(int);

    public void Dispose() => _file?.Dispose();

    public void Add(TKey key, ReadOnlySpan<byte> record = default)
    {
        if (_length + HeadBytes + record.Length > runBytes)
            Spill();
        if (_length + HeadBytes + record.Length > _bytes.Length)
            Array.Resize(ref _bytes, Math.Min(runBytes, 4 * (_length + HeadBytes + record.Length)));
        _keys.Add(key);
        _starts.Add(_length);
        MemoryMarshal.Write(_bytes.AsSpan(_length), key);
        MemoryMarshal.Write(_bytes.AsSpan(_length + KeyBytes), record.Length);
        record.CopyTo(_bytes.AsSpan(_length + HeadBytes));
        _length += HeadBytes + record.Length;
    }

    /// <summary>Removes and returns all records in ascending key order.</summary>
    public void Drain(Taker take)
    {
        if (_runs.Count == 0)
        {
            DrainMemory((key, whole) => take(key, whole[HeadBytes..]));
            return;
        }
        Spill();
        var heads = new PriorityQueue<Run, TKey>(_runs.Select(run => new Run(_file!, _cipher!, run.Start, run.End))
            .Where(static run => run.Next()).Select(static run => (run, run.Key)));
        _runs.Clear();
        while (heads.TryPeek(out var run, out var key))
        {
            take(key, run.Record);
            if (run.Next()) heads.DequeueEnqueue(run, run.Key);
            else heads.Dequeue();
        }
    }

    static int LengthAt(ReadOnlySpan<byte> record) => HeadBytes + MemoryMarshal.Read<int>(record[KeyBytes..]);

    void DrainMemory(Taker take)
    {
        CollectionsMarshal.AsSpan(_keys).Sort(CollectionsMarshal.AsSpan(_starts));
        for (var i = 0; i < _keys.Count; i++)
            take(_keys[i], _bytes.AsSpan(_starts[i], LengthAt(_bytes.AsSpan(_starts[i]))));
        _keys.Clear();
        _starts.Clear();
        _length = 0;
    }

    void Spill()
    {
        _file ??= File.OpenHandle(
            path, FileMode.Create, FileAccess.ReadWrite, FileShare.None, FileOptions.DeleteOnClose);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(_file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        // After a drain, the file is overwritten from its start.
        var cipher = _runs.Count == 0 ? _cipher = FileCipher.Ephemeral() : _cipher!;
        var start = _runs.Count == 0 ? 0 : _runs[^1].End;
        var (end, piece, filled) = (start, _piece ??= new byte[runBytes / 16], 0);
        DrainMemory((_, whole) =>
        {
            if (filled + whole.Length > piece.Length)
                Write();
            whole.CopyTo(piece.AsSpan(filled));
            filled += whole.Length;
        });
        Write();
        _runs.Add((start, end));

        void Write()
        {
            cipher.Apply(piece.AsSpan(0, filled), end);
            RandomAccess.Write(_file, piece.AsSpan(0, filled), end);
            (end, filled) = (end + filled, 0);
        }
    }

    sealed class Run(SafeFileHandle file, FileCipher cipher, long next, long end)
    {
        byte[] _bytes = new byte[32 << 10];
        int _at, _length, _filled;

        public TKey Key => MemoryMarshal.Read<TKey>(_bytes.AsSpan(_at));

        public ReadOnlySpan<byte> Record => _bytes.AsSpan(_at + HeadBytes, _length - HeadBytes);

        public bool Next()
        {
            _at += _length;
            if (_at == _filled && next == end)
                return false;
            Have(HeadBytes);
            Have(_length = LengthAt(_bytes.AsSpan(_at)));
            return true;
        }

        void Have(int bytes)
        {
            if (_at + bytes <= _filled)
                return;
            var left = _bytes.AsSpan(_at.._filled);
            left.CopyTo(_bytes = bytes > _bytes.Length ? new byte[bytes] : _bytes);
            for ((_at, _filled) = (0, left.Length); _filled < bytes;)
            {
                var read = RandomAccess.Read(
                    file, _bytes.AsSpan(_filled, (int)Math.Min(_bytes.Length - _filled, end - next)), next);
                if (read == 0)
                    throw new IOException("the temporary sort file is truncated");
                cipher.Apply(_bytes.AsSpan(_filled, read), next);
                (_filled, next) = (_filled + read, next + read);
            }
        }
    }
}
