using System.Text;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>The keys of one bucket with their versions. An unversioned key takes only a row of
/// <see cref="Current"/>.</summary>
sealed class VersionIndex(IndexDatabase database, string bucket)
{
    const string Table = "keys";

    /// <summary>The keys that have a File with a version mark.</summary>
    readonly NameIndex _marked = NamesOf(database, bucket, Rows.Marked);

    /// <summary>The Files that the name vertices of those keys point to.</summary>
    readonly NameIndex _named = NamesOf(database, bucket, Rows.Named);
    readonly IndexCounter _withIds = database.Counter($"{Rows.Versions} in {bucket}");

    enum Rows : byte
    {
        Current,
        Marked,
        Named,
        Versions,
    }

    /// <summary>Each key's newest version, unless that is a delete marker.</summary>
    public NameIndex Current { get; } = NamesOf(database, bucket, Rows.Current);

    public bool IsEmpty => Current.Count == 0 && _named.Count == 0 && _withIds.Value == 0;

    public bool HasRows => Current.Count > 0 || _marked.Count > 0;

    /// <summary>No File has a version mark, so the name vertex alone describes the key.</summary>
    public bool IsPlain(string key) => _marked.Get(key) is null;

    /// <summary>Valid until the next change.</summary>
    public KeyHistory HistoryOf(string key)
        => IsPlain(key) ? new KeyHistory(Current.Get(key)) : new KeyHistory(_named.Get(key), MarksOf(key));

    /// <summary>Records which File, if any, a key's name vertex points to.</summary>
    public void Name(string key, Bytes32? file)
    {
        if (!IsPlain(key))
        {
            _named.Set(key, file);
            file = new KeyHistory(file, MarksOf(key)).Current;
        }
        Current.Set(key, file);
    }

    /// <summary>Records that a File with a version mark was added or removed.</summary>
    public void Mark(string key, Bytes32 file, VersionMark mark, bool isThere)
    {
        var (marks, named) = (MarksOf(key), (IsPlain(key) ? Current : _named).Get(key));
        if (marks.Set(file, mark, isThere) && !mark.IsNull)
            _withIds.Value += isThere ? 1 : -1;
        var isPlain = marks.IsEmpty;
        _marked.Set(key, isPlain ? null : Bytes32.Zero);
        _named.Set(key, isPlain ? null : named);
        Current.Set(key, new KeyHistory(named, marks).Current);
    }

    /// <summary>The first key after <paramref name="after"/> that has the prefix and any version.</summary>
    public string? NextAfter(string after, string prefix)
    {
        var (one, other) = (Current.NextAfter(after, prefix)?.Key, _marked.NextAfter(after, prefix)?.Key);
        return one is null || (other is not null && Utf8Order.Instance.Compare(other, one) < 0) ? other : one;
    }

    static NameIndex NamesOf(IndexDatabase database, string bucket, Rows rows)
        => new(database.Table(Table), ScopeOf(bucket, rows), database.Counter($"{rows} in {bucket}"));

    static byte[] ScopeOf(string bucket, Rows rows) => [.. Terminated(bucket), (byte)rows];

    // The terminator does not occur in UTF-8, so no scope is a prefix of another.
    static byte[] Terminated(string name) => [.. Encoding.UTF8.GetBytes(name), byte.MaxValue];

    KeyMarks MarksOf(string key) => new(database.Table(Table), [.. ScopeOf(bucket, Rows.Versions), .. Terminated(key)]);
}
