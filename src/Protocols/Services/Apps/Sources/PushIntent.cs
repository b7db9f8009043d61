namespace QuilActors.Protocols.Services.Apps;

/// <summary>What the refs of a push ask for.</summary>
/// <param name="Deploys">Null if it only deletes. Its object is a commit, or a tag that leads to one.</param>
/// <param name="Deletes">Branches other than the app's own.</param>
/// <param name="Ignored">The number of its other refs, such as tags.</param>
sealed record PushIntent((string Branch, string Object)? Deploys, IReadOnlyList<string> Deletes, int Ignored)
{
    /// <exception cref="Refusal">It asks for nothing, or for what its caller may not do.</exception>
    public static PushIntent Of(IReadOnlyList<(string Object, string Ref)> updates, AppSource source, bool isByAdmin)
    {
        var heads = Under(GitNames.Heads);
        List<string> deletes = [.. heads.Where(one => one.Object == GitNames.NoCommit).Select(one => one.Name)];
        var deploys = heads.FindAll(one => one.Object != GitNames.NoCommit);
        // Git sends v2:master as a tag, unless that branch was announced.
        if (deploys is [])
            deploys = Under(GitNames.Tags).FindAll(one => one.Object != GitNames.NoCommit && IsOwn(one.Name));
        if (deploys.Count > 1)
            throw new Refusal(Refusal.Invalid, "push one branch at a time");
        if (deploys is [] && deletes is [])
        {
            throw new Refusal(Refusal.Invalid, "this push has no branch, and tags are not stored; to deploy a tag, "
                + $"push it as TAG:{source.Branch ?? "main"}");
        }
        // A mirror that has master asks to delete the announced main.
        if (deploys.Exists(one => IsOwn(one.Name)))
            deletes.RemoveAll(IsOwn);
        if (deletes.Exists(IsOwn))
        {
            throw new Refusal(Refusal.Invalid,
                $"a push deletes only previews; `quil app rm {source.App}` deletes the app itself");
        }
        if (deletes is [_, ..] && !isByAdmin)
            throw new Refusal(Refusal.Denied, "a deploy token deletes no preview; use a token with the scope 'all'");
        deletes.ForEach(GitNames.RequireBranch);
        return new(deploys is [var only] ? only : null, deletes, updates.Count - deploys.Count - deletes.Count);

        bool IsOwn(string branch) => source.IsProduction(branch);

        List<(string Name, string Object)> Under(string prefix) =>
        [
            .. updates.Where(one => one.Ref.StartsWith(prefix, StringComparison.Ordinal))
                .Select(one => (one.Ref[prefix.Length..], one.Object)),
        ];
    }
}
