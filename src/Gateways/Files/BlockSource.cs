using QuilActors.Actors.Files;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Files;

/// <summary>Reads a range of an object like a request body, computing its digests on the way.</summary>
/// <param name="files">The object store.</param>
/// <param name="info">The object.</param>
/// <param name="start">First byte.</param>
/// <param name="length">Bytes.</param>
/// <param name="digests">Finished at the end of the content.</param>
sealed class BlockSource(FilesClient files, ObjectInfo info, ulong start, ulong length, ContentDigests digests)
    : IDisposable
{
    readonly IEnumerator<BlockSlice> _slices = BlockReader.Slices(info, start, length).GetEnumerator();
    ReadOnlyMemory<byte> _rest;
    LentBytes? _lent;
    bool _ended;

    public async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellation)
    {
        if (_rest.IsEmpty)
        {
            if (!_slices.MoveNext())
            {
                if (!_ended)
                    digests.Finish();
                _ended = true;
                return 0;
            }
            var slice = _slices.Current;
            var block = await files.AskAsync(new ReadBlock(info, slice.Number), cancellation);
            (_rest, _lent) = (block.Plaintext.Slice(slice.Start, slice.Length), block.Lent);
        }
        var count = Math.Min(buffer.Length, _rest.Length);
        _rest[..count].CopyTo(buffer);
        digests.Append(buffer.Span[..count]);
        _rest = _rest[count..];
        if (_rest.IsEmpty)
            _lent?.GiveBack();
        return count;
    }

    public void Dispose() => _slices.Dispose();
}
