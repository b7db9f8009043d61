using QuilActors.Protocols.Hypergraph.Resharding;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The result of validating a batch against a replica's logs.</summary>
enum BatchStanding
{
    /// <summary>The author's next one: journal it, then apply it.</summary>
    Next,

    /// <summary>A duplicate of a batch that is already applied.</summary>
    Known,

    /// <summary>Earlier batches of the author are missing.</summary>
    Gap,

    /// <summary>The author has another batch of this number or another history: its log forked.</summary>
    Fork,

    /// <summary>An author that may not write here.</summary>
    NotAuthorised,
}

/// <summary>The pure core of a shard replica: a snapshot, each author's log since that snapshot, and the current CRDT
/// state. It can reconstruct the state at any cut (version vector) in between. A batch is validated, journalled by the
/// actor, then applied; recovery only applies.</summary>
sealed class ShardReplica
{
    /// <summary>Cuts cached besides the snapshot: the committed one, pending proposals and a spare.</summary>
    const int CutsMax = 4;

    /// <summary>Roots are cached because compaction needs one again several proposals later.</summary>
    const int RootsMax = 16;

    /// <summary>The most atoms purged in one pass. A busy shard has one for each entry, an idle one for each frame. No
    /// frame purges more than the second number, because the records of its atoms are in memory together.</summary>
    internal const int PurgeMax = 16_384, IdlePurgeMax = 4096;

    /// <summary>The batches of a <see cref="ShardDelta"/>, whose keys must fit in memory.</summary>
    const long DeltaBytesMax = 32 << 20;

    readonly SortedDictionary<Bytes32, AuthorLog> _logs = [];
    readonly List<ShardCut> _cuts = [];
    readonly List<(VersionVector Cut, Bytes32 Root)> _roots = [];
    readonly ISchemaRules _rules;
    readonly IndexStore _indexes;
    ShardCut _snapshot;
    WeakReference<ShardCut>? _searched;
    ShardContent? _content;
    MarkedAtoms? _inTrie;
    (VersionVector Until, Dictionary<AtomKey, Bytes32> Atoms)? _purgeCandidates;

    public ShardReplica(ShardName shard, ISchemaRules rules, Func<AtomKey, bool> isForeign)
        : this(shard, rules, isForeign, IndexStore.InMemory)
    {
    }

    internal ShardReplica(ShardName shard, ISchemaRules rules, Func<AtomKey, bool> isForeign, IndexStore indexes)
    {
        (Shard, _rules, _indexes) = (shard, rules, indexes);
        State = new ShardState(isForeign, indexes.Open(new IndexName(ShardIndex.Owner, shard.Number)));
        _snapshot = new ShardCut(VersionVector.Empty, State.Atoms, rules);
    }

    public ShardName Shard { get; }

    public ShardState State { get; }

    public HybridClock Clock { get; } = new();

    /// <summary>Everything applied here.</summary>
    public VersionVector Versions { get; private set; } = VersionVector.Empty;

    /// <summary>The cut of the snapshot. Batches up to here are no longer kept individually.</summary>
    public VersionVector Past => _snapshot.Versions;

    /// <summary>Tombstones up to here may have been dropped. The repair of a fork moves only <see cref="Past"/>.
    /// </summary>
    internal VersionVector Compacted { get; private set; } = VersionVector.Empty;

    /// <summary>Where the next <see cref="MoveTrieTo"/> begins; null if it lists all blobs.</summary>
    internal VersionVector? TrieCut => _inTrie?.Cut;

    /// <summary>The number of atoms in the snapshot.</summary>
    public int PastAtoms => _snapshot.Atoms.Count;

    /// <summary>The size of the batches that await compaction.</summary>
    internal long LogBytes => _logs.Values.Sum(static log => log.Bytes);

    /// <summary>When the oldest of them was written; null without any.</summary>
    internal Instant? LogBegun => _logs.Values.Min(static log => log.Batches.FirstOrDefault()?.Hlc) is { } hlc
        ? HybridClock.TimeOf(hlc) : null;

    /// <summary>When the first op was written; null without any.</summary>
    public Instant? Begun { get; private set; }

    /// <summary>Consensus decides who may write; earlier authors' logs are still accepted.</summary>
    public IReadOnlyCollection<Bytes32> Writers { get; set; } = [];

