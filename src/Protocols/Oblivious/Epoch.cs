using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The tables of one VOPRF key: a main table of the records at its start, and a small stash of those changed
/// since, which is re-encrypted on demand.</summary>
sealed class Epoch
{
    readonly Entropy _entropy;
    readonly byte[] _key;
    readonly SortedSet<ulong> _changed = [];
    IEnumerator<KeyedTable?>? _building;
    KeyedTable? _stash;
    bool _isOverrun;
    bool _wasOffered;

    public Epoch(KeyRange range, TableLayout layout, IReadOnlyList<KeyedRecord> records, Entropy entropy, Instant now)
    {
        (Range, Layout, Begun, LastAsked) = (range, layout, now, now);
        (_entropy, _key) = (entropy, Voprf.RandomScalar(entropy));
        _building = KeyedTable.Build(layout, records, _key, entropy).GetEnumerator();
    }

    public KeyRange Range { get; }

    public TableLayout Layout { get; }

    public long Bytes => Layout.MatrixBytes + Layout.HintBytes;

    public Instant Begun { get; }

    public Instant LastAsked { get; set; }

    /// <summary>Null while it is being built.</summary>
    public KeyedTable? Main { get; private set; }

    /// <summary>Existing clients may continue, but new ones get a new epoch. Each epoch is offered at least once, or
    /// heavy writing would starve all clients.</summary>
    public bool IsOutdated => _isOverrun && _wasOffered;

    public void BuildOn()
    {
        _building!.MoveNext();
        Main = _building.Current;
        if (Main is not null)
            _building = null;
    }

    public void OnChanged(IReadOnlyCollection<ulong>? keys)
    {
        if (_isOverrun || keys?.Any(Range.Has) == false)
            return;
        _changed.UnionWith(keys?.Where(Range.Has) ?? []);
        (_stash, _isOverrun) = (null, keys is null || _changed.Count > ObliviousLimits.StashKeysMax);
        if (_isOverrun)
            _changed.Clear();
    }

    /// <summary>outdated flag u8 || main table's manifest || stash's manifest || stash.</summary>
    public byte[] Offer(IRecordSource source)
    {
        var stash = _stash ??= SealStash(source);
        _wasOffered = true;
        return Fields.Join(writer =>
        {
            writer.Flag(_isOverrun);
            Main!.Manifest.Write(writer);
            stash.Manifest.Write(writer);
            writer.Raw(stash.Download);
        });
    }

    KeyedTable SealStash(IRecordSource source)
    {
        var present = (_changed.Count == 0 ? [] : source.Records(_changed.Contains, int.MaxValue)!)
            .ToDictionary(static record => record.Key, static record => record.Bytes);
        KeyedRecord[] records = [.. _changed.Select(key => new KeyedRecord(key, present.GetValueOrDefault(key, [])))];
        var layout = TableLayout.For(new Bytes32(_entropy(Bytes32.Length)), records, int.MaxValue);
        return KeyedTable.Build(layout, records, _key, _entropy).Last()!;
    }
}
