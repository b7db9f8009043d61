using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Web;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Tests.Private;

sealed record RelayRequest(string Method, string Url, byte[] Body)
{
    /// <summary>The entry that it appends; null for another request.</summary>
    public SpaceEntry? Entry
        => Method == "POST" && !Url.Contains("/welcomes/", StringComparison.Ordinal) ? SpaceEntry.Decode(Body) : null;
}

enum RelayFault { None, LoseRequest, LoseAnswer, KillBefore, KillAfter }

/// <summary>Ends a call as the death of its process would: the client has no handler for it.</summary>
sealed class KilledException : Exception;

/// <summary>A relay in memory, behind the HTTP interface of docs/reference/spaces.md. It can be restored to an earlier
/// moment, lose requests, and tamper with pages.</summary>
sealed class MemoryRelay(TimeProvider time) : HttpMessageHandler
{
    readonly Lock _gate = new();
    TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    Contents _contents = new([], []);

    public List<RelayRequest> Requests { get; } = [];

    public Func<RelayRequest, RelayFault>? Fault { get; set; }

    /// <summary>Changes the entries of each page that has any.</summary>
    public Func<List<byte[]>, List<byte[]>>? Tamper { get; set; }

    /// <summary>Returns a code of refusal for a request, or null.</summary>
    public Func<RelayRequest, string?>? Refuse { get; set; }

    /// <summary>A page ends once it has this many entries.</summary>
    public int PageEntries { get; set; } = int.MaxValue;

    /// <summary>What pages report. It is not enforced.</summary>
    public long SpaceBytesMax { get; set; } = 256 << 20;

    /// <summary>The error of the time that it states.</summary>
    public TimeSpan Skew { get; set; }

    public int WelcomeCount => _contents.Welcomes.Count;

    public IReadOnlyList<SpaceEntry> EntriesOf(SpaceId id) => _contents.Logs[id].Entries;

    public long BytesOf(SpaceId id) => _contents.Logs[id].Bytes;

    public object Backup() => _contents;

    public void Restore(object backup)
    {
        lock (_gate)
            Change((Contents)backup);
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        await Task.Yield();
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        var seen = new RelayRequest(request.Method.Method, request.RequestUri!.AbsoluteUri, body);
        RelayFault fault;
        lock (_gate)
        {
            Requests.Add(seen);
            fault = Fault?.Invoke(seen) ?? RelayFault.None;
        }
        var response = fault is RelayFault.LoseRequest or RelayFault.KillBefore ? null
            : await AnswerAsync(seen, cancellationToken);
        response?.Headers.Date = time.GetUtcNow() + Skew;
        return fault switch
        {
            RelayFault.None => response!,
            RelayFault.LoseRequest or RelayFault.LoseAnswer => throw new HttpRequestException("the connection was cut"),
            _ => throw new KilledException(),
        };
    }

    static HttpResponseMessage Ok(byte[]? body = null)
        => new(body is null ? HttpStatusCode.NoContent : HttpStatusCode.OK)
        { Content = new ByteArrayContent(body ?? []) };

    static HttpResponseMessage No(string code) => new((HttpStatusCode)RelayCodes.StatusOf(code))
    { Content = new StringContent($$$"""{"error":{"code":"{{{code}}}","message":"{{{code}}}","hint":null}}""") };

    static Bytes32 HashIn(string? text) => new(Convert.FromHexString(text!));

    async Task<HttpResponseMessage> AnswerAsync(RelayRequest request, CancellationToken cancel)
    {
        while (true)
        {
            Task changed;
            lock (_gate)
            {
                if ((Refuse?.Invoke(request) is { } code ? No(code) : Answer(request)) is { } response)
                    return response;
                changed = _changed.Task;
            }
            await changed.WaitAsync(cancel);
        }
    }

