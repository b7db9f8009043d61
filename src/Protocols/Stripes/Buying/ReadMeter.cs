using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Counts the bytes that a member has received from rented holders and not yet reported. Thread-safe.
/// </summary>
sealed class ReadMeter
{
    readonly Lock _gate = new();
    readonly SortedDictionary<Bytes32, ulong> _bytes = [];

    /// <summary>All members together leave at most half of a holder's credit unreported. The rest covers what the
    /// steward has not paid yet, and its voucher's way to the holder.</summary>
    /// <returns>Whether this read has made a report urgent.</returns>
    public bool Add(ReadReport read, int members)
    {
        var share = (ulong)(ReadCredit.Bytes / 2 / Math.Max(1, members));
        lock (_gate)
        {
            var before = _bytes.GetValueOrDefault(read.Holder);
            var after = _bytes[read.Holder] = before + read.Bytes;
            return after / share > before / share;
        }
    }

    public List<ReadReport> Take()
    {
        lock (_gate)
        {
            var reads = _bytes.Take(PaymentRequest.ReadsMax).Select(one => new ReadReport(one.Key, one.Value)).ToList();
            reads.ForEach(read => _bytes.Remove(read.Holder));
            return reads;
        }
    }
}
