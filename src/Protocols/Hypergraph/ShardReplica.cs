using QuilActors.Protocols.Hypergraph.Changeover;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>What a replica thinks of a batch it was given.</summary>
public enum BatchStanding
{
    /// <summary>The author's next one: journal it, then apply it.</summary>
    Next,

    /// <summary>Already here, the same bytes.</summary>
    Known,

    /// <summary>Earlier batches of the author are missing.</summary>
    Gap,

    /// <summary>The author has another batch of this number or another history: its log forked.</summary>
    Fork,

    /// <summary>An author that may not write here.</summary>
    NotAuthorised,
}

/// <summary>The core of one shard at one node: the state, its past up to a cut, the logs of all authors behind that,
/// and the state at any cut since. A batch is judged, journalled by the shell, then applied; applying is all that
/// recovery does.</summary>
public sealed class ShardReplica
{
    /// <summary>Cuts kept besides the past: the committed one, proposals under way, and one to spare.</summary>
    const int CutsMax = 4;

    /// <summary>A root is asked for again when its entry has settled, some proposals later.</summary>
    const int RootsMax = 16;

    /// <summary>Atoms that are forgotten together.</summary>
    const int LeavingMax = 32_768;

    readonly SortedDictionary<Bytes32, AuthorLog> _logs = [];
    readonly List<ShardCut> _cuts = [];
    readonly List<(VersionVector Cut, Bytes32 Root)> _roots = [];
    readonly ISchemaRules _rules;
    ShardCut _past;
    WeakReference<ShardCut>? _searched;
    ShardContent? _content;
    (VersionVector Until, IReadOnlyList<AtomHistory> Atoms)? _leaving;

    public ShardReplica(ShardName shard, ISchemaRules rules, Func<AtomKey, bool> isForeign)
    {
        (Shard, State, _rules) = (shard, new ShardState(isForeign), rules);
        _past = new ShardCut(VersionVector.Empty, State.Atoms, rules);
    }

    public ShardName Shard { get; }

    public ShardState State { get; }

    public HybridClock Clock { get; } = new();

    /// <summary>Everything applied here.</summary>
    public VersionVector Versions { get; private set; } = VersionVector.Empty;

    /// <summary>Batches up to here are not held one by one any more.</summary>
    public VersionVector Past => _past.Versions;

    /// <summary>Tombstones up to here may have been dropped. The repair of a fork moves only <see cref="Past"/>.
    /// </summary>
    internal VersionVector Compacted { get; private set; } = VersionVector.Empty;

    /// <summary>Atoms that are known at <see cref="Past"/>.</summary>
    public int PastAtoms => _past.Atoms.Count;

    /// <summary>When the first op was written; null without any.</summary>
    public Instant? Begun { get; private set; }

    /// <summary>Consensus decides who may write; earlier authors' logs are still accepted.</summary>
    public IReadOnlyCollection<Bytes32> Writers { get; set; } = [];

    /// <summary>Begins anew with a past instead of all that was known up to there. Own and others' batches that go on
    /// from it stay, but for those that carry: who gets a past although it has a base was no member for a while, and
    /// the members have long had all that these could bring.</summary>
    /// <param name="past">With all its ops, or with the last of them.</param>
    /// <param name="atoms">What the others add up to. It is the replica's from now on.</param>
    public void Begin(ShardPast past, AtomMap? atoms = null)
    {
        Begin(past, atoms, isLate: Heritage.HasBase(Versions) && Heritage.IsOutlived(past.Versions));
        Compacted = Past;
    }

    /// <summary>The same for a <see cref="Replication.ForkMerge"/>, which keeps the batches that carry.</summary>
    internal void Merge(ShardPast past, AtomMap atoms) => Begin(past, atoms, isLate: false);

    void Begin(ShardPast past, AtomMap? atoms, bool isLate)
    {
        var versions = past.Versions;
        var batches = _logs.SelectMany(log => log.Value.End > versions[log.Key]
            ? log.Value.Between(Math.Max(versions[log.Key], log.Value.Start), log.Value.End)
            : []).ToList();
        _logs.Clear();
        _cuts.Clear();
        _roots.Clear();
        (_leaving, _content) = (null, null);
        foreach (var end in past.Ends)
            _logs.Add(end.Author, new AuthorLog(end.Sequence, end.Hash));
        Clock.Observe(past.Hlc);
        Begun = past.Begun;
        Versions = versions;
        _past = new ShardCut(versions, (atoms ?? AtomMap.Empty()).With(past.Ops), _rules);
        State.Begin(_past.Atoms);
        foreach (var batch in batches.Select(static logged => logged.Read()))
        {
            if (batch.Sequence == Versions[batch.Author] + 1 && !(isLate && batch.Carries)
                && batch.Previous == (_logs.GetValueOrDefault(batch.Author)?.EndHash ?? Bytes32.Zero))
                Apply(batch);
        }
    }

