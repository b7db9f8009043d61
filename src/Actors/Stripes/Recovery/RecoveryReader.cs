using System.Buffers;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Reads one recovery point, segment by segment. Repairs and drains may have moved pieces since it was made,
/// so every stripe is looked up in the holders' current piece lists.</summary>
/// <param name="lists">The lists of the holders that answered.</param>
sealed class RecoveryReader(
    StripeReader reader, RecoveryCipher cipher, HeaderSurvey survey, SortedDictionary<Bytes32, PieceList> lists)
{
    const int OmittedNamesMax = 1_000;

    readonly RecoveryHeader _header = survey.Newest!;
    readonly HolderRecord[] _holders = [.. survey.HoldersWhere(static _ => true)];
    readonly List<string> _omitted = [];
    long _stripes, _degraded, _unreadable;

    IEnumerable<string> Missing
        => _holders.Where(holder => !lists.ContainsKey(holder.Key)).Select(static holder => holder.Name);

    /// <param name="journal">Null to read without storing.</param>
    public async Task<RestoreReport> ReadAsync(string account, RestoreJournal? journal, Action<long, long>? progress)
    {
        var (done, epochs) = (0L, survey.Epoch + 1 - _header.Epoch);
        for (var link = _header.Last; link is not null;)
        {
            var stripes = Locate(link.Stripes);
            var box = await DownloadAsync(link, stripes);
            var segment = cipher.DecryptSegment(box.Span);
            stripes.AddRange(Locate(segment.Stripes));
            _omitted.AddRange(segment.Omitted.Take(OmittedNamesMax - _omitted.Count));
            if (journal is not null)
            {
                await journal.WriteAsync(segment.Atoms.Concat(stripes.Select(RecoveryImport.OpsOf)),
                    segment.Rows.ConvertAll(row => PortableRows.Restored(row, epochs)));
            }
            progress?.Invoke(done += box.Length, _header.Point.Bytes);
            link = segment.Previous;
        }
        // A holder without an address was one of the old members. Its pieces are rebuilt.
        if (journal is not null)
            await journal.WriteStorageAsync(_holders.Where(static holder => holder.Addresses.Count > 0));
        return new RestoreReport(
            account, survey.Epoch, _header.Point, _stripes, _degraded, _unreadable, [.. Missing], _omitted);
    }

    List<Stripe> Locate(IEnumerable<Stripe> stripes)
    {
        var located = new List<Stripe>();
        foreach (var stripe in stripes)
        {
            var found = stripe.Roots.Zip(stripe.Holders!, HolderOf).ToList();
            var pieces = found.Count(static holder => holder is not null);
            // The recovery point does not need a stripe that was retired before it, and the pieces may be gone.
            if (pieces < stripe.K && stripe.Order > 0 && stripe.Retired?.Pin < _header.Point.Number)
                continue;
            _stripes++;
            _degraded += pieces < found.Count ? 1 : 0;
            _unreadable += pieces < stripe.K ? 1 : 0;
            located.Add(stripe with { Holders = [.. found.Zip(stripe.Holders!, static (now, then) => now ?? then)] });
        }
        return located;
    }

    Bytes32? HolderOf(Bytes32 root, Bytes32 recorded) => lists.GetValueOrDefault(recorded)?.Contains(root) == true
        ? recorded
        : lists.Where(list => list.Value.Contains(root)).Select(static list => (Bytes32?)list.Key).FirstOrDefault();

    async Task<ReadOnlyMemory<byte>> DownloadAsync(SegmentLink link, List<Stripe> stripes)
    {
        var box = new ArrayBufferWriter<byte>();
        foreach (var hash in link.Blocks)
        {
            var stripe = stripes.First(one => one.Locate(hash) is not null);
            var block = await reader.ReadAsync(stripe, _holders, hash) ?? throw new RecoveryException(
                RecoveryFault.Unavailable, $"recovery point {_header.Point.Number} cannot be read: fewer than "
                + $"{stripe.K} pieces of one of its stripes are available", HintFor(Missing));
            box.Write(block.Span);
        }
        return box.WrittenMemory;
    }

    public static string HintFor(IEnumerable<string> missing)
        => (string.Join(", ", missing) is { Length: > 0 } names ? $"start {names}, or " : "")
            + "name holders that are new or have moved with further --holder options";
}