    /// <summary>Null for a read that waits.</summary>
    HttpResponseMessage? Answer(RelayRequest request)
    {
        var url = new Uri(request.Url);
        var (path, query) = (url.AbsolutePath.Split('/')[4..], HttpUtility.ParseQueryString(url.Query));
        if (!SpaceId.TryParse(path[0], out var id))
            return Claim(HashIn(path[1]), request.Body);
        var log = _contents.Logs.GetValueOrDefault(id);
        if (log is { Entries.IsEmpty: true })
            return No(RelayCodes.Deleted);
        if (request.Entry is { } entry)
            return Append(id, log, entry);
        if (log is null)
            return No(RelayCodes.NoSpace);
        var subject = path is [_, _, var name] ? HashIn(name) : log.Head.Hash;
        var isPermanent = query["permanent"] == "true";
        return (request.Method, path.ElementAtOrDefault(1)) switch
        {
            ("GET", null) => Read(log, long.Parse(query["from"]!, CultureInfo.InvariantCulture), query["wait"] != "0"),
            ("GET", _) => log.Parts.TryGetValue(subject, out var part) ? Ok(part) : No(RelayCodes.NoPart),
            ("PUT", "parts") => SpaceParts.HashOf(request.Body) != subject ? No(RelayCodes.BadRequest)
                : Signed(RelayAction.StorePart,
                    With(id, log with { Parts = log.Parts.SetItem(subject, request.Body) })),
            ("PUT", _) => Signed(isPermanent ? RelayAction.StorePermanentWelcome : RelayAction.StoreWelcome,
                With(subject, new(request.Body, isPermanent ? null : time.GetUtcNow() + SpaceLimits.InvitationLife,
                    _contents.Welcomes.GetValueOrDefault(subject)?.Claim)), RelayRules.HashOfWelcome(request.Body)),
            ("DELETE", null) => Signed(RelayAction.DeleteSpace, With(id, new([], []))),
            _ => Signed(RelayAction.DeleteWelcome, _contents with { Welcomes = _contents.Welcomes.Remove(subject) }),
        };

        HttpResponseMessage Signed(RelayAction action, Contents after, Bytes32 detail = default)
            => RelayRules.IsSigned(log.Head, id, Convert.FromHexString(query["signature"]!), action, subject, detail)
                ? Change(after) : No(RelayCodes.StaleKey);
    }

    HttpResponseMessage? Read(Log log, long from, bool waits)
    {
        if (waits && from == log.Head.End)
            return null;
        var (entries, bytes) = (new List<byte[]>(), 0);
        var first = log.Entries.FindLastIndex(one => one.Position < from) + 1;
        for (var at = first; at < log.Entries.Count && entries.Count < PageEntries && bytes < 1 << 20; at++)
        {
            entries.Add(log.Entries[at].Bytes);
            bytes += entries[^1].Length;
        }
        entries = entries.Count > 0 && Tamper is { } tamper ? tamper(entries) : entries;
        return Ok(
            new RelayPage(log.Head.End, log.Head.Floor, log.Head.Hash, log.Bytes, SpaceBytesMax, entries).Encode());
    }

    HttpResponseMessage Append(SpaceId id, Log? log, SpaceEntry entry)
    {
        if (entry.Position < log?.Head.End && log.Entries.Exists(one => one.Hash == entry.Hash))
            return Ok();
        if (RelayRules.Refusal(id, log?.Head, entry) is { } refusal)
            return No(refusal);
        log ??= new([], []);
        if (!entry.Header.Parts.All(log.Parts.ContainsKey))
            return No(RelayCodes.MissingPart);
        var trimmed = log.Entries.IsEmpty || entry.Header.Floor == log.Head.Floor ? []
            : log.Entries.FindAll(one => RelayRules.IsTrimmed(one.Header, entry.Header.Floor));
        var kept = trimmed.IsEmpty ? log.Entries : log.Entries.RemoveAll(trimmed.ToHashSet().Contains);
        return Change(With(id, new(kept.Add(entry),
            log.Parts.RemoveRange(trimmed.SelectMany(one => one.Header.Parts).Except(entry.Header.Parts)))));
    }

    HttpResponseMessage Claim(Bytes32 name, byte[] claim)
    {
        if (!_contents.Welcomes.TryGetValue(name, out var welcome) || welcome.Expires <= time.GetUtcNow())
            return No(RelayCodes.NoWelcome);
        if (welcome is { Expires: not null, Claim: { } first } && !first.SequenceEqual(claim))
            return No(RelayCodes.Claimed);
        _contents = With(name, welcome with { Claim = claim });
        return Ok(welcome.Box);
    }

    Contents With(SpaceId id, Log log) => _contents with { Logs = _contents.Logs.SetItem(id, log) };

    Contents With(Bytes32 name, Welcome welcome)
        => _contents with { Welcomes = _contents.Welcomes.SetItem(name, welcome) };

    HttpResponseMessage Change(Contents contents)
    {
        _contents = contents;
        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return Ok();
    }

    sealed record Contents(ImmutableDictionary<SpaceId, Log> Logs, ImmutableDictionary<Bytes32, Welcome> Welcomes);

    /// <summary>A deleted space has no entries.</summary>
    sealed record Log(ImmutableList<SpaceEntry> Entries, ImmutableDictionary<Bytes32, byte[]> Parts)
    {
        public RelayHead Head => RelayHead.After(Entries[^1]);

        public long Bytes => Entries.Sum(one => (long)one.Bytes.Length) + Parts.Values.Sum(one => (long)one.Length);
    }

    sealed record Welcome(byte[] Box, DateTimeOffset? Expires, byte[]? Claim);
}