    /// <summary>Makes an author's next batch: stamps, signs. It is not applied.</summary>
    public Batch Author(IEnumerable<OpBody> bodies, IEnumerable<BlobRef> blobs, IOpSigner signer, Instant now)
    {
        var log = _logs.GetValueOrDefault(signer.PublicKey);
        Op[] ops = [.. bodies.Select(body => Op.Cover(body, Clock.Next(now), signer.PublicKey))];
        return Batch.Sign(Shard, (log?.End ?? 0) + 1, log?.EndHash ?? Bytes32.Zero, ops, blobs, signer);
    }

    /// <summary>The same with ops of an older shard as they were stamped, but for those that are known here.</summary>
    /// <returns>Null when all are.</returns>
    public Batch? Carry(IEnumerable<Op> ops, IOpSigner signer)
    {
        var log = _logs.GetValueOrDefault(signer.PublicKey);
        Op[] news = [.. ops.Where(op => State.Find(op.Key) is not { } atom || atom.With(op) != atom)];
        return news.Length == 0 ? null : Batch.Sign(Shard, (log?.End ?? 0) + 1, log?.EndHash ?? Bytes32.Zero, news,
            news.Select(op => Heritage.BlobOf(op, _rules)).OfType<BlobRef>(), signer, carries: true);
    }

