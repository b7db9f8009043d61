namespace QuilActors.Cli.Apps;

/// <summary>Where something was written.</summary>
/// <param name="File">The file's name in messages.</param>
/// <param name="Folder">The absolute folder to which relative paths in that file refer.</param>
/// <param name="Line">From 1; 0 for the whole file.</param>
sealed record SourceLine(string File, string Folder, int Line = 0)
{
    public override string ToString() => Line == 0 ? File : $"{File}:{Line}";
}

/// <summary>A YAML node whose aliases and merge keys are resolved.</summary>
/// <param name="At">For the value of a mapping's entry, the line of its key.</param>
abstract record YamlValue(SourceLine At)
{
    /// <summary>Compose's tags, which remove or replace the value of an earlier file.</summary>
    public const string Reset = "!reset", Override = "!override";

    public string? Tag { get; init; }

    public bool IsNull => this is YamlScalar { Text: null };

    /// <summary>The value of a key; null if it is absent or null, or if this is no mapping.</summary>
    public YamlValue? this[string key]
        => (this as YamlMap)?.Entries.GetValueOrDefault(key) is { IsNull: false } value ? value : null;
}

/// <param name="Text">Null for YAML's null. See <see cref="PlainScalars"/> for other types.</param>
sealed record YamlScalar(SourceLine At, string? Text) : YamlValue(At)
{
    /// <summary>The spelling of a number, date or Boolean without quotes; null for a string.</summary>
    public string? Spelling { get; init; }
}

sealed record YamlList(SourceLine At, IReadOnlyList<YamlValue> Items) : YamlValue(At);

sealed record YamlMap(SourceLine At, IReadOnlyDictionary<string, YamlValue> Entries) : YamlValue(At)
{
    /// <summary>Keeps the order of the keys. The last value of a key counts.</summary>
    public static YamlMap Of(SourceLine at, params IEnumerable<(string Key, YamlValue Value)> entries)
    {
        var all = new OrderedDictionary<string, YamlValue>();
        foreach (var (key, value) in entries)
            all[key] = value;
        return new(at, all);
    }

    public IEnumerable<(string Key, YamlValue Value)> Pairs() => Entries.Select(static one => (one.Key, one.Value));

    public YamlMap Select(Func<string, YamlValue, YamlValue> change)
        => Of(At, Pairs().Select(one => (one.Key, change(one.Key, one.Value)))) with { Tag = Tag };

    public YamlMap Where(Func<string, YamlValue, bool> keeps)
        => Of(At, Pairs().Where(one => keeps(one.Key, one.Value))) with { Tag = Tag };
}
