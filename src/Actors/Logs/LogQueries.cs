using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Logs;

/// <summary>Reads an app's lines and samples from all members. Each author's series is joined with a copy, which has
/// what the author has lost, or stands in for it.</summary>
sealed class LogQueries(LogArchive archive)
{
    /// <param name="app">Its serial, or <see cref="SeriesId.Node"/>.</param>
    public async Task<AppLogPage> ReadLinesAsync(long app, AppLogQuery query)
    {
        var merge = new AppLogMerge(query);
        var authors = await ReadAsync(
            new(app, SeriesKind.Lines), id => new ArchiveRequest.ReadLines(id, query, merge.PositionOf(id.Author)));
        var page = merge.Merge([.. authors.Select(static one => new MemberLog(one.Key, one.Name,
            one.Answers is [] ? null : AppLogSlice.Union([.. one.Answers.Select(static answer => answer.Lines!)])))]);
        var silent = authors.Where(static one => one.IsSilent).Select(static one => one.Name);
        return page with { Unreachable = [.. page.Unreachable.Union(silent)] };
    }

    /// <param name="since">In milliseconds since 1970.</param>
    public async Task<IEnumerable<AppSample>> ReadSamplesAsync(long app, long since)
        => (await ReadAsync(new(app, SeriesKind.Samples), id => new ArchiveRequest.ReadSamples(id, since)))
            .SelectMany(static author => author.Answers.SelectMany(static one => one.Samples!).Distinct());

    async Task<Author[]> ReadAsync(ArchiveRequest.Find find, Func<SeriesId, ArchiveRequest> requestFor)
    {
        var members = await Task.WhenAll((await archive.Members.FetchAsync())
            .Where(static one => one.IsActive || (one.IsCurrent && one.IsConnected))
            .OrderBy(one => one.Key != archive.Members.Self)
            .Select(async member => (Member: member, (await archive.AskAsync(member, find))?.Ranges)));
        var copies = (
            from one in members
            from range in one.Ranges ?? []
            where range.Series.Author != one.Member.Key
            select (one.Member, Range: range)).ToLookup(static one => one.Range.Series.Author);
        var names = members.Select(static one => (one.Member.Key, one.Member.Name))
            .UnionBy(copies.Select(static one => (one.Key, Name: one.First().Range.Node)), static one => one.Key);
        return await Task.WhenAll(names.OrderBy(static one => one.Name, StringComparer.Ordinal).Select(async author =>
        {
            var (member, ranges) = Array.Find(members, one => one.Member.Key == author.Key);
            var fullest = copies[author.Key].OrderByDescending(static one => one.Range.Bytes).Take(1);
            var newest = copies[author.Key].OrderByDescending(static one => one.Range.Last).Take(1);
            var sources = fullest.Union(newest).Select(static one => one.Member).Concat(ranges is null ? [] : [member]);
            var request = requestFor(new(author.Key, find.App, find.Kind));
            var answers = await Task.WhenAll(sources.Select(source => archive.AskAsync(source, request)));
            return new Author(author.Key, author.Name, [.. answers.OfType<ArchiveResponse>()],
                IsSilent: member is not null && (ranges is null || answers[^1] is null));
        }));
    }

    /// <param name="IsSilent">It is a member and has not answered, so its newest lines may be missing.</param>
    sealed record Author(Bytes32 Key, string Name, ArchiveResponse[] Answers, bool IsSilent);
}
