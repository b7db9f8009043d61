using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>A FIFO cache of recently replaced or deleted files and their block lists, so that reads in progress can
/// finish while the blocks still exist.</summary>
/// <param name="placesMax">Files and members of their hyperedges that are remembered.</param>
sealed class RemovedFiles(int placesMax)
{
    // Never enumerated, so order does not matter.
    readonly Dictionary<Bytes32, Entry> _files = [];
    readonly Queue<(Bytes32 File, int Places)> _order = new();
    int _places;

    public void Add(FileRow row) => EntryOf(row.Address, places: 1).Row = row;

    public void Add(Bytes32 file, AtomContent edge) => EntryOf(file, edge.Members.Count).Edges.Add(edge);

    public FileRow? File(Bytes32 address) => _files.GetValueOrDefault(address)?.Row;

    public IReadOnlyList<AtomContent> EdgesOf(Bytes32 file) => _files.GetValueOrDefault(file)?.Edges ?? [];

    Entry EntryOf(Bytes32 file, int places)
    {
        _order.Enqueue((file, places));
        _places += places;
        while (_places > placesMax)
        {
            var oldest = _order.Dequeue();
            _places -= oldest.Places;
            _files.Remove(oldest.File);
        }
        if (!_files.TryGetValue(file, out var entry))
            _files.Add(file, entry = new Entry());
        return entry;
    }

    sealed class Entry
    {
        public FileRow? Row { get; set; }

        public List<AtomContent> Edges { get; } = [];
    }
}
