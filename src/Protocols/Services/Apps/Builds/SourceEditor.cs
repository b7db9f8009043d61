using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Checks and applies an administrator's <see cref="SourceChange"/>.</summary>
static class SourceEditor
{
    const int LineCharsMax = 1_000, ListMax = 64;

    public static void Apply(TableTransaction tx, string app, SourceChange change, string caller)
    {
        var old = AppSource.FindOrNew(tx, app);
        if (old.Preview is { } mark)
            throw new Refusal(Refusal.Invalid, $"a preview takes these settings from '{mark.Parent}'");
        // A new token for a repository in use must not build a commit again that was held or rolled back.
        var isNew = change.Repository is not null && (change.Repository != old.Repository?.Url
            || AppRows.Find(tx, app) is null || tx.Rows[RepositoryPoll.HeadsKey(app)] is null);
        var startsBuild = isNew && change.Repository != "";
        var first = startsBuild || AppRows.Find(tx, app) is not null ? null : change.Flags?.Where(BuildFlags.IsAccess);
        Check(change, startsBuild, takesAccess: first is not null);
        tx.RequireAdminSpace();
        if (change.EndsPreviews)
            PreviewRules.Of(tx, app).ForEach(one => AppCopies.RemovePreview(tx, one.App, "previews were switched off"));
        var source = old with
        {
            Flags = change.Flags?.Where(BuildFlags.IsLasting).ToList() ?? old.Flags,
            // A change that does not name the access must not open the app.
            FirstFlags = change.Flags is null ? old.FirstFlags
                : first is not null && BuildFlags.Merge(old.FirstFlags ?? [], [.. first]) is [_, ..] all ? all : null,
            Path = Changed(old.Path, change.Path),
            Branch = Changed(old.Branch, change.Branch),
            Variables = Merged(old.Variables, change.Variables, ManifestRules.IsIdentifier),
            Logins = Merged(old.Logins, change.Logins, static host => Input.IsName(host, 253, ".-:")),
            Previews = change.EndsPreviews ? null : change.Previews is { } on ? Checked(tx, old, on) : old.Previews,
            Repository = change.Repository switch
            {
                null => old.Repository,
                "" => null,
                var url => new(url, Changed(null, change.Token), old.Repository?.HookSecret ?? AppSource.NewSecret(tx)),
            },
        };
        source.Save(tx);
        if (isNew)
            RepositoryPoll.Remove(tx, app);
        Reschedule(tx, source, change, isNew ? caller : null);
    }

    static void Reschedule(TableTransaction tx, AppSource source, SourceChange change, string? connectedBy)
    {
        var poll = RepositoryPoll.Find(tx, source.App);
        if (source.Repository is null || (poll is null && connectedBy is null && !change.Resumes))
            return;
        if (poll is null)
            RestoredBuilds.ForgetHeads(tx, source.App);
        poll ??= new(0, 0)
        {
            KnowsBranches = connectedBy is null && source.Previews is not null,
            ConnectedBy = connectedBy,
            ConnectedUntil = tx.Now + RepositoryPoll.ConnectingMs,
            Flags = [.. (change.Flags ?? []).Except(source.Flags)],
        };
        // A listing that is under way has used the old settings.
        tx.Put(RepositoryPoll.Prefix + source.App,
            poll with { Applied = tx.NextNumber(), KnowsBranches = poll.KnowsBranches && !change.EndsPreviews });
        RepositoryPoll.Request(tx, source.App);
    }

    static string? Changed(string? old, string? given) => given is "" ? null : given ?? old;

    static bool IsLine(string? text) => text is { Length: <= LineCharsMax } && !text.Any(char.IsControl);

    static void Check(SourceChange change, bool startsBuild, bool takesAccess)
    {
        BuildFlags.Check(change.Flags ?? []);
        var odd = change.Flags?.FirstOrDefault(
            one => !BuildFlags.IsLasting(one) && !(takesAccess && BuildFlags.IsAccess(one)));
        if (!startsBuild && odd is not null)
        {
            throw new Refusal(Refusal.Invalid, BuildFlags.IsAccess(odd)
                ? $"{BuildFlags.NameOf(odd)} belongs to the app; use `quil app access APP`, or the app's settings"
                : $"{odd} is not kept for later builds; pass it to one build");
        }
        if (change.Branch is [_, ..] branch)
            GitNames.RequireBranch(branch);
        if (change.Path is [_, ..] path && (!IsLine(path) || AppPaths.Normalize(path) is null))
            throw Input.Wrong("the path", "a folder or a Compose file within the source, such as apps/shop");
        if (change.Token is [_, ..] && (!IsLine(change.Token) || change.Repository is not [_, ..]))
            throw Input.Wrong("the token", "one line, and sent with the repository's URL");
        if (change.Repository is [_, ..] text && !(IsLine(text) && text.StartsWith("http", StringComparison.Ordinal)
            && Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Query == ""
            && OutboundOrigin.Of(url) is not null))
            throw Input.Wrong("the repository", "a URL such as https://git.example/team/shop.git, without a password");
    }

    /// <summary>No message repeats a name, since a common mistake is to pass NAME=VALUE.</summary>
    static Dictionary<string, string> Merged(
        IReadOnlyDictionary<string, string> old, IReadOnlyDictionary<string, string?>? changes,
        Func<string, bool> isName)
    {
        var merged = old.ToDictionary();
        foreach (var (name, value) in changes ?? new Dictionary<string, string?>())
        {
            if (!isName(name) || value?.Contains('\0') == true)
                throw Input.Wrong("a variable or login", "text under a name such as API_KEY or registry.example");
            if (value is null)
                merged.Remove(name);
            else
                merged[name] = value;
        }
        return merged.Sum(one => one.Key.Length + Encoding.UTF8.GetByteCount(one.Value)) <= AppSecrets.BytesMax ? merged
            : throw new Refusal(Refusal.OverLimit, $"the variables may total at most {AppSecrets.BytesMax >> 10} KiB");
    }

    static PreviewSettings Checked(TableTransaction tx, AppSource old, PreviewSettings settings)
    {
        AppRows.Require(tx, old.App);
        if (settings.DataFrom is { } origin)
            DatabaseRows.Require(tx, origin);
        if (settings.Shared.Count > ListMax || !settings.Shared.All(IsLine))
            throw Input.Wrong("the shared names", $"at most {ListMax} names of variables, secrets or registries");
        if (settings.Outbound.Count > ListMax
            || !settings.Outbound.All(static one => IsLine(one) && OutboundOrigin.Parse(one) is not null))
            throw Input.Wrong("each outbound entry", OutboundOrigin.Forms);
        return settings with
        {
            Variables = Merged(new Dictionary<string, string>(), settings.Variables!, ManifestRules.IsIdentifier),
            Password = old.Previews?.Password ?? AppSource.NewSecret(tx),
        };
    }
}
