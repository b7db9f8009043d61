using System.Text;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>The keys of one bucket with their versions. An unversioned key takes only a row of
/// <see cref="Current"/>.</summary>
/// <param name="bucket">Distinguishes the buckets that share the index.</param>
sealed class VersionIndex(OrderedIndex index, int bucket)
{
    /// <summary>The keys that have a File with a version mark.</summary>
    readonly NameIndex _marked = new(index, ScopeOf(bucket, Rows.Marked));

    /// <summary>The Files that the name vertices of those keys point to.</summary>
    readonly NameIndex _named = new(index, ScopeOf(bucket, Rows.Named));
    long _withIds;

    enum Rows : byte
    {
        Current,
        Marked,
        Named,
        Versions,
    }

    /// <summary>Each key's newest version, unless that is a delete marker.</summary>
    public NameIndex Current { get; } = new(index, ScopeOf(bucket, Rows.Current));

    public bool IsEmpty => Current.Count == 0 && _named.Count == 0 && _withIds == 0;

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
            _withIds += isThere ? 1 : -1;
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

    static byte[] ScopeOf(int bucket, Rows rows) => [.. BitConverter.GetBytes(bucket), (byte)rows];

    // The terminator does not occur in UTF-8, so no key's scope is a prefix of another's.
    KeyMarks MarksOf(string key)
        => new(index, [.. ScopeOf(bucket, Rows.Versions), .. Encoding.UTF8.GetBytes(key), byte.MaxValue]);
}
