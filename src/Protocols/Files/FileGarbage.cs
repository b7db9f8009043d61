using System.Collections.ObjectModel;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Os.Versions;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Os;

/// <summary>An atom that nothing needs.</summary>
/// <param name="Atom">The atom's key.</param>
/// <param name="Bytes">The plaintext size, for a block or a single-block File; otherwise 0.</param>
public readonly record struct GarbageAtom(AtomKey Atom, uint Bytes);

/// <summary>How much the blocks of files take, in bytes of plaintext.</summary>
/// <param name="LiveBlocks">Blocks of referenced files.</param>
/// <param name="LiveBytes">Their bytes.</param>
/// <param name="OtherBlocks">Blocks of uploads under way, and garbage.</param>
/// <param name="OtherBytes">Their bytes.</param>
public readonly record struct BlockTotals(long LiveBlocks, long LiveBytes, long OtherBlocks, long OtherBytes);

/// <summary>Decides which file atoms are garbage and when this node removes them. Facts may come in any order and more
/// than once.
///
/// Each upload creates its own File, and only the uploading node ever references it, from a name or as a version. So:
/// - the parts of a removed File are garbage for every node. Its author removes them after the grace period; the other
///   nodes follow at staggered times, in case the author is offline;
/// - parts without a File, an unreferenced File, and blocks that their File does not list are garbage only if this
///   node wrote them and their upload is no longer open. No other node can know that.</summary>
/// <param name="self">This node.</param>
/// <param name="members">All nodes that hold the shards.</param>
/// <param name="grace">How long readers may go on reading what was removed.</param>
/// <param name="known">An atom as it was before the newest facts.</param>
public sealed class FileGarbage(
    Bytes32 self, IReadOnlyList<Bytes32> members, TimeSpan grace, Func<AtomKey, AtomFact?> known)
{
    /// <summary>The minimum delay between the end of an upload and its cleanup. Its last ops may still be in flight,
    /// for half a minute each.</summary>
    public static readonly TimeSpan LateOps = TimeSpan.FromMinutes(3);

    /// <summary>The stagger between successive nodes.</summary>
    public static readonly TimeSpan Turn = TimeSpan.FromMinutes(1);

    /// <summary>How often to check whether an upload is still open.</summary>
    static readonly TimeSpan LookAgain = TimeSpan.FromMinutes(1);

    readonly Bytes32[] _members = [.. members.Order()];

    /// <summary>The capacity up to which <see cref="_files"/> is not trimmed. At startup it holds every file.</summary>
    const int SpareMax = 4096;

    // Only looked up and summed, so order does not matter. Nearly all files are settled and need no entry here.
    readonly Dictionary<Bytes32, TrackedFile> _files = [];
    readonly Dictionary<Bytes32, GarbageCandidate> _suspects = [];
    readonly HashSet<Bytes32> _changed = [];
    (long Blocks, long Bytes) _settled;

    enum FileState
    {
        Unknown,
        Alive,
        Removed,
    }

    /// <summary>Files that may have garbage.</summary>
    public int SuspectCount => _suspects.Count;

    /// <summary>Takes what a shard says about an atom.</summary>
    public void Apply(AtomFact fact, Instant now)
    {
        var address = fact.Content.Id.Data;
        switch (fact.Content.TypeIri)
        {
            case Vocabulary.ObjectName:
                OnName(FileOf(known(fact.Content.Key)), FileOf(fact), now);
                break;
            case Vocabulary.File when FileBody.BlobOf(fact.Content.Body.Span) is { } blob:
                OnFile(address, fact, blob.Size - BlockCipher.TagBytes, 0, now);
                break;
            case Vocabulary.File when FileBody.TryRead(fact.Content.Body.Span, out var body):
                OnFile(address, fact, 0, body.BlockCount, now);
                break;
            case Vocabulary.Block when BlockBody.TryRead(fact.Content.Body.Span, out var block):
                if (fact.Alive)
                    Suspect(block.FileParent.Data, now).Add(address, new TrackedBlock(fact.Author, block.Size));
                else
                    Drop(block.FileParent.Data, address);
                break;
            case Vocabulary.FileBlocks when fact.Content.Members[0].Target.Id.Data is var file:
                if (fact.Alive)
                    Suspect(file, now).Add(address, fact.Author, fact.Content);
                else
                    Drop(file, address);
                break;
            default:
                break;
        }
    }

    /// <summary>Call when the known atoms include all facts so far. Stops tracking files whose state follows from their
    /// atoms: single-block files with one reference, and removed files with no parts left.</summary>
    public void Settle()
    {
        foreach (var file in _changed)
        {
            if (!_files.TryGetValue(file, out var trace) || !trace.IsLike(Settled(file)))
                continue;
            _files.Remove(file);
            _suspects.Remove(file);
            Sum(trace, 1);
        }
        _changed.Clear();
        if (_changed.Capacity > SpareMax)
            _changed.TrimExcess();
        if (_files.Capacity <= SpareMax || _files.Count >= _files.Capacity / 4)
            return;
        _files.TrimExcess();
        _suspects.TrimExcess();
    }

    /// <summary>Whether any garbage has waited long enough, without checking for open uploads.</summary>
    public bool IsDue(Instant now)
    {
        foreach (var file in _suspects.Keys.Where(file => !HasGarbage(_files[file])).ToList())
            _suspects.Remove(file);
        return _suspects.Any(suspect => now - suspect.Value.Since >= WaitOf(_files[suspect.Key], suspect.Value));
    }

    /// <summary>The atoms to remove now. They are returned again until their shards report them gone.</summary>
    /// <param name="now">The time.</param>
    /// <param name="open">Files of the uploads that are open at this node.</param>
    /// <param name="max">A soft limit on atoms; the last file is always completed.</param>
    /// <param name="atOnce">Skips the grace period for the parts of removed Files.</param>
    public IReadOnlyList<GarbageAtom> Take(Instant now, IReadOnlySet<Bytes32> open, int max, bool atOnce = false)
    {
        var due = new List<GarbageAtom>();
        foreach (var (file, suspicion) in _suspects.ToList().OrderBy(static suspect => suspect.Key))
        {
            if (due.Count >= max)
                break;
            var trace = _files[file];
            if (!HasGarbage(trace))
                _suspects.Remove(file);
            else if (trace.State != FileState.Removed && (open.Contains(file) || !suspicion.IsClosed))
                _suspects[file] = new GarbageCandidate(now, IsClosed: !open.Contains(file));
            else if (now - suspicion.Since >= WaitOf(trace, suspicion)
                || (atOnce && trace.State == FileState.Removed))
                due.AddRange(GarbageOf(file, trace));
        }
        return due;
    }

    public BlockTotals Totals()
    {
        var totals = new BlockTotals(_settled.Blocks, _settled.Bytes, 0, 0);
        foreach (var trace in _files.Values)
        {
            var only = trace.State == FileState.Alive ? trace.OnlyBlock : 0;
            var blocks = trace.Blocks.Count + (only > 0 ? 1 : 0);
            var bytes = trace.Blocks.Values.Sum(block => (long)block.Size) + only;
            totals = trace is { State: FileState.Alive, IsReferenced: true }
                ? totals with { LiveBlocks = totals.LiveBlocks + blocks, LiveBytes = totals.LiveBytes + bytes }
                : totals with { OtherBlocks = totals.OtherBlocks + blocks, OtherBytes = totals.OtherBytes + bytes };
        }
        return totals;
    }

    /// <summary>The size of all files, except removed ones that are kept only for reads in progress.</summary>
    public long BytesHeld() => _settled.Bytes + _files.Values.Where(static trace => trace.State != FileState.Removed)
        .Sum(static trace => trace.Blocks.Values.Sum(static block => (long)block.Size)
            + (trace.State == FileState.Alive ? trace.OnlyBlock : 0));

    void OnName(Bytes32? before, Bytes32? file, Instant now)
    {
        if (before == file)
            return;
        if (before is { } old)
            Begin(old, now).Names--;
        if (file is { } named)
            Begin(named, now).Names++;
    }

    static Bytes32? FileOf(AtomFact? name)
        => name is { Alive: true, Register.Tag: ValueTag.AtomRef } ? name.Register.AsAtom().Id.Data : null;

    static bool IsVersion(AtomFact file) => file.Alive && VersionMark.Of(file.Settings) is { IsNull: false };

    void Drop(Bytes32 file, Bytes32 address)
    {
        if (!_files.TryGetValue(file, out var trace))
            return;
        trace.Remove(address);
        _changed.Add(file);
    }

    void OnFile(Bytes32 address, AtomFact fact, uint onlyBlock, uint blockCount, Instant now)
    {
        var trace = Suspect(address, now);
        var state = fact.Alive ? FileState.Alive : FileState.Removed;
        if (trace.State != state)
            Begin(address, now);
        (trace.State, trace.Author, trace.IsVersion) = (state, fact.Author, IsVersion(fact));
        (trace.OnlyBlock, trace.BlockCount) = (onlyBlock, blockCount);
    }

    // Restarts the file's grace period.
    TrackedFile Begin(Bytes32 file, Instant now)
    {
        var trace = Suspect(file, now);
        _suspects[file] = new GarbageCandidate(now, IsClosed: false);
        return trace;
    }

    TrackedFile Suspect(Bytes32 file, Instant now)
    {
        if (!_files.TryGetValue(file, out var trace))
        {
            trace = Settled(file);
            Sum(trace, -1);
            _files.Add(file, trace);
        }
        _changed.Add(file);
        _suspects.TryAdd(file, new GarbageCandidate(now, IsClosed: false));
        return trace;
    }

    // Derives the state of an untracked file from its atom.
    TrackedFile Settled(Bytes32 file)
        => known(AtomKey.Vertex(Vocabulary.App, file)) is not { Content: { TypeIri: Vocabulary.File } content } fact
            ? new TrackedFile()
            : !fact.Alive ? new TrackedFile { State = FileState.Removed, Author = fact.Author }
            : FileBody.BlobOf(content.Body.Span) is { } blob ? new TrackedFile
            {
                State = FileState.Alive,
                Author = fact.Author,
                OnlyBlock = blob.Size - BlockCipher.TagBytes,
                Names = IsVersion(fact) ? 0 : 1,
                IsVersion = IsVersion(fact),
            }
            : new TrackedFile();

    void Sum(TrackedFile settled, int sign)
    {
        if (settled.State == FileState.Alive)
            _settled = (_settled.Blocks + sign, _settled.Bytes + sign * settled.OnlyBlock);
    }

    TimeSpan WaitOf(TrackedFile trace, GarbageCandidate suspicion)
        => trace.State == FileState.Removed ? grace + Turn * TurnsAfter(trace.Author)
            : !suspicion.IsClosed ? LookAgain
            : grace > LateOps ? grace : LateOps;

    int TurnsAfter(Bytes32 author)
    {
        var (own, first) = (Array.BinarySearch(_members, self), Array.BinarySearch(_members, author));
        return own < 0 || first < 0 ? 0 : (own - first + _members.Length) % _members.Length;
    }

    bool HasGarbage(TrackedFile trace) => GarbageOf(default, trace).Any();

    IEnumerable<GarbageAtom> GarbageOf(Bytes32 file, TrackedFile trace) => trace switch
    {
        { State: FileState.Removed } => Parts(trace, static _ => true),
        { State: FileState.Unknown } => Parts(trace, author => author == self),
        // Its parts are collected once the File is removed.
        { IsReferenced: false } => trace.Author == self
            ? [new GarbageAtom(AtomKey.Vertex(Vocabulary.App, file), trace.OnlyBlock)]
            : [],
        _ => trace.Author == self ? Dropped(trace) : [],
    };

    static IEnumerable<GarbageAtom> Parts(TrackedFile trace, Func<Bytes32, bool> isMine)
        => trace.Blocks.Where(block => isMine(block.Value.Author)).Select(OfBlock)
            .Concat(trace.Edges.Where(edge => isMine(edge.Value.Author))
                .Select(edge => new GarbageAtom(edge.Value.Content.Key, 0)));

    // Blocks of parts that were stored again or not listed in the end.
    static IEnumerable<GarbageAtom> Dropped(TrackedFile trace)
    {
        if (trace.Blocks.Count <= trace.BlockCount)
            return [];
        var used = new HashSet<Bytes32>(trace.Edges.Values.SelectMany(edge => edge.Content.Members)
            .Where(member => member.Role == Vocabulary.RoleBlock).Select(member => member.Target.Id.Data));
        return used.Count(trace.Blocks.ContainsKey) < trace.BlockCount
            ? []
            : trace.Blocks.Where(block => !used.Contains(block.Key)).Select(OfBlock);
    }

    static GarbageAtom OfBlock(KeyValuePair<Bytes32, TrackedBlock> block)
        => new(AtomKey.Vertex(Vocabulary.App, block.Key), block.Value.Size);

    /// <param name="Since">When it may have become garbage, or when its upload was last looked for.</param>
    /// <param name="IsClosed">Whether no such upload was open then.</param>
    readonly record struct GarbageCandidate(Instant Since, bool IsClosed);

    readonly record struct TrackedBlock(Bytes32 Author, uint Size);

    /// <summary>The tracked state of a file. The maps are lazy, since most files have no block or edge atoms.</summary>
    sealed class TrackedFile
    {
        SortedDictionary<Bytes32, TrackedBlock>? _blocks;
        SortedDictionary<Bytes32, (Bytes32 Author, AtomContent Content)>? _edges;

        public FileState State { get; set; }

        public Bytes32 Author { get; set; }

        /// <summary>Blocks that are vertices.</summary>
        public uint BlockCount { get; set; }

        /// <summary>Bytes of a block without a vertex; 0 without one.</summary>
        public uint OnlyBlock { get; set; }

        /// <summary>How many name vertices point to it.</summary>
        public int Names { get; set; }

        /// <summary>It is a version with an id, which needs no name.</summary>
        public bool IsVersion { get; set; }

        public bool IsReferenced => IsVersion || Names > 0;

        public IReadOnlyDictionary<Bytes32, TrackedBlock> Blocks
            => (IReadOnlyDictionary<Bytes32, TrackedBlock>?)_blocks ?? ReadOnlyDictionary<Bytes32, TrackedBlock>.Empty;

        public IReadOnlyDictionary<Bytes32, (Bytes32 Author, AtomContent Content)> Edges
            => (IReadOnlyDictionary<Bytes32, (Bytes32, AtomContent)>?)_edges
                ?? ReadOnlyDictionary<Bytes32, (Bytes32, AtomContent)>.Empty;

        /// <summary>Whether it has no blocks or edges and otherwise equals the other state.</summary>
        public bool IsLike(TrackedFile other)
            => State != FileState.Unknown && State == other.State && Names == other.Names && Author == other.Author
                && IsVersion == other.IsVersion
                && (State == FileState.Removed || OnlyBlock == other.OnlyBlock) && Blocks.Count + Edges.Count == 0;

        public void Add(Bytes32 address, TrackedBlock block) => (_blocks ??= [])[address] = block;

        public void Add(Bytes32 address, Bytes32 author, AtomContent edge)
            => (_edges ??= [])[address] = (author, edge);

        public void Remove(Bytes32 address)
        {
            _blocks?.Remove(address);
            _edges?.Remove(address);
        }
    }
}
