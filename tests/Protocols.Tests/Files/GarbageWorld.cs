using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Files;

/// <summary>Three nodes that store, overwrite and delete files, each with the others' changes up to some point only.
/// Who takes garbage is checked against what all of them know together.</summary>
sealed class GarbageWorld(Random random, TimeSpan grace)
{
    const int NodeCount = 3;

    readonly List<Change>[] _logs = [[], [], []];
    readonly View[] _views = [.. Enumerable.Range(0, NodeCount).Select(i => new View(i, grace))];
    readonly View _all = new(-1, grace);
    readonly List<Upload> _uploads = [];
    Instant _now = Instant.FromUnixMilliseconds(1_000_000);
    byte _files;
    long _stamp;

    public void Step()
    {
        var node = random.Next(NodeCount);
        switch (random.Next(10))
        {
            case 0 when _files < byte.MaxValue:
                _uploads.Add(new Upload(node, ++_files, random.Next(2) == 0 ? "a" : "b"));
                break;
            case 1 or 2 when Pick(upload => upload.IsOpen) is { } open:
                var block = FileGarbageTests.Block(open.File, (uint)open.Blocks.Count);
                open.Blocks.Add(block.Id.Data);
                Write(open.Node, new Change(Add: block));
                break;
            case 3 when Pick(upload => !upload.IsOver) is { } ending:
                End(ending);
                break;
            // Its last ops come late, when nobody speaks of the upload any more.
            case 4 when Pick(upload => !upload.IsOver && upload.IsOpen) is { } closing:
                closing.ClosedAt = _now;
                break;
            case 5:
                Mean(node, random.Next(2) == 0 ? "a" : "b", null);
                break;
            case 6:
                _now += TimeSpan.FromSeconds(random.Next(90));
                foreach (var late in _uploads.Where(upload => upload.ClosedAt + FileGarbage.LateOps <= _now))
                    late.IsOver = true;
                break;
            case 7:
                Collect(node, atOnce: random.Next(3) == 0);
                break;
            default:
                Deliver(node, random.Next(NodeCount), random.Next(1, 6));
                break;
        }
    }

    /// <summary>All uploads end, all is heard, and time passes.</summary>
    public void Finish()
    {
        foreach (var upload in _uploads)
            (upload.ClosedAt, upload.IsOver) = (upload.ClosedAt ?? _now, true);
        for (var minutes = 0; minutes < 30; minutes++)
        {
            for (var i = 0; i < NodeCount * NodeCount; i++)
                Deliver(i / NodeCount, i % NodeCount, int.MaxValue);
            _now += TimeSpan.FromMinutes(1);
            Collect(minutes % NodeCount, atOnce: false);
        }
    }

    public IEnumerable<AtomKey> Alive() => _all.Alive.Keys;

    /// <summary>The files that names mean, with their hyperedges and the blocks in them.</summary>
    public IEnumerable<AtomKey> Readable()
    {
        foreach (var file in _all.Names.Values.Select(name => name.File).OfType<Bytes32>())
        {
            yield return AtomKey.Vertex(Vocabulary.App, file);
            foreach (var edge in _all.EdgesOf(file))
            {
                yield return edge.Key;
                foreach (var member in edge.Members.Where(member => member.Role == Vocabulary.RoleBlock))
                    yield return member.Target;
            }
        }
    }

    Upload? Pick(Func<Upload, bool> which)
    {
        Upload[] found = [.. _uploads.Where(which)];
        return found.Length == 0 ? null : found[random.Next(found.Length)];
    }

    // Completed, maybe without one of its blocks; or stopped behind its File; or not even that.
    void End(Upload upload)
    {
        var blocks = upload.Blocks.Skip(random.Next(2)).ToList();
        if (random.Next(4) > 0)
        {
            var namesBlock = upload.Blocks.Count == 0 && random.Next(2) == 0;
            Write(upload.Node, new Change(Add: namesBlock
                ? FileGarbageTests.FileWithBlock(upload.File)
                : FileGarbageTests.File(upload.File, (uint)blocks.Count)));
            foreach (var edge in namesBlock ? [] : FileAtoms.FileBlocks(upload.Address, blocks))
                Write(upload.Node, new Change(Add: edge));
            if (random.Next(4) > 0)
                Mean(upload.Node, upload.Name, upload.Address);
        }
        upload.ClosedAt ??= _now;
        upload.IsOver = true;
    }

