using System.Text;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Checks and applies the changes of a <see cref="VariableList"/>. A value outside the
/// list, which only builds or only the app get, stays as it is until a change names it.</summary>
sealed class VariableEditor(TableTransaction tx, string name)
{
    readonly AppRow? _app = AppRows.Find(tx, name);
    readonly VariableList _list = VariableList.Of(tx, name);

    Dictionary<string, string> Secrets => field ??= _app is null ? [] : AppSecrets.Of(tx, _app);

    AppManifest Manifest => field ??= _app is null ? new() { Name = name } : AppRows.Manifest(tx, _app);

    IReadOnlyDictionary<string, ListedVariable> Present => field ??= _list.Present();

    IReadOnlyDictionary<string, ListedVariable> OfAdministrators => field ??= _list.OfAdministrators();

    IReadOnlyDictionary<string, string> BuildOnly
        => field ??= AppSource.Find(tx, name)?.Variables ?? new Dictionary<string, string>();

    /// <param name="sparesBuildOnly">Whether a removal leaves a value that only builds have, as that of a secret does.
    /// </param>
    public AppUpdate Apply(VariableChange change, bool sparesBuildOnly = false)
    {
        var (set, removed) = PartsOf(change);
        var changes = set.ToDictionary(static one => one.Key, one => EntryOf(one.Key, one.Value ?? new()));
        foreach (var variable in removed)
            changes[variable] = RemovalOf(variable, sparesBuildOnly);
        if (AppSource.Find(tx, name)?.Preview is { } mark)
            return ApplyToPreview(change, changes, mark);
        RequireRoom(changes);
        if (_app is null)
            AppSource.FindOrNew(tx, name).Save(tx);
        DropBuildOnly(set.Where(static one => one.Value?.ForBuilds is not null || one.Value?.Value is null)
            .Select(static one => one.Key).Concat(sparesBuildOnly ? [] : removed));
        var changesOnlyReach = removed is [] && set.Values.All(static one => one?.Value is null)
            && !changes.Values.Any(static one => one.IsPending);
        return WithNotes(Store(changes, change.IsDeferred || changesOnlyReach), changes);
    }

    /// <summary>For a token of named apps, which changes what the app gets and nothing that builds get.</summary>
    public AppUpdate ApplyByToken(VariableChange change)
    {
        var (set, removed) = PartsOf(change);
        if (set.Values.Any(static one => one is not { Value: not null, ForBuilds: null }))
        {
            throw new Refusal(Refusal.Denied, "only an administrator chooses what builds can read; with this token, "
                + "give each variable a value, and leave out --build and --no-build");
        }
        var changes = set.ToDictionary(static one => one.Key, one => ByToken(one.Key, EntryOf(one.Key, one.Value)));
        foreach (var variable in removed)
        {
            changes[variable] = Present.ContainsKey(variable) || Secrets.ContainsKey(variable)
                ? ByToken(variable, RemovalOf(variable, sparesBuildOnly: true)) : throw Missing(variable);
        }
        if (AppSource.Find(tx, name)?.Preview is { } mark)
            return ApplyToPreview(change, changes, mark);
        RequireRoom(changes);
        if (_app is null)
            AppSource.FindOrNew(tx, name).Save(tx);
        return WithNotes(Store(changes, change.IsDeferred), changes);
    }

    AppUpdate WithNotes(AppUpdate update, Dictionary<string, ListedVariable> changes)
        => update with { Notes = [.. update.Notes, .. new VariableSurvey(tx, name).NotesOn(changes)] };

    ListedVariable ByToken(string variable, ListedVariable entry)
    {
        var kept = _list.Entries.GetValueOrDefault(variable)?.OfAdministrator() ?? new(null, false, 0, false);
        return entry with
        { IsByToken = true, Hidden = kept.Value, IsForBuilds = kept.IsForBuilds, Changed = kept.Changed };
    }

    static (IReadOnlyDictionary<string, VariableSetting> Set, IReadOnlyList<string> Removed) PartsOf(
        VariableChange change)
    {
        var (set, removed) = (change.Set ?? new Dictionary<string, VariableSetting>(), change.Remove ?? []);
        // No message repeats an invalid name, since a common mistake is to pass NAME=VALUE.
        if (!set.Keys.Concat(removed).All(static one => one is not null && ManifestRules.IsIdentifier(one)))
            throw Input.Wrong("the name of a variable or secret", ManifestRules.Identifier);
        return set.Keys.Intersect(removed).FirstOrDefault() is { } both
            ? throw new Refusal(Refusal.Invalid, $"{both} cannot be both set and removed") : (set, removed);
    }

