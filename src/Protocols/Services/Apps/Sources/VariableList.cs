namespace QuilActors.Protocols.Services.Apps;

/// <summary>The variables that have been set for an app, which need not exist yet. They override the
/// project's files. <see cref="AppSecrets"/> has the values with which the app runs now, and a deploy adds the pending
/// ones. Property names are a stored format.</summary>
sealed record VariableList
{
    public const string Prefix = "app-variables/";

    /// <summary>A removed entry only tells that the live version was built with it, so the oldest may go.</summary>
    const int RemovedKept = 100;

    public IReadOnlyDictionary<string, ListedVariable> Entries { get => field ?? NoEntries; init; }

    /// <summary>The changes that a rollout tries out. They become entries only if it succeeds.</summary>
    public IReadOnlyDictionary<string, ListedVariable> Staged { get => field ?? NoEntries; init; }

    static Dictionary<string, ListedVariable> NoEntries => [];

    public static VariableList Of(TableTransaction tx, string app) => tx.Get<VariableList>(Prefix + app) ?? new();

    public static void Remove(TableTransaction tx, string app)
    {
        if (tx.Rows[Prefix + app] is not null)
            tx.Remove(Prefix + app);
    }

    /// <summary>Call this when the app's secrets have been replaced.</summary>
    public static void OnSecretsSaved(TableTransaction tx, string app, IReadOnlyDictionary<string, string> secrets)
    {
        if (tx.Get<VariableList>(Prefix + app) is not { } list)
            return;
        var entries = list.With(list.Staged).Entries.ToDictionary(static one => one.Key, one => one.Value with
        { IsPending = one.Value.IsPending && secrets.GetValueOrDefault(one.Key) != one.Value.Value });
        new VariableList { Entries = entries }.Save(tx, app);
    }

    public static void DropStaged(TableTransaction tx, string app)
    {
        if (Of(tx, app) is { Staged.Count: > 0 } list)
            (list with { Staged = NoEntries }).Save(tx, app);
    }

    /// <summary>The entries that have a value.</summary>
    public Dictionary<string, ListedVariable> Present()
        => Entries.Where(static one => one.Value.Value is not null).ToDictionary();

    /// <summary>Those that administrators have given a value. Any other could steer an administrator's build, if only
    /// through a reference in a Compose file.</summary>
    public Dictionary<string, ListedVariable> OfAdministrators() => Entries
        .Select(static one => KeyValuePair.Create(one.Key, one.Value.OfAdministrator()))
        .Where(static one => one.Value.Value is not null).ToDictionary();

    public VariableList With(IReadOnlyDictionary<string, ListedVariable> changes)
    {
        var all = changes.UnionBy(Entries, static one => one.Key).ToList();
        var forgotten = all.Where(static one => one.Value is { Value: null, IsPending: false, Hidden: null })
            .OrderByDescending(static one => one.Value.Changed).Skip(RemovedKept);
        return this with { Entries = all.Except(forgotten).ToDictionary() };
    }

    /// <summary>The secrets that the next version gets; null if no change is pending.</summary>
    public Dictionary<string, string>? PendingOver(IReadOnlyDictionary<string, string> secrets)
        => Entries.Where(static one => one.Value.IsPending).ToList() is [_, ..] pending
            ? Apply(secrets, pending) : null;

    public static Dictionary<string, string> Apply(
        IReadOnlyDictionary<string, string> secrets, IEnumerable<KeyValuePair<string, ListedVariable>> changes)
    {
        var changed = secrets.ToDictionary();
        foreach (var (name, entry) in changes)
        {
            if (entry.Value is { } value)
                changed[name] = value;
            else
                changed.Remove(name);
        }
        return changed;
    }

    /// <summary>Gives the references of a stack those of these secrets that are listed.</summary>
    public AppManifest FillReferences(AppManifest manifest, IReadOnlyDictionary<string, string> secrets)
    {
        if (manifest.Process is not { Stack: { References: not null } stack } process)
            return manifest;
        var listed = secrets.Where(one => Entries.GetValueOrDefault(one.Key)?.Value is not null
            || Staged.GetValueOrDefault(one.Key)?.Value == one.Value).ToDictionary();
        return manifest with { Process = process with { Stack = StackReferences.Fill(stack, listed) } };
    }

    /// <summary>Values leave the members only within their app, so a deploy from another computer lacks them.</summary>
    public IEnumerable<string> NotesOnLocalDeploy(AppManifest next)
    {
        var read = next.Process is { IsCompose: true, Stack.Choices.Referenced: { } referenced } ? referenced : [];
        var filled = next.Process?.Stack?.References?.Complete ?? [];
        var missed = OfAdministrators().Where(one
            => (read.Contains(one.Key) && !filled.Contains(one.Key)) || (one.Value.IsForBuilds && read is []));
        if (string.Join(", ", missed.Select(static one => one.Key).Order(StringComparer.Ordinal)) is [_, ..] names)
        {
            yield return $"the app's environment has the stored {names}, but the build and the references on your "
                + "computer used your shell and files; --remote builds with the stored values";
        }
    }

    public void Save(TableTransaction tx, string app) => tx.Put(Prefix + app, this);

    public override string ToString() => $"{Entries.Count} variables";
}

/// <param name="Value">Null if it was removed.</param>
/// <param name="IsForBuilds">Whether the steps of a build and the declared ARGs of a Dockerfile get it.</param>
/// <param name="Changed">A number of the table, which orders the change among builds and versions.</param>
/// <param name="IsPending">Whether the running app still lacks this change.</param>
sealed record ListedVariable(string? Value, bool IsForBuilds, long Changed, bool IsPending)
{
    /// <summary>True if it was set as no secret, so that its value is shown.</summary>
    public bool? IsPlain { get; init; }

    /// <summary>True if a token for named apps has changed it last. Only the running app gets that change, and
    /// <see cref="IsForBuilds"/> and <see cref="Changed"/> describe the <see cref="Hidden"/> value.</summary>
    public bool? IsByToken { get; init; }

    /// <summary>The administrator's value that such a change has replaced, and that builds still get.</summary>
    public string? Hidden { get; init; }

    public ListedVariable OfAdministrator() => IsByToken == true ? new(Hidden, IsForBuilds, Changed, false) : this;

    public override string ToString() => $"a variable of change {Changed}";
}
