using QuilActors.Protocols.Logs;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Logs;

/// <summary>Reads an app's lines and metrics from all members. Each author's series is joined with a copy, which has
/// what the author has lost, or stands in for it.</summary>
sealed class LogQueries(LogArchive archive)
{
    /// <param name="app">Its serial, or <see cref="SeriesId.Node"/>.</param>
    /// <param name="parts">By default the output.</param>
    public async Task<AppLogPage> ReadLinesAsync(long app, AppLogQuery query, LogPart[]? parts = null)
    {
        var merge = new AppLogMerge(query);
        var read = await Task.WhenAll((parts ?? [LogPart.Output]).Select(async part => (Part: part,
            Authors: await ReadAsync(new(app, SeriesId.KindOf(part)),
                id => new ArchiveRequest.ReadLines(id, query, merge.PositionOf(id.Author, part))))));
        var page = merge.Merge([.. read.SelectMany(static one => one.Authors, static (one, author) => new MemberLog(
            author.Key, author.Name,
            author.Answers is [] ? null : AppLogSlice.Union([.. author.Answers.Select(static found => found.Lines!)]),
            one.Part))]);
        return page with { Unreachable = [.. page.Unreachable.Union(read.SelectMany(one => SilentOf(one.Authors)))] };
    }

    public async Task<AppMetricsView> ReadMetricsAsync(long app, MetricPeriods periods)
    {
        var samples = ReadSamplesAsync(app, periods.Since);
        var authors = !archive.HasRequests ? null : await ReadAsync(
            new(app, SeriesKind.RequestSummaries), id => new ArchiveRequest.ReadSummaries(id, periods));
        // An author and its copies have each added up a period, so the fullest sum counts.
        var summaries = authors?.SelectMany(static author => author.Answers.SelectMany(static one => one.Summaries!)
            .Select(LogBatch.SummaryIn).OfType<RequestSummary>()
            .GroupBy(static one => one.Minute, static (_, sums) => sums.MaxBy(static one => one.Requests)!));
        return AppMetricsView.Of(await samples, summaries?.ToList(), periods) with
        {
            Unreachable = [.. SilentOf(authors ?? [])],
        };
    }

    /// <param name="since">In milliseconds since 1970.</param>
    public async Task<IEnumerable<AppSample>> ReadSamplesAsync(long app, long since)
        => (await ReadAsync(new(app, SeriesKind.Samples), id => new ArchiveRequest.ReadSamples(id, since)))
            .SelectMany(static author => author.Answers.SelectMany(static one => one.Samples!).Distinct());

    static IEnumerable<string> SilentOf(Author[] authors)
        => authors.Where(static one => one.IsSilent).Select(static one => one.Name);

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