    /// <summary>Installs a snapshot and reapplies the batches that continue it. Carried batches are dropped if the
    /// replica already had a base and the snapshot is newer: the node was then not a member for a while, and the
    /// members have long had those ops.</summary>
    /// <param name="past">The whole snapshot, or its last page.</param>
    /// <param name="atoms">The merged earlier pages. The replica takes ownership.</param>
    public void Begin(ShardSnapshot past, AtomMap? atoms = null)
    {
        Begin(past, atoms, isLate: ReshardingRules.HasBase(Versions) && ReshardingRules.IsOutlived(past.Versions));
        Compacted = Past;
    }

    /// <summary>Installs the snapshot of a <see cref="Replication.ForkMerge"/>, keeping carried batches.</summary>
    internal void Merge(ShardSnapshot past, AtomMap atoms) => Begin(past, atoms, isLate: false);

    void Begin(ShardSnapshot past, AtomMap? atoms, bool isLate)
    {
        var versions = past.Versions;
        var batches = _logs.SelectMany(log => log.Value.End > versions[log.Key]
            ? log.Value.Between(Math.Max(versions[log.Key], log.Value.Start), log.Value.End)
            : []).ToList();
        _logs.Clear();
        _cuts.Clear();
        _roots.Clear();
        (_purgeCandidates, _content, _inTrie) = (null, null, null);
        foreach (var end in past.Ends)
            _logs.Add(end.Author, new AuthorLog(end.Sequence, end.Hash));
        Clock.Observe(past.Hlc);
        Begun = past.Begun;
        Versions = versions;
        _snapshot = new ShardCut(versions, (atoms ?? AtomMap.Empty()).With(past.Ops), _rules);
        State.Begin(_snapshot.Atoms);
        foreach (var batch in batches.Select(static logged => logged.Read()))
        {
            if (batch.Sequence == Versions[batch.Author] + 1 && !(isLate && batch.Carries)
                && batch.Previous == (_logs.GetValueOrDefault(batch.Author)?.EndHash ?? Bytes32.Zero))
                Apply(batch);
        }
    }

    /// <summary>Timestamps and signs an author's next batch, without applying it.</summary>
    public Batch Author(IEnumerable<OpBody> bodies, IEnumerable<BlobRef> blobs, IOpSigner signer, Instant now)
    {
        var log = _logs.GetValueOrDefault(signer.PublicKey);
        Op[] ops = [.. bodies.Select(body => Op.Cover(body, Clock.Next(now), signer.PublicKey))];
        return Batch.Sign(Shard, (log?.End ?? 0) + 1, log?.EndHash ?? Bytes32.Zero, ops, blobs, signer);
    }

    /// <summary>For resharding: signs a batch with the ops of an old shard that this one lacks. They keep their authors
    /// and timestamps.</summary>
    /// <returns>Null if no op is new.</returns>
    public Batch? Carry(IEnumerable<Op> ops, IOpSigner signer)
    {
        var log = _logs.GetValueOrDefault(signer.PublicKey);
        Op[] news = [.. ops.Where(op => State.Find(op.Key) is not { } atom || atom.With(op) != atom)];
        return news.Length == 0 ? null : Batch.Sign(Shard, (log?.End ?? 0) + 1, log?.EndHash ?? Bytes32.Zero, news,
            news.Select(op => ReshardingRules.BlobOf(op, _rules)).OfType<BlobRef>(), signer, carries: true);
    }

    /// <summary>Validates a batch against its author's log. It must have passed <see cref="StaticChecks"/>.</summary>
    public BatchStanding Judge(Batch batch)
    {
        var log = _logs.GetValueOrDefault(batch.Author);
        if (log is null && !Writers.Contains(batch.Author))
            return BatchStanding.NotAuthorised;
        var end = log?.End ?? 0;
        if (batch.Sequence <= end)
        {
            return log![batch.Sequence] is { } held && held.Hash != batch.Hash
                ? BatchStanding.Fork
                : BatchStanding.Known;
        }
        if (batch.Sequence > end + 1)
            return BatchStanding.Gap;
        return batch.Previous == (log?.EndHash ?? Bytes32.Zero) ? BatchStanding.Next : BatchStanding.Fork;
    }

    /// <summary>Applies the author's next batch; never fails for any that <see cref="Judge"/> called Next.</summary>
    public void Apply(Batch batch)
    {
        Invariant.Require(batch.Shard == Shard, "a batch is applied to its own shard");
        Invariant.Require(batch.Sequence == Versions[batch.Author] + 1, "batches of an author are applied in order");
        if (!_logs.TryGetValue(batch.Author, out var log))
            _logs.Add(batch.Author, log = new AuthorLog(0, Bytes32.Zero));
        log.Add(batch);
        Versions = Versions.With(batch.Author, batch.Sequence);
        foreach (var op in batch.Ops)
        {
            if (HybridClock.TimeOf(op.Hlc) is var time && (Begun is null || time < Begun))
                Begun = time;
            Clock.Observe(op.Hlc);
        }
        State.ApplyAll(batch.Ops);
    }

