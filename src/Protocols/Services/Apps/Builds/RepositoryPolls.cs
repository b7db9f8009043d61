using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Turns the branches of a repository into builds. Only a listing decides what is built, so a webhook that is
/// replayed, reordered or about a fork does no harm.</summary>
static class RepositoryPolls
{
    public const int BranchesMax = 1_000;

    public static PollJob? Claim(TableTransaction tx)
    {
        if (tx.Rows.Under(RepositoryPoll.DuePrefix).MinBy(tx.Read<long>) is not { } due)
            return null;
        var source = AppSource.Require(tx, due.Key[RepositoryPoll.DuePrefix.Length..]);
        var (poll, next) = (RepositoryPoll.Find(tx, source.App)!, tx.Now + RepositoryPoll.IntervalMs);
        tx.Remove(due.Key);
        tx.ClearAlarm(poll.Due, RepositoryPoll.Alarm, source.App);
        tx.SetAlarm(next, RepositoryPoll.Alarm, source.App);
        tx.Put(RepositoryPoll.Prefix + source.App, poll with { Due = next });
        return new(source.App, tx.NextNumber(), source.Repository!, source.Previews is null ? MainOf(source) : []);
    }

    public static void End(TableTransaction tx, BuildRequest listing)
    {
        if (RepositoryPoll.Find(tx, listing.App) is not { } poll || listing.Lease <= poll.Applied)
            return;
        var source = AppSource.Require(tx, listing.App);
        var problem = listing.Heads is not { } heads ? listing.Error
            : Array.Find(MainOf(source), heads.ContainsKey) is { } main ? Apply(tx, source, heads, main, poll)
            : $"the repository has no branch {MainOf(source)[0]}; name one with `quil app connect`";
        poll = listing.Heads is null ? poll : poll with { ConnectedBy = null };
        tx.Put(RepositoryPoll.Prefix + source.App, poll with { Applied = listing.Lease!.Value, Problem = problem });
    }

    static string[] MainOf(AppSource source) => source.Branch is { } branch ? [branch] : ["main", "master"];

    /// <returns>Why a branch was not built; null if all were.</returns>
    static string? Apply(
        TableTransaction tx, AppSource source, Dictionary<string, string> heads, string main, RepositoryPoll poll)
    {
        foreach (var preview in PreviewRules.Of(tx, source.App))
        {
            if (preview.Preview is { IsFetched: true } mark && !heads.ContainsKey(mark.Branch))
                AppCopies.RemovePreview(tx, preview.App);
        }
        heads = heads.Where(one => one.Key == main || (source.Previews is not null && !source.IsProduction(one.Key)))
            .ToDictionary();
        var tried = tx.Get<Dictionary<string, string>>(RepositoryPoll.HeadsKey(source.App)) ?? [];
        if (heads.Count != tried.Count || heads.Except(tried).Any())
            tx.Put(RepositoryPoll.HeadsKey(source.App), heads);
        string? problem = null;
        foreach (var (branch, commit) in heads.Except(tried))
        {
            var admin = branch == main ? poll.ConnectedBy : null;
            try
            {
                new BuildQueue(tx).Submit(new(source.App, admin ?? "repository")
                {
                    Branch = branch,
                    Commit = commit,
                    IsByAdmin = admin is not null,
                    Flags = admin is null ? [] : poll.Flags,
                });
            }
            catch (Refusal refusal)
            {
                problem = refusal.Message;
            }
        }
        return problem;
    }
}