    ListedVariable EntryOf(string variable, VariableSetting setting)
    {
        var (old, present) = (OfAdministrators.GetValueOrDefault(variable), Present.GetValueOrDefault(variable));
        var value = setting.Value ?? PresentValueOf(variable, present);
        var isForBuilds = setting.ForBuilds ?? old?.IsForBuilds
            ?? (setting.Value is null && BuildOnly.ContainsKey(variable));
        var isSame = old?.Value == value && old.IsForBuilds == isForBuilds;
        var isPlain = setting.IsPlain ?? (setting.Value is null && present?.IsPlain == true);
        if (setting is { IsPlain: true, Value: null })
            throw new Refusal(Refusal.Invalid, $"a stored secret is never shown, so give the value of {variable}");
        if (isPlain)
            tx.RequireLevel(ChainLevel.Defaults, "a plain variable");
        return new(value, isForBuilds, isSame ? old!.Changed : tx.NextNumber(),
            IsPending: Secrets.GetValueOrDefault(variable) != value)
        { IsPlain = isPlain ? true : null };
    }

    string PresentValueOf(string variable, ListedVariable? old)
    {
        var running = old is { IsPending: true } ? null : Secrets.GetValueOrDefault(variable);
        string?[] values = [old?.Value, running, BuildOnly.GetValueOrDefault(variable),
            OfAdministrators.GetValueOrDefault(variable)?.Value];
        return values.OfType<string>().Distinct().ToList() switch
        {
            [var only] => only,
            [] => throw Missing(variable),
            _ => throw new Refusal(Refusal.Invalid,
                $"{variable} has one value for builds and another for the app; give the value that both should get"),
        };
    }

    ListedVariable RemovalOf(string variable, bool sparesBuildOnly)
    {
        var old = OfAdministrators.GetValueOrDefault(variable) ?? Present.GetValueOrDefault(variable);
        var dropsBuildOnly = !sparesBuildOnly && BuildOnly.ContainsKey(variable);
        return old is not null || dropsBuildOnly || Secrets.ContainsKey(variable)
            ? new(null, dropsBuildOnly || old?.IsForBuilds == true, tx.NextNumber(), Secrets.ContainsKey(variable))
            : throw Missing(variable);
    }

    Refusal Missing(string variable)
    {
        if (AppSource.Find(tx, name) is null)
            AppRows.Require(tx, name);
        return new(AppSecrets.NoSuchSecret, $"the app '{name}' has no secret {variable}"
            + (BuildOnly.ContainsKey(variable)
                ? $"; `quil app source {name} --unset {variable}` removes the value that its builds get" : ""));
    }

    /// <summary>Whatever part of the list is pending, the next deploy must be able to take it.</summary>
    void RequireRoom(Dictionary<string, ListedVariable> changes)
    {
        var added = changes.Where(static one => one.Value.Value is not null)
            .ToDictionary(static one => one.Key, static one => one.Value.Value!);
        if (added.Count == 0)
            return;
        var next = _list.With(changes);
        AppSecrets.With(VariableList.Apply(next.PendingOver(Secrets) ?? Secrets, changes), Manifest, added);
        if (next.Present().Sum(one => one.Key.Length + Encoding.UTF8.GetByteCount(one.Value.Value!))
            > AppSecrets.BytesMax)
            throw new Refusal(Refusal.OverLimit, $"the variables may total at most {AppSecrets.BytesMax >> 10} KiB");
    }

    void DropBuildOnly(IEnumerable<string> names)
    {
        if (AppSource.Find(tx, name) is { } source && names.Intersect(source.Variables.Keys).ToList() is [_, ..] gone)
            (source with { Variables = source.Variables.ExceptBy(gone, one => one.Key).ToDictionary() }).Save(tx);
    }

    AppUpdate Store(Dictionary<string, ListedVariable> changes, bool isDeferred)
    {
        if (_app is null || isDeferred)
        {
            var staged = _list.Staged.ExceptBy(changes.Keys, static one => one.Key).ToDictionary();
            // The rollout that is under way will give the app its own value.
            foreach (var variable in _list.Staged.Keys.Intersect(changes.Keys).ToList())
                changes[variable] = changes[variable] with { IsPending = true };
            (_list.With(changes) with { Staged = staged }).Save(tx, name);
            return new(_app ?? new(name, 0, 0, 0, 0, tx.Now, tx.Now, IsDisabled: false), Manifest, []);
        }
        var secrets = VariableList.Apply(Secrets, changes);
        foreach (var (variable, entry) in changes.ToList())
            changes[variable] = entry with { IsPending = false };
        (_list with { Staged = changes }).Save(tx, name);
        return new ProcessRollouts(tx, _app.Serial).SetSecrets(secrets);
    }

    /// <summary>A preview's builds take their variables from its app, so it has only secrets of its own.</summary>
    AppUpdate ApplyToPreview(VariableChange change, Dictionary<string, ListedVariable> changes, PreviewMark mark)
    {
        if (_app is null || change.IsDeferred || changes.Values.Any(static one => one.IsForBuilds))
        {
            throw new Refusal(Refusal.Invalid, "the builds of a preview take their variables from "
                + $"`quil app previews {mark.Parent} on`, with --share or --env-file");
        }
        if (changes.Values.Any(static one => one.IsPlain == true))
            throw new Refusal(Refusal.Invalid, $"a preview has only secrets; use `quil app secret set {name} NAME`");
        var secrets = changes.Aggregate(
            Secrets, (all, one) => AppSecrets.With(all, Manifest, one.Key, one.Value.Value));
        return new ProcessRollouts(tx, _app.Serial).SetSecrets(secrets);
    }
}