    /// <summary>An author's batches from a sequence number on: as many as fit, but at least one if any exists. Empty if
    /// the first one has been compacted.</summary>
    public IReadOnlyList<Batch> Batches(Bytes32 author, ulong from, int bytesMax)
    {
        var found = new List<Batch>();
        if (!_logs.TryGetValue(author, out var log))
            return found;
        var bytes = 0L;
        for (; log[from] is { } next; from++)
        {
            bytes += next.Length;
            if (bytes > bytesMax && found.Count > 0)
                break;
            found.Add(next.Read());
        }
        return found;
    }

    /// <summary>Where the logs end: the last hash covers all before it.</summary>
    public IEnumerable<LogEnd> Ends => _logs.Select(log => new LogEnd(log.Key, log.Value.End, log.Value.EndHash));

    /// <summary>Where the compacted part of each log ends.</summary>
    internal IEnumerable<LogEnd> Starts
        => _logs.Select(log => new LogEnd(log.Key, log.Value.Start, log.Value.HashOf(log.Value.Start)));

    /// <summary>Whether this replica is known to have a different batch of that number.</summary>
    internal bool Contradicts(LogEnd end) => _logs.TryGetValue(end.Author, out var log)
        && end.Sequence >= log.Start && end.Sequence <= log.End && log.HashOf(end.Sequence) != end.Hash;

    /// <summary>The ops of an author's batches that are not compacted.</summary>
    internal IEnumerable<Op> RetainedOps(Bytes32 author)
        => _logs.GetValueOrDefault(author)?.Batches.SelectMany(static batch => batch.Read().Ops) ?? [];

