using System.Buffers.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <param name="Slice">Null if the member did not answer.</param>
sealed record MemberLog(Bytes32 Key, string Name, AppLogSlice? Slice, LogPart Part = LogPart.Output);

/// <summary>Merges the logs of the members into one page. The cursor has a position for each member and part, so a
/// reader gets every entry once, whatever the members' clocks say.</summary>
sealed class AppLogMerge
{
    const int MembersMax = 1_024;

    readonly AppLogQuery _query;
    readonly SortedDictionary<ulong, long> _positions = [];

    /// <exception cref="Refusal">The cursor is malformed.</exception>
    public AppLogMerge(AppLogQuery query)
    {
        _query = query;
        if (query.Cursor is not { } cursor)
            return;
        var reader = new CanonicalReader(Base64Url.IsValid(cursor) ? Base64Url.DecodeFromChars(cursor) : []);
        for (var left = reader.Count(MembersMax, 2 * sizeof(long)); left > 0; left--)
            _positions[reader.U64()] = reader.I64();
        if (!reader.Complete)
            throw Input.Wrong("the cursor", "the cursor of an earlier page of the log");
    }

    public long? PositionOf(Bytes32 member, LogPart part = LogPart.Output)
        => _positions.TryGetValue(KeyOf(member, part), out var at) ? at : null;

    public AppLogPage Merge(IReadOnlyList<MemberLog> members)
    {
        var answered = members.Where(static member => member.Slice is not null).ToList();
        var merged = Interleave(answered);
        var page = _query.WantsNewest ? Newest(merged)
            : merged[..AppLogSlice.CountFitting(merged.Select(static one => one.Entry), _query.Limit)];
        var hasMore = false;
        foreach (var member in answered)
            hasMore |= Advance(member, page.Count(one => one.Member == member));
        var lines = page.SelectMany(static one => LinesOf(one.Member, one.Entry),
            static (one, line) => line with { Part = one.Member.Part }).Where(_query.Shows);
        return new AppLogPage([.. answered.SelectMany(SearchNotices), .. lines], Cursor(), hasMore,
            [.. members.Except(answered).Select(static member => member.Name).Distinct()]);
    }

    static ulong KeyOf(Bytes32 member, LogPart part) => member.Prefix ^ (ulong)part;

    /// <summary>Orders by time, but keeps the order of each member's entries if its clock went back.</summary>
    static List<(MemberLog Member, AppLogEntry Entry)> Interleave(List<MemberLog> members)
    {
        List<(long Time, MemberLog Member, AppLogEntry Entry)> all = [];
        foreach (var member in members)
        {
            var time = long.MinValue;
            foreach (var entry in member.Slice!.Entries)
                all.Add((time = Math.Max(time, entry.Time), member, entry));
        }
        return [.. all.OrderBy(static one => one.Time).Select(static one => (one.Member, one.Entry))];
    }

    static IEnumerable<AppLogLine> LinesOf(MemberLog member, AppLogEntry entry)
        => member.Slice!.HasGap && entry.Sequence == member.Slice.Entries[0].Sequence
            ? entry.Lines(member.Name).Prepend(new(
                entry.Time, member.Name, "", entry.Version, "earlier lines were dropped before they were read", null))
            : entry.Lines(member.Name);

    static IEnumerable<AppLogLine> SearchNotices(MemberLog member) => member.Slice!.SearchedFrom is { } time
        ? [new(time, member.Name, "", 0, "earlier lines were not searched; include them with --since", null)] : [];

    /// <summary>The parts share the page by max-min fairness, so the newest requests never fill it.</summary>
    List<(MemberLog Member, AppLogEntry Entry)> Newest(List<(MemberLog Member, AppLogEntry Entry)> merged)
    {
        var parts = Enumerable.Range(0, merged.Count).Reverse().GroupBy(at => merged[at].Member.Part)
            .OrderBy(static part => part.Count()).ToList();
        var (taken, left) = (new List<int>(), _query.Limit);
        foreach (var (index, part) in parts.Index())
        {
            var entries = part.Select(at => merged[at].Entry);
            var count = AppLogSlice.CountFitting(entries, left / (parts.Count - index));
            taken.AddRange(part.Take(count));
            left -= entries.Take(count).Sum(static entry => entry.LineCount);
        }
        return [.. taken.Order().Select(at => merged[at])];
    }

    /// <returns>Whether the member has further entries.</returns>
    bool Advance(MemberLog member, int taken)
    {
        var slice = member.Slice!;
        var isDone = _query.WantsNewest || taken == slice.Entries.Count;
        if (isDone || taken > 0)
            _positions[KeyOf(member.Key, member.Part)] = isDone ? slice.Next : slice.Entries[taken - 1].Sequence;
        return !isDone || slice.HasMore;
    }

    string Cursor() => Base64Url.EncodeToString(Fields.Join(writer =>
    {
        writer.Count(_positions.Count);
        foreach (var (member, position) in _positions)
        {
            writer.U64(member);
            writer.I64(position);
        }
    }));
}
