using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The table service for <see cref="BuildCalls"/>.</summary>
sealed class BuildService(TableTransaction tx, Input input)
{
    const int LatestMax = 20, DraftsMax = 100;

    static readonly TimeSpan WorkWait = TimeSpan.FromSeconds(20), LogWait = TimeSpan.FromSeconds(2);

    readonly BuildRequest _request = BuildJson.Default.Decode<BuildRequest>(input);
    readonly BuildQueue _queue = new(tx);
    readonly BuildLeases _leases = new(tx);

    string App => _request.App;

    BuildRow Named => BuildRows.Require(tx, App, _request.Number);

    BuildRow Held => BuildRows.RequireHeld(tx, _request.Claim!);

    public JsonObject Run(string action) => action switch
    {
        nameof(BuildCalls.Describe) => Reply(Describe()),
        nameof(BuildCalls.Latest) => Reply(Latest()),
        nameof(BuildCalls.Links) => Reply(LinksOf(AppSource.Find(tx, App))),
        nameof(BuildCalls.FindUnused) => Reply(new CacheList([.. _request.Caches!.Where(one => !IsUsed(one))])),
        nameof(BuildCalls.Configure) => Reply(Configure()),
        nameof(BuildCalls.RemovePreview) => Reply(RemovePreview()),
        nameof(BuildCalls.Submit) => Reply(Submit()),
        nameof(BuildCalls.Repeat) => Reply(_queue.Repeat(_request.Build!, approves: false)),
        nameof(BuildCalls.Approve) => Reply(_queue.Repeat(_request.Build!, approves: true)),
        nameof(BuildCalls.Cancel) => Reply(_leases.Cancel(Named)),
        nameof(BuildCalls.Follow) => Reply(Follow(Named)),
        nameof(BuildCalls.Watch) => Reply(Watch()),
        nameof(BuildCalls.Claim)
            => Reply(new BuildOffer(_leases.Claim(_request.Member!.Value, _request.Text!, _request.Problem))),
        nameof(BuildCalls.Report) => Do(() => _leases.Renew(Held, _request)),
        nameof(BuildCalls.Review) => Do(() => BuildRights.Review(tx, _request.Claim!, _request.Manifest!)),
        nameof(BuildCalls.Finish) => Do(() => _leases.Finish(Held, _request)),
        nameof(BuildCalls.Skip) => Do(() => _leases.Skip(Held)),
        nameof(BuildCalls.Postpone) => Do(() => _leases.Postpone(Held, _request.Error!)),
        nameof(BuildCalls.RequestPoll) => Do(() => RepositoryPoll.Request(tx, App)),
        nameof(BuildCalls.ClaimPoll) => Reply(ClaimPoll()),
        nameof(BuildCalls.EndPoll) => Do(() => RepositoryPolls.End(tx, _request)),
        _ => throw Refusal.UnknownAction(action),
    };

    static JsonObject Reply<T>(T value) => BuildJson.Default.ToOutput(value);

    static JsonObject Do(Action change)
    {
        change();
        return [];
    }

    static SourceLinks LinksOf(AppSource? source) => new(source?.Repository?.HookSecret, source?.Preview?.Parent);

    bool IsUsed(string cache) => AppSource.Find(tx, cache.Split('.')[0]) is { } source
        && (cache == source.CacheOf(true) || cache == source.CacheOf(false))
        && BuildRows.Newest(tx, source.App) is not null;

    SourceState Describe() => new(
        AppSource.Find(tx, App), BuildRows.Of(tx, App), PreviewRules.Of(tx, App), _queue.HeadOf(App),
        RepositoryPoll.IsPaused(tx, App)
            ? $"paused since the network was restored; `quil app source {App} --resume` deploys newer commits"
            : RepositoryPoll.Find(tx, App)?.Problem)
    {
        WithoutSource = [.. BuildRows.Of(tx, App).Where(one => !_queue.CanRepeat(one)).Select(one => one.Number)],
        ListedForBuilds =
            [.. VariableList.Of(tx, App).OfAdministrators().Where(one => one.Value.IsForBuilds).Select(one => one.Key)],
    };

    BuildList Latest() => new(
    [
        .. tx.Rows.Under(AppSource.Prefix).Select(row => BuildRows.Newest(tx, row.Key[AppSource.Prefix.Length..]))
            .OfType<BuildRow>().OrderByDescending(static one => one.Id).Take(LatestMax),
    ])
    {
        Drafts = WithoutApp(AppSource.Prefix),
        KeptData = WithoutApp(DatabaseRows.Prefix),
    };

    List<string> WithoutApp(string prefix) =>
    [
        .. tx.Rows.Under(prefix).Select(row => row.Key[prefix.Length..])
            .Where(name => tx.Rows[AppRows.Prefix + name] is null && !DeletedData.IsName(name)).Take(DraftsMax),
    ];

    SourceState Configure()
    {
        SourceEditor.Apply(tx, App, _request.Change!, _request.Text!);
        if (_request is { IsFromForm: true, Change.Repository: not null })
            RepositoryPolls.NoteForm(tx, App);
        return Describe();
    }

    SourceState RemovePreview()
    {
        if (PreviewRules.Of(tx, App).Find(one => one.Preview!.Branch == _request.Text) is { } preview)
            AppCopies.RemovePreview(tx, preview.App, "a push has deleted its branch");
        return Describe();
    }

    BuildRow Submit()
    {
        if (_request.Lease is { } lease && !UploadLeases.TryEnd(tx, lease))
            throw new Refusal(AppCalls.Conflict, "the upload has expired; try again");
        if (_request.Head is { } head && head != (_queue.HeadOf(App) ?? ""))
            throw new Refusal(AppCalls.Conflict, $"'{App}' got another commit during this push; push again");
        return _queue.Submit(_request.Build!, _request.Text);
    }

    BuildProgress Follow(BuildRow build)
    {
        var (text, next) = BuildRows.ReadLog(tx, build, _request.Offset);
        if (build.IsOpen && text == "")
            tx.Waits = (BuildRows.KeyOf(App, build.Number), LogWait);
        return new(build, text, next);
    }

    BuildList Watch()
    {
        List<BuildRow> waiting = [.. _leases.Claimable().Take(1)];
        if (waiting is [])
            tx.Waits = (BuildRows.QueuePrefix, WorkWait);
        return new(waiting);
    }

    PollOffer ClaimPoll()
    {
        var job = RepositoryPolls.Claim(tx, canList: _request.Problem is null);
        if (job is null)
            tx.Waits = (RepositoryPoll.DuePrefix, WorkWait);
        return new(job);
    }
}
