using System.Buffers;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Downloads and decrypts the segments of recovery points.</summary>
sealed class SegmentReader(StripeReader reader, RecoveryCipher cipher, IReadOnlyList<HolderRecord> holders)
{
    /// <param name="link">Its stripes name the present holders of their pieces.</param>
    /// <returns>Null if a stripe has too few pieces.</returns>
    public async Task<(RecoverySegment Segment, int Bytes)?> ReadAsync(SegmentLink link)
    {
        var box = new ArrayBufferWriter<byte>();
        foreach (var hash in link.Blocks)
        {
            var stripe = link.Stripes.First(one => one.Locate(hash) is not null);
            if (await reader.ReadAsync(stripe, holders, hash) is not { } block)
                return null;
            box.Write(block.Span);
        }
        return (cipher.DecryptSegment(box.WrittenSpan), box.WrittenCount);
    }
}
