using System.Collections.Immutable;
using QuilActors.Protocols.Hypergraph;

namespace QuilActors.TestKit.Sim;

/// <summary>A node's index files, in memory. A crash loses all that was not written, and a power loss can also undo the
/// last write. Unlike real files, those of a restored disk are used, so that their marks are put to the test.</summary>
sealed class SimIndexFolder(World world, SimDisk disk) : IIndexFolder
{
    public const string Resumed = "index-resumed", Rebuilt = "index-rebuilt";

    readonly Dictionary<IndexName, (Content Current, Content? Previous)> _files = [];

    public IReadOnlyList<IndexName> List()
        => [.. _files.Keys.OrderBy(static name => $"{name}", StringComparer.Ordinal)];

    public IIndexFile Open(IndexName name) => new OpenFile(world, disk, this, name);

    public void Crash(CrashMode mode)
    {
        if (mode == CrashMode.WipeDisk)
            _files.Clear();
        foreach (var name in mode == CrashMode.LoseUnsynced ? List() : [])
        {
            if (_files[name].Previous is { } previous && disk.Random.Chance(0.25))
                _files[name] = (previous, null);
        }
    }

    /// <summary>Makes a closed file unreadable, so that its owner must rebuild it.</summary>
    public void Damage(IndexName name) => _files[name] = (new Content(Header: null, []), null);

    /// <returns>Puts the current files on the wiped disk.</returns>
    public Action<SimNode> Backup()
    {
        var files = _files.ToList();
        return node => files.ForEach(file => node.Indexes._files[file.Key] = file.Value);
    }

    sealed record Content(byte[]? Header, ImmutableDictionary<string, ImmutableSortedSet<BufferedRow>> Tables);

    sealed class OpenFile(World world, SimDisk disk, SimIndexFolder folder, IndexName name) : IIndexFile
    {
        static readonly ImmutableSortedSet<BufferedRow> NoRows = ImmutableSortedSet.Create<BufferedRow>(
            BufferedRow.ByKey);

        bool _isInherited;

        Content? Current => folder._files.GetValueOrDefault(name).Current;

        public byte[]? ReadHeader()
        {
            _isInherited = Current is not null;
            return Current?.Header;
        }

        public byte[]? Find(string table, byte[] key)
            => RowsOf(table).TryGetValue(new BufferedRow(key), out var row) ? row.Value : null;

        public List<(byte[] Key, byte[] Value)> Read(string table, ScanRange range, int max)
        {
            var rows = RowsOf(table);
            var (from, to) = (PositionOf(range.From), PositionOf(range.To));
            return [.. Enumerable.Range(0, Math.Clamp(to - from, 0, max))
                .Select(i => rows[range.IsDescending ? to - 1 - i : from + i])
                .Select(static row => (row.Key, row.Value!))];

            int PositionOf(byte[] key) => rows.IndexOf(new BufferedRow(key)) is var at && at < 0 ? ~at : at;
        }

        public bool TryWrite(IReadOnlyList<TableChanges> changes, byte[] header)
        {
            if (disk.Has(DiskFaultKind.WriteError) || disk.Has(DiskFaultKind.Full))
                return false;
            Report(Resumed);
            var tables = Current?.Tables ?? ImmutableDictionary<string, ImmutableSortedSet<BufferedRow>>.Empty;
            foreach (var (table, isCleared, rows) in changes)
            {
                var kept = isCleared ? NoRows : RowsOf(table).Except(rows);
                tables = tables.SetItem(table, kept.Union(rows.Where(static row => row.Value is not null)));
            }
            folder._files[name] = (new Content(header, tables), Current);
            return true;
        }

        public void Delete()
        {
            Report(Rebuilt);
            folder._files.Remove(name);
        }

        public void Close()
        {
        }

        ImmutableSortedSet<BufferedRow> RowsOf(string table) => Current?.Tables.GetValueOrDefault(table) ?? NoRows;

        void Report(string outcome)
        {
            if (_isInherited)
                world.Hit(outcome);
            _isInherited = false;
        }
    }
}