    /// <summary>Where a batch stands. Its own form must have passed <see cref="StaticChecks"/>.</summary>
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
            State.Apply(op);
        }
    }

    /// <summary>An author's batches from a number on, as many as fit (at least one when there is one). None when the
    /// first is in the past.</summary>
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

    /// <summary>Number of the batch that holds an op: an author's stamps rise with its log.</summary>
    /// <returns>That of a later one for ops of the past; 0 when the op is not here.</returns>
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

    /// <summary>Whether the state at this cut can be told.</summary>
    public bool Has(VersionVector cut) => Versions.Covers(cut) && cut.Covers(Past);

    /// <summary>Commits to the atoms that are there at a cut.</summary>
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

    /// <summary>Opens entries of the index at a cut that is here. That does not count as a use of the cut: the next one
    /// is still made from the newest.</summary>
    public byte[] ProveIndex(VersionVector cut, Bytes32 seed, int steps) => steps == 0 ? []
        : (_cuts.Find(kept => kept.Versions.Equals(cut)) ?? At(cut)).Index.Open(Shard, seed, steps);

    /// <summary>The shard's content at a cut.</summary>
    /// <exception cref="InvariantBrokenException">Not <see cref="Has"/>.</exception>
    public ChunkLayout ContentAt(VersionVector cut)
    {
        Invariant.Require(Has(cut), "a cut is taken only of what is here");
        _content ??= new ShardContent(At(cut));
        var changed = Between(_content.Cut, cut).Concat(Between(cut, _content.Cut))
            .Where(static batch => batch.MayChangeBlobs).SelectMany(static batch => batch.Read().Ops)
            .Select(static op => op.Key).Where(static key => key.Kind == AtomKind.Vertex).Distinct();
        _content.MoveTo(cut, changed.Select(key => (key.Id, At(cut).BlobOf(key))));
        return _content.Layout;
    }

    /// <summary>The shard at a cut, all in memory.</summary>
    /// <exception cref="InvariantBrokenException">Not <see cref="Has"/>.</exception>
    public ShardPast PastAt(VersionVector cut) => PagesAt(cut).Next(int.MaxValue);

    /// <summary>The shard at a cut, for those that have no past.</summary>
    /// <exception cref="InvariantBrokenException">Not <see cref="Has"/>.</exception>
    public PastPages PagesAt(VersionVector cut)
    {
        var atoms = At(cut).Atoms;
        return new PastPages(EndsAt(cut), atoms);
    }

    /// <summary>All that is in memory now, to be put into files.</summary>
    public Shelving Shelve() => new(EndsAt(Versions), State.Atoms,
        _logs.Values.SelectMany(static log => log.Batches).Where(static batch => batch.IsInMemory), _rules);

    /// <summary>Lets go of the memory of what was written. Earlier cuts keep theirs while they are needed.</summary>
    public void Adopt(Shelving written)
    {
        // It has begun anew meanwhile.
        if (written.Before.Words != State.Atoms.Words)
            return;
        written.MoveBatches();
        State.Adopt(written.Before, written.After!);
        _cuts.RemoveAll(kept => kept.Versions.Equals(Versions));
        if (Past.Equals(Versions))
            _past = new ShardCut(Versions, State.Atoms, _rules);
    }

    /// <summary>Lets go of the batches up to a cut that all members hold.</summary>
    public void Fold(VersionVector cut)
    {
        // The next content is made from batches that stay.
        if (_content?.Cut.Covers(cut) == false)
            ContentAt(cut);
        (_past, Compacted) = (At(cut), cut);
        _cuts.RemoveAll(kept => !kept.Versions.Covers(cut) || kept.Versions.Equals(cut));
        foreach (var (author, sequence) in cut.Entries)
            _logs[author].Fold(sequence);
    }

    /// <summary>Forgets atoms that are gone for good, in two steps, so that no op that is still on its way can bring
    /// them back. All members have the past: what they write from now on is stamped later than all of it. What they had
    /// written before counts up to <paramref name="written"/>; once that is past too, what was gone then and was not
    /// touched since is forgotten.</summary>
    /// <param name="written">Of each member its own log, as it stood when it had <see cref="Past"/>.</param>
    /// <returns>What was forgotten, if there was a record of it.</returns>
    public IReadOnlyList<AtomContent> Forget(VersionVector written)
    {
        if (_leaving is null && !(_searched?.TryGetTarget(out var searched) == true && searched == _past))
        {
            _searched = new WeakReference<ShardCut>(_past);
            if (_past.Forgettable(LeavingMax) is { Count: > 0 } found)
                _leaving = (written, found);
        }
        if (_leaving is null || !Past.Covers(_leaving.Value.Until))
            return [];
        var quiet = _leaving.Value.Atoms.Select(static atom => atom.Key).ToHashSet();
        quiet.ExceptWith(OpsBetween(Past, Versions).Select(static op => op.Key));
        var gone = _leaving.Value.Atoms.Where(atom => quiet.Contains(atom.Key) && _past.IsUnchanged(atom)).ToList();
        _leaving = null;
        if (gone.Count == 0)
            return [];
        _cuts.Clear();
        foreach (var atom in gone)
            State.Forget(atom.Key);
        _past = Past.Equals(Versions)
            ? new ShardCut(Versions, State.Atoms, _rules)
            : _past.Without(gone.Select(atom => atom.Key));
        return [.. gone.Select(atom => atom.Content).OfType<AtomContent>()];
    }

    ShardCut At(VersionVector cut)
    {
        Invariant.Require(Has(cut), "a cut is taken only of what is here");
        if (cut.Equals(Past))
            return _past;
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

    /// <summary>The atoms that were written behind a cut, as they were at it. They are few, and all others are the
    /// state's own, with their memory and their hashes.</summary>
    Dictionary<AtomKey, AtomHistory?> AsTheyWere(VersionVector cut)
    {
        var start = _cuts.LastOrDefault(kept => cut.Covers(kept.Versions)) ?? _past;
        var atoms = OpsBetween(cut, Versions).Select(static op => op.Key).Distinct()
            .ToDictionary(static key => key, start.Atoms.Find);
        foreach (var op in atoms.Count == 0 ? [] : OpsBetween(start.Versions, cut))
        {
            if (atoms.TryGetValue(op.Key, out var known))
                atoms[op.Key] = known?.With(op) ?? AtomHistory.Of(op);
        }
        return atoms;
    }

    ShardPast EndsAt(VersionVector cut)
        => new([.. cut.Entries.Select(entry => new LogEnd(entry.Author, entry.Sequence,
            _logs[entry.Author].HashOf(entry.Sequence)))], Clock.Last, Begun ?? default, OpSequence.Of([]));

    /// <summary>The batches that the second cut has and the first has not.</summary>
    IEnumerable<LoggedBatch> Between(VersionVector from, VersionVector to)
        => to.Entries.Where(entry => entry.Sequence > from[entry.Author])
            .SelectMany(entry => _logs[entry.Author].Between(from[entry.Author], entry.Sequence));

    IEnumerable<Op> OpsBetween(VersionVector from, VersionVector to)
        => Between(from, to).SelectMany(static batch => batch.Read().Ops);
}