    /// <summary>Finds the batch that holds an op. An author's timestamps increase along its log.</summary>
    /// <returns>Its sequence number; an upper bound for a compacted op; 0 if the op is unknown.</returns>
    public ulong SequenceOf(Op op)
    {
        if (!_logs.TryGetValue(op.Author, out var log))
            return 0;
        var batches = log.Batches;
        int low = 0, high = batches.Count - 1;
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (batches[middle].Hlc <= op.Hlc) low = middle;
            else high = middle - 1;
        }
        return high >= 0 && batches[low].Read() is var batch && batch.Ops.Any(held => held.Hash == op.Hash)
            ? batch.Sequence
            : log.Start;
    }

    /// <summary>Whether the state at this cut can be reconstructed.</summary>
    public bool Has(VersionVector cut) => Versions.Covers(cut) && cut.Covers(Past);

    /// <summary>The changes since the logs ended there.</summary>
    /// <returns>Null if that state is compacted, long ago, in the future or on another branch.</returns>
    internal ShardDelta? Since(IReadOnlyList<LogEnd> ends)
    {
        if (ConfirmedCut(ends) is not { } cut)
            return null;
        AtomKey[] keys = [.. OpsBetween(cut, Versions).Select(static op => op.Key).Distinct().Order()];
        return new ShardDelta(ends, At(cut).Atoms, State.Atoms, keys);
    }

    /// <summary>The Merkle root of the live atoms at a cut.</summary>
    /// <exception cref="InvariantBrokenException">Not <see cref="Has"/>.</exception>
    public Bytes32 RootAt(VersionVector cut)
    {
        if (Has(cut) && _roots.Find(known => known.Cut.Equals(cut)) is ({ }, var root))
            return root;
        if (_roots.Count == RootsMax)
            _roots.RemoveAt(0);
        _roots.Add((cut, At(cut).Root));
        return _roots[^1].Root;
    }

    /// <summary>Builds the index proof at an available cut. It does not refresh the cut in the LRU cache, so the next
    /// cut is still derived from the newest one.</summary>
    public byte[] ProveIndex(VersionVector cut, Bytes32 seed, int steps) => steps == 0 ? []
        : (_cuts.Find(kept => kept.Versions.Equals(cut)) ?? At(cut)).Index.Open(Shard, seed, steps);

    /// <summary>The shard's content at a cut.</summary>
    /// <exception cref="InvariantBrokenException">Not <see cref="Has"/>.</exception>
    public ChunkLayout ContentAt(VersionVector cut)
    {
        Invariant.Require(Has(cut), "the cut is between the snapshot and the newest batches");
        _content ??= new ShardContent(At(cut), _indexes);
        _content.MoveTo(cut, VerticesBetween(_content.Cut, cut).Select(key => (key.Id, At(cut).BlobOf(key))));
        return _content.Layout;
    }

    /// <summary>Stops updating the list of <see cref="ContentAt"/>.</summary>
    internal void DropContent() => _content = null;

    /// <summary>Continues from the mark of a stored <see cref="BlobTrie"/>, if the logs confirm it.</summary>
    internal void ResumeTrie(IReadOnlyList<LogEnd> ends)
        => _inTrie = ConfirmedCut(ends) is { } cut ? new MarkedAtoms(cut, ends, At(cut).Atoms) : null;

    /// <summary>The changes since the previous call, whose cut may be earlier, later or concurrent.</summary>
    internal BlobChanges MoveTrieTo(VersionVector cut)
    {
        var from = _inTrie is not null && Has(_inTrie.Cut) ? _inTrie : null;
        _inTrie = new MarkedAtoms(cut, EndsAt(cut).Ends, At(cut).Atoms);
        return new BlobChanges(from, _inTrie, from is null ? [] : VerticesBetween(from.Cut, cut), _rules);
    }

    /// <summary>A snapshot at a cut, entirely in memory.</summary>
    /// <exception cref="InvariantBrokenException">Not <see cref="Has"/>.</exception>
    public ShardSnapshot PastAt(VersionVector cut) => PagesAt(cut).Next(int.MaxValue);

    /// <summary>A snapshot at a cut in pages, for transfer to another replica.</summary>
    /// <exception cref="InvariantBrokenException">Not <see cref="Has"/>.</exception>
    public SnapshotPages PagesAt(VersionVector cut)
    {
        var atoms = At(cut).Atoms;
        return new SnapshotPages(EndsAt(cut), atoms);
    }

    /// <summary>Prepares an LSM flush of everything that is in memory.</summary>
    public LsmFlush Shelve() => new(EndsAt(Versions), State.Atoms,
        _logs.Values.SelectMany(static log => log.Batches).Where(static batch => batch.IsInMemory), _rules);

    /// <summary>Installs the result of a flush and frees its memory. Earlier cuts keep theirs while in use.</summary>
    public void Adopt(LsmFlush written)
    {
        // A snapshot was installed during the flush.
        if (written.Before.Words != State.Atoms.Words)
            return;
        written.MoveBatches();
        State.Adopt(written.Before, written.After!);
        _cuts.RemoveAll(kept => kept.Versions.Equals(Versions));
        if (_inTrie?.Cut.Equals(Versions) == true)
            _inTrie = _inTrie with { Atoms = State.Atoms };
        if (Past.Equals(Versions))
            _snapshot = new ShardCut(Versions, State.Atoms, _rules);
    }

    /// <summary>Log compaction: moves the snapshot to a cut that all members hold and drops the batches up to
    /// it.</summary>
    public void Fold(VersionVector cut)
    {
        // The content layout is updated from batches, so advance it before they are dropped.
        if (_content?.Cut.Covers(cut) == false)
            ContentAt(cut);
        (_snapshot, Compacted) = (At(cut), cut);
        _cuts.RemoveAll(kept => !kept.Versions.Covers(cut) || kept.Versions.Equals(cut));
        foreach (var (author, sequence) in cut.Entries)
            _logs[author].Compact(sequence);
    }

    /// <summary>Garbage-collects tombstones in two phases, so that no op in flight can resurrect an atom. Once all
    /// members hold the snapshot, their new ops have later timestamps, and their older ops end at
    /// <paramref name="written"/>. When the snapshot covers those too, the atoms that were removed in the first phase
    /// and have not changed since are purged.</summary>
    /// <param name="written">The end of each member's own log when it reported holding <see cref="Past"/>.</param>
    /// <returns>The records of the purged atoms that had one.</returns>
    public IReadOnlyList<AtomContent> Forget(VersionVector written)
    {
        if (_purgeCandidates is null && !(_searched?.TryGetTarget(out var searched) == true && searched == _snapshot))
        {
            _searched = new WeakReference<ShardCut>(_snapshot);
            var found = _snapshot.Forgettable(Past.Equals(Versions) ? IdlePurgeMax : PurgeMax);
            found.TrimExcess();
            if (found.Count > 0)
                _purgeCandidates = (written, found);
        }
        if (_purgeCandidates is null || !Past.Covers(_purgeCandidates.Value.Until))
            return [];
        var quiet = _purgeCandidates.Value.Atoms;
        foreach (var op in OpsBetween(Past, Versions))
            quiet.Remove(op.Key);
        var due = quiet.Take(IdlePurgeMax).ToList();
        due.ForEach(one => quiet.Remove(one.Key));
        if (quiet.Count == 0)
            _purgeCandidates = null;
        var gone = due.Select(one => _snapshot.FindUnchanged(one.Key, one.Value)).OfType<AtomHistory>()
            .Select(static atom => (atom.Key, atom.Content)).ToList();
        if (gone.Count == 0)
            return [];
        _cuts.Clear();
        foreach (var (key, _) in gone)
            State.Forget(key);
        _snapshot = Past.Equals(Versions)
            ? new ShardCut(Versions, State.Atoms, _rules)
            : _snapshot.Without(gone.Select(atom => atom.Key));
        return [.. gone.Select(atom => atom.Content).OfType<AtomContent>()];
    }

    // Setting an ordinary register, as every upload does for its name, cannot change a vertex's blob.
    static bool MayChangeBlob(Op op) => op.Body is AddAtom or RemoveAtom || StripedMark.IsSetBy(op.Body);

    // The result may be read later, on any thread.
    IEnumerable<AtomKey> VerticesBetween(VersionVector one, VersionVector other)
        => Between(one, other).Concat(Between(other, one)).Where(static batch => batch.MayChangeBlobs).ToList()
            .SelectMany(static batch => batch.Read().Ops)
            .Where(MayChangeBlob).Select(static op => op.Key).Where(static key => key.Kind == AtomKind.Vertex);

    VersionVector? ConfirmedCut(IReadOnlyList<LogEnd> ends)
    {
        var cut = VersionVector.Of(ends.Select(static end => (end.Author, end.Sequence)));
        return Has(cut) && !ends.Any(Contradicts)
            && Between(cut, Versions).Sum(static batch => (long)batch.Length) <= DeltaBytesMax ? cut : null;
    }

    ShardCut At(VersionVector cut)
    {
        Invariant.Require(Has(cut), "the cut is between the snapshot and the newest batches");
        if (cut.Equals(Past))
            return _snapshot;
        var known = _cuts.FindIndex(kept => kept.Versions.Equals(cut));
        if (known >= 0)
        {
            var kept = _cuts[known];
            _cuts.RemoveAt(known);
            _cuts.Add(kept);
            return kept;
        }
        var made = new ShardCut(cut, State.Atoms.With(AsTheyWere(cut)), _rules);
        if (_cuts.Count == CutsMax)
            _cuts.RemoveAt(0);
        _cuts.Add(made);
        return made;
    }

    /// <summary>The earlier versions of the atoms that changed after a cut. All other atoms share their memory and
    /// hashes with the current state. They are read lazily, since after a restart there can be very many.</summary>
    IEnumerable<KeyValuePair<AtomKey, AtomHistory?>> AsTheyWere(VersionVector cut)
    {
        var start = _cuts.LastOrDefault(kept => cut.Covers(kept.Versions)) ?? _snapshot;
        var keys = OpsBetween(cut, Versions).Select(static op => op.Key).ToHashSet();
        var ops = (keys.Count == 0 ? [] : OpsBetween(start.Versions, cut)).Where(op => keys.Contains(op.Key))
            .ToLookup(static op => op.Key);
        return keys.Select(key => KeyValuePair.Create(key,
            ops[key].Aggregate(start.Atoms.Find(key), static (known, op) => known?.With(op) ?? AtomHistory.Of(op))));
    }

    ShardSnapshot EndsAt(VersionVector cut)
        => new([.. cut.Entries.Select(entry => new LogEnd(entry.Author, entry.Sequence,
            _logs[entry.Author].HashOf(entry.Sequence)))], Clock.Last, Begun ?? default, OpSequence.Of([]));

    /// <summary>The batches that the second cut has and the first has not.</summary>
    IEnumerable<LoggedBatch> Between(VersionVector from, VersionVector to)
        => to.Entries.Where(entry => entry.Sequence > from[entry.Author])
            .SelectMany(entry => _logs[entry.Author].Between(from[entry.Author], entry.Sequence));

    IEnumerable<Op> OpsBetween(VersionVector from, VersionVector to)
        => Between(from, to).SelectMany(static batch => batch.Read().Ops);
}