    // What the name meant before, as far as the node knows, is removed; sometimes that fails.
    void Mean(int node, string name, Bytes32? file)
    {
        var before = _views[node].Names.GetValueOrDefault(name).File;
        var stamp = Math.Max(_stamp, _views[node].Names.GetValueOrDefault(name).Stamp) + 1;
        _stamp = random.Next(2) == 0 ? stamp : _stamp;
        Write(node, new Change(Name: name, File: file, Stamp: stamp * NodeCount + node));
        if (before is not { } old || old == file || random.Next(4) == 0)
            return;
        Write(node, new Change(Remove: AtomKey.Vertex(Vocabulary.App, old)));
        foreach (var edge in _views[node].EdgesOf(old).ToList())
            Write(node, new Change(Remove: edge.Key));
    }

    void Collect(int node, bool atOnce)
    {
        HashSet<Bytes32> open = [.. _uploads.Where(upload => upload.Node == node && upload.IsOpen)
            .Select(upload => upload.Address)];
        var taken = _views[node].Garbage!.Take(_now, open, 100, atOnce);
        HashSet<AtomKey> readable = [.. Readable()];
        foreach (var (atom, _) in taken)
        {
            Assert.DoesNotContain(atom, readable);
            Assert.DoesNotContain(_uploads, upload => !upload.IsOver
                && (atom.Id.Data == upload.Address || upload.Blocks.Contains(atom.Id.Data)));
            Write(node, new Change(Remove: atom));
        }
    }

    void Write(int node, Change change)
    {
        change = change with { Author = node };
        _logs[node].Add(change);
        _all.Apply(change, _now);
        Deliver(node, node, int.MaxValue);
    }

    void Deliver(int to, int author, int count)
    {
        for (; count > 0 && _views[to].Heard[author] < _logs[author].Count; count--)
            _views[to].Apply(_logs[author][_views[to].Heard[author]++], _now);
    }

    sealed record Change(
        AtomContent? Add = null, AtomKey? Remove = null, string? Name = null, Bytes32? File = null, long Stamp = 0,
        int Author = 0);

    sealed class Upload(int node, byte file, string name)
    {
        public int Node => node;

        public byte File => file;

        public string Name => name;

        public Bytes32 Address => new([.. Enumerable.Repeat(file, 32)]);

        public List<Bytes32> Blocks { get; } = [];

        /// <summary>The node lists it no more.</summary>
        public Instant? ClosedAt { get; set; }

        public bool IsOpen => ClosedAt is null;

        /// <summary>No op of it comes any more.</summary>
        public bool IsOver { get; set; }
    }

    sealed class View(int self, TimeSpan grace)
    {
        readonly HashSet<AtomKey> _removed = [];

        public SortedDictionary<AtomKey, AtomContent> Alive { get; } = [];

        public SortedDictionary<string, (long Stamp, Bytes32? File)> Names { get; } = new(StringComparer.Ordinal);

        public int[] Heard { get; } = new int[NodeCount];

        public KnownGarbage? Garbage { get; } = self < 0 ? null : new KnownGarbage(KeyOf(self),
            [.. Enumerable.Range(0, NodeCount).Select(KeyOf)], grace);

        public IEnumerable<AtomContent> EdgesOf(Bytes32 file)
            => Alive.Values.Where(atom => atom.Kind == AtomKind.Hyperedge && atom.Members[0].Target.Id.Data == file);

        public void Apply(Change change, Instant now)
        {
            if (change.Add is { } added && !_removed.Contains(added.Key))
            {
                Alive[added.Key] = added;
                Tell(added, alive: true);
            }
            else if (change.Add is { } late)
                Tell(late, alive: false);
            else if (change.Remove is { } key)
            {
                _removed.Add(key);
                if (Alive.Remove(key, out var content))
                    Tell(content, alive: false);
            }
            else if (change.Name is { } name && change.Stamp > Names.GetValueOrDefault(name).Stamp)
            {
                Names[name] = (change.Stamp, change.File);
                Garbage?.Apply(FileGarbageTests.NameFact(name, change.File), now);
            }

            // Only the author of the record matters, and an atom has one: the node of its upload.
            void Tell(AtomContent content, bool alive)
                => Garbage?.Apply(new AtomFact(0, content, alive, null) { Author = AuthorOf(content, change) }, now);
        }

        readonly Dictionary<AtomKey, Bytes32> _authors = [];

        Bytes32 AuthorOf(AtomContent content, Change change)
        {
            if (change.Add is not null)
                _authors[content.Key] = KeyOf(change.Author);
            return _authors[content.Key];
        }

        static Bytes32 KeyOf(int node) => new([.. Enumerable.Repeat((byte)(node + 1), 32)]);
    }
}
