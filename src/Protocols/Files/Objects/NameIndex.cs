using System.Text;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>Maps a bucket's keys to Files, in UTF-8 order.</summary>
/// <param name="scope">The prefix of its rows in the shared index.</param>
sealed class NameIndex(OrderedIndex index, byte[] scope, IndexCounter count)
{
    /// <summary>Appended to a prefix, it skips nearly all keys with that prefix in one step: only keys that continue
    /// with this exact text sort later.</summary>
    public const string Beyond = "\U0010FFFF\U0010FFFF";

    public int Count => (int)count.Value;

    public void Set(string key, Bytes32? file)
    {
        var before = file is { } meant ? index.PutRow(RowKey(key), meant) : index.RemoveRow<Bytes32>(RowKey(key));
        count.Value += (file is null ? 0 : 1) - (before is null ? 0 : 1);
    }

    public Bytes32? Get(string key) => Count == 0 ? null : index.FindRow<Bytes32>(RowKey(key));

    /// <summary>The first key after <paramref name="after"/> that begins with <paramref name="prefix"/>.</summary>
    public (string Key, Bytes32 File)? NextAfter(string after, string prefix)
        => Count > 0 && index.ScanRows<Bytes32>(RowKey(prefix), RowKey(after + '\0')).FirstOrDefault()
            is ({ } key, var file)
            ? (Encoding.UTF8.GetString(key.AsSpan(scope.Length)), file)
            : null;

    public static string Later(string left, string right)
        => Utf8Order.Instance.Compare(left, right) >= 0 ? left : right;

    byte[] RowKey(string key) => [.. scope, .. Encoding.UTF8.GetBytes(key)];
}
