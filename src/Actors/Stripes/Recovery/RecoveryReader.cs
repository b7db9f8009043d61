using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Reads one recovery point, segment by segment. Repairs and drains may have moved pieces since it was made,
/// so every stripe is looked up in the holders' current piece lists.</summary>
sealed class RecoveryReader(
    SegmentReader segments, HolderClient client, HeaderSurvey survey, RecoveryHeader header, HolderLists lists)
{
    const int OmittedNamesMax = 1_000;

    /// <summary>The holders to ask for an unlisted piece: the recorded one, and some that it may have moved to.
    /// </summary>
    const int AskedMax = 4;

    readonly HolderRecord[] _holders = [.. survey.HoldersWhere(static _ => true)];
    readonly List<string> _omitted = [];
    long _stripes, _degraded, _unreadable;

    IEnumerable<string> Missing
        => _holders.Where(holder => !lists.Contains(holder.Key)).Select(static holder => holder.Name);

    /// <param name="journal">Null to read without storing.</param>
    public async Task<RestoreReport> ReadAsync(string account, RestoreJournal? journal, Action<long, long>? progress)
    {
        var (done, epochs) = (0L, survey.Epoch + 1 - header.Epoch);
        var removals = new SegmentRemovals();
        for (var link = header.Last.WithoutBase(); link is not null;)
        {
            var stripes = await LocateAsync(link.Stripes);
            var (segment, bytes) = await segments.ReadAsync(link with { Stripes = stripes })
                ?? throw new RecoveryException(RecoveryFault.Unavailable, $"{header} cannot be read: fewer than "
                    + $"{stripes[0].K} pieces of one of its stripes are available",
                    HintFor(Missing) + "; --list shows the other recovery points");
            removals.Apply(segment);
            stripes.AddRange(await LocateAsync(segment.Stripes));
            _omitted.AddRange(segment.Omitted.Take(OmittedNamesMax - _omitted.Count));
            if (journal is not null)
            {
                await journal.WriteAsync(segment.Atoms.Concat(stripes.Select(RecoveryImport.OpsOf)),
                    segment.Rows.ConvertAll(row => PortableRows.Restored(row, epochs)));
            }
            progress?.Invoke(done += bytes, header.Point.Bytes);
            link = segment.Previous;
        }
        // A holder without an address was one of the old members. Its pieces are rebuilt.
        if (journal is not null)
            await journal.WriteStorageAsync(_holders.Where(static holder => holder.Addresses.Count > 0));
        return new RestoreReport(
            account, survey.Epoch, header.Point, _stripes, _degraded, _unreadable, [.. Missing], _omitted);
    }

    async Task<List<Stripe>> LocateAsync(IEnumerable<Stripe> stripes)
    {
        var located = new List<Stripe>();
        foreach (var stripe in stripes)
        {
            var found = lists.Locate(stripe);
            var pieces = found.Count(static holder => holder is not null);
            // The recovery point does not need a stripe that was retired before it, and the pieces may be gone.
            if (pieces < stripe.K && stripe.Order > 0 && stripe.Retired?.Pin < header.Point.Number)
                continue;
            if (pieces < stripe.K)
            {
                found = await Task.WhenAll(found.Select(async (key, at) => key ?? await AskAsync(stripe, at)));
                pieces = found.Count(static holder => holder is not null);
            }
            _stripes++;
            _degraded += pieces < found.Length ? 1 : 0;
            _unreadable += pieces < stripe.K ? 1 : 0;
            located.Add(stripe with { Holders = [.. found.Zip(stripe.Holders!, static (now, then) => now ?? then)] });
        }
        return located;
    }

    /// <summary>A holder may still have a piece that its list lacks: the list may be old, or the piece in its trash.
    /// </summary>
    async Task<Bytes32?> AskAsync(Stripe stripe, int index)
    {
        var piece = new PieceEntry(stripe.Roots[index], stripe.PieceLength);
        foreach (var holder in _holders.Where(one => one.Key == stripe.Holders![index]
            || !stripe.Holders.Contains(one.Key)).OrderBy(one => one.Key != stripe.Holders![index]).Take(AskedMax))
        {
            if (lists.Omits(holder.Key, piece.Root) && await client.HasAsync(holder, piece))
                return holder.Key;
        }
        return null;
    }

    public static string HintFor(IEnumerable<string> missing)
        => (string.Join(", ", missing) is { Length: > 0 } names ? $"start {names}, or " : "")
            + "name holders that are new or have moved with further --holder options";
}
