namespace QuilActors.Protocols.Services.Apps;

/// <summary>Turns the branches of a repository into builds. Only a listing decides what is built, so a webhook that is
/// replayed, reordered or about a fork does no harm.</summary>
static class RepositoryPolls
{
    public const int BranchesMax = 1_000;

    /// <summary>After this wait, a member that cannot list takes a listing, to record why.</summary>
    public const long OverdueMs = 2 * TimeSpan.MillisecondsPerMinute;

    public static void OnAlarm(TableTransaction tx, string app)
    {
        if (RepositoryPoll.IsPaused(tx, app))
            BuildAlerts.RepositoryStopped(tx, app);
        RepositoryPoll.Request(tx, app);
    }

    public static PollJob? Claim(TableTransaction tx, bool canList)
    {
        if (tx.Rows.Under(RepositoryPoll.DuePrefix).MinBy(tx.Read<long>) is not { } due
            || (!canList && tx.Now - tx.Read<long>(due) < OverdueMs))
            return null;
        var source = AppSource.Require(tx, due.Key[RepositoryPoll.DuePrefix.Length..]);
        var (poll, next) = (RepositoryPoll.Find(tx, source.App)!, tx.Now + RepositoryPoll.IntervalMs);
        tx.Remove(due.Key);
        tx.ClearAlarm(poll.Due, RepositoryPoll.Alarm, source.App);
        tx.SetAlarm(next, RepositoryPoll.Alarm, source.App);
        tx.Put(RepositoryPoll.Prefix + source.App, poll with { Due = next });
        return new(source.App, tx.NextNumber(), source.Repository!, MainOf(source), source.Previews is not null);
    }

    public static void End(TableTransaction tx, BuildRequest listing)
    {
        if (RepositoryPoll.Find(tx, listing.App) is not { } poll || listing.Lease <= poll.Applied)
            return;
        var source = AppSource.Require(tx, listing.App);
        var remedy = $"name one, as with `quil app source {source.App} --branch main`";
        poll = listing.Heads is not { } heads ? Failed(listing.Error) : MainOf(source).FindAll(heads.ContainsKey) switch
        {
            [] => Failed($"the repository has no branch {MainOf(source)[0]}; {remedy}"),
            [var main] => Apply(tx, Pin(tx, source, main), listing, poll),
            _ => Failed($"the repository has both main and master; {remedy}"),
        };
        tx.Put(RepositoryPoll.Prefix + source.App, poll with { Applied = listing.Lease!.Value });

        RepositoryPoll Failed(string? problem)
        {
            if (tx.Now - poll.FailingSince >= RepositoryPoll.IntervalMs)
                BuildAlerts.RepositoryStopped(tx, source.App);
            return poll with { Problem = problem, FailingSince = poll.FailingSince ?? tx.Now };
        }
    }

    /// <summary>The advice of the first builds then names the form's fields.</summary>
    public static void NoteForm(TableTransaction tx, string app)
    {
        if (RepositoryPoll.Find(tx, app) is { ConnectedBy: not null } poll)
            tx.Put(RepositoryPoll.Prefix + app, poll with { IsFromForm = true });
    }

    static List<string> MainOf(AppSource source) => source.Branch is { } branch ? [branch] : ["main", "master"];

    /// <summary>Otherwise whoever creates a branch with the other name would deploy the app.</summary>
    static AppSource Pin(TableTransaction tx, AppSource source, string main)
    {
        if (source.Branch is null)
            (source = source with { Branch = main }).Save(tx);
        return source;
    }

    static RepositoryPoll Apply(TableTransaction tx, AppSource source, BuildRequest listing, RepositoryPoll poll)
    {
        var (heads, problem) = (listing.Heads!, listing.Error);
        var hasAll = source.Previews is not null && problem is null;
        var before = tx.Get<Dictionary<string, string>>(RepositoryPoll.HeadsKey(source.App)) ?? [];
        // What the administrator has asked for holds until it has made an app, since the first commit may be broken.
        if (before.ContainsKey(source.App) && AppRows.Find(tx, source.App) is not null)
            poll = poll with { ConnectedBy = null, Flags = [] };
        else if (before.ContainsKey(source.App) && BuildRows.Newest(tx, source.App) is { IsDryRun: false })
            poll = poll with { Flags = [.. poll.Flags.Except([BuildFlags.DryRun])] };
        var tried = before.Where(one => one.Key == source.App).ToDictionary();
        var branches = heads.Keys.Where(one => hasAll || one == source.Branch).ToList();
        if (hasAll)
            RemovePreviews(tx, source.App, heads);
        foreach (var branch in branches)
        {
            var (isMain, commit) = (branch == source.Branch, heads[branch]);
            var target = isMain ? source.App : PreviewRules.NameOf(source.App, branch);
            // Of the many branches that a repository may have collected, none tells that it is still in use.
            var isNew = isMain || poll.KnowsBranches ? before.GetValueOrDefault(target) != commit
                : branches.Count <= PreviewRules.CountMax + 1;
            if (isNew && TrySubmit(tx, source, poll, branch, commit) is { } refused)
                problem = refused;
            else
                tried[target] = commit;
        }
        if (tried.Count != before.Count || tried.Except(before).Any())
            tx.Put(RepositoryPoll.HeadsKey(source.App), tried);
        BuildAlerts.RepositoryResolved(tx, source.App);
        return poll with { Problem = problem, FailingSince = null, KnowsBranches = hasAll };
    }

    static void RemovePreviews(TableTransaction tx, string app, Dictionary<string, string> heads)
    {
        foreach (var preview in PreviewRules.Of(tx, app))
        {
            if (preview.Preview is { IsFetched: true } mark && !heads.ContainsKey(mark.Branch))
                AppCopies.RemovePreview(tx, preview.App, "the repository no longer has its branch");
        }
    }

    /// <returns>Why it was refused; null if it was not.</returns>
    static string? TrySubmit(TableTransaction tx, AppSource source, RepositoryPoll poll, string branch, string commit)
    {
        var isMain = branch == source.Branch;
        var admin = isMain && tx.Now < poll.ConnectedUntil ? poll.ConnectedBy : null;
        try
        {
            new BuildQueue(tx).Submit(new(source.App, admin ?? "repository")
            {
                Branch = branch,
                Commit = commit,
                IsByAdmin = admin is not null,
                IsFromForm = admin is null ? null : poll.IsFromForm,
                IsOptional = isMain && admin is null && poll.Flags is [] ? true : null,
                Flags = isMain ? poll.Flags : [],
            });
            return null;
        }
        catch (Refusal refusal)
        {
            return refusal.Message;
        }
    }
}
