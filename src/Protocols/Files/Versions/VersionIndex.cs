using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>The keys of one bucket with their versions. An unversioned key takes only a row of
/// <see cref="Current"/>.</summary>
sealed class VersionIndex
{
    readonly Dictionary<string, KeyHistory> _histories = new(StringComparer.Ordinal);
    readonly NameIndex _withHistory = new();

    /// <summary>Each key's newest version, unless that is a delete marker.</summary>
    public NameIndex Current { get; } = new();

    public bool IsEmpty => Current.Count == 0 && _histories.Values.All(history => history.Count == 0);

    public KeyHistory HistoryOf(string key) => _histories.GetValueOrDefault(key) ?? new KeyHistory(Current.Get(key));

    /// <summary>Records which File, if any, a key's name vertex points to.</summary>
    public void Name(string key, Bytes32? file)
    {
        if (_histories.TryGetValue(key, out var history))
        {
            history.Named = file;
            file = history.Current;
        }
        Current.Set(key, file);
    }

    /// <summary>Records that a File with a version mark was added or removed.</summary>
    public void Mark(string key, Bytes32 file, VersionMark mark, bool isThere)
    {
        var history = HistoryOf(key);
        history.Set(file, mark, isThere);
        if (history.IsPlain ? _histories.Remove(key) : _histories.TryAdd(key, history))
            _withHistory.Set(key, history.IsPlain ? null : file);
        Current.Set(key, history.Current);
    }

    /// <summary>The first key after <paramref name="after"/> that has the prefix and any version.</summary>
    public string? NextAfter(string after, string prefix)
    {
        var (one, other) = (Current.NextAfter(after, prefix)?.Key, _withHistory.NextAfter(after, prefix)?.Key);
        return one is null || (other is not null && Utf8Order.Instance.Compare(other, one) < 0) ? other : one;
    }
}
