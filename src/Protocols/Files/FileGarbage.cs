using System.Runtime.InteropServices;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Uploads;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files;

/// <summary>An atom that nothing needs.</summary>
/// <param name="Atom">The atom's key.</param>
/// <param name="Bytes">The plaintext size, for a block or a single-block File; otherwise 0.</param>
readonly record struct GarbageAtom(AtomKey Atom, uint Bytes);

/// <summary>How much the blocks of files take, in bytes of plaintext.</summary>
/// <param name="LiveBlocks">Blocks of referenced files.</param>
/// <param name="LiveBytes">Their bytes.</param>
/// <param name="OtherBlocks">Blocks of uploads under way, and garbage.</param>
/// <param name="OtherBytes">Their bytes.</param>
readonly record struct BlockTotals(long LiveBlocks, long LiveBytes, long OtherBlocks, long OtherBytes);

/// <summary>Decides which file atoms are garbage and when this node removes them. Facts may come in any order and more
/// than once.
///
/// Each upload creates its own File, and only that upload ever references it, from a name or as a version. So:
/// - the parts of a removed File are garbage for every node. Its author removes them after the grace period; the other
///   nodes follow at staggered times, in case the author is offline;
/// - parts without a File, an unreferenced File, and blocks that their File does not list are garbage only if this
///   node wrote them and their upload is no longer open. No other node can know that;
/// - a shared upload is open while its vertex is alive. Afterwards, its records tell every node that it has ended.
/// </summary>
sealed class FileGarbage
{
    /// <summary>The minimum delay between the end of an upload and its cleanup. Its last ops may still be in flight,
    /// for half a minute each.</summary>
    public static readonly TimeSpan LateOps = TimeSpan.FromMinutes(3);

    /// <summary>The stagger between successive nodes.</summary>
    public static readonly TimeSpan Turn = TimeSpan.FromMinutes(1);

    /// <summary>How often to check whether an upload is still open.</summary>
    static readonly TimeSpan LookAgain = TimeSpan.FromMinutes(1);

    readonly Bytes32 _self;
    readonly TimeSpan _grace;
    readonly Func<AtomKey, AtomFact?> _known;
    readonly TrackedFiles _files;
    readonly OrderedIndex _suspects;

    /// <summary>Counts the users of the stored index. Monotonic times of earlier ones mean nothing here.</summary>
    readonly long _run;
    Instant? _firstLook;

    /// <param name="self">This node.</param>
    /// <param name="members">All nodes that hold the shards.</param>
    /// <param name="grace">How long readers may go on reading what was removed.</param>
    /// <param name="known">An atom as it was before the newest facts.</param>
    public FileGarbage(Bytes32 self, IReadOnlyList<Bytes32> members, TimeSpan grace, Func<AtomKey, AtomFact?> known)
        : this(self, members, grace, known, new IndexDatabase())
    {
    }

    internal FileGarbage(Bytes32 self, IReadOnlyList<Bytes32> members, TimeSpan grace, Func<AtomKey, AtomFact?> known,
        IndexDatabase database)
    {
        (_self, _grace, _known) = (self, grace, known);
        CurrentMembers = () => members;
        (_files, _suspects) = (new TrackedFiles(database), database.Table("suspects"));
        _run = ++database.Counter("runs").Value;
    }

    /// <summary>For a network whose members change.</summary>
    internal Func<IReadOnlyList<Bytes32>> CurrentMembers { get; init; }

    /// <summary>Files that may have garbage.</summary>
    public int SuspectCount => (int)_suspects.Count;

    /// <summary>Takes what a shard says about an atom.</summary>
    public void Apply(AtomFact fact, Instant now)
    {
        var address = fact.Content.Id.Data;
        switch (fact.Content.TypeIri)
        {
            case Vocabulary.ObjectName:
                OnName(_known(fact.Content.Key)?.Target, fact.Target, now);
                break;
            case Vocabulary.File when FileBody.BlobOf(fact.Content.Body.Span) is { } blob:
                OnFile(address, fact, blob.Size - BlockCipher.TagBytes, 0, now);
                break;
            case Vocabulary.File when FileBody.TryRead(fact.Content.Body.Span, out var body):
                OnFile(address, fact, 0, body.BlockCount, now);
                break;
            case Vocabulary.Block when BlockBody.TryRead(fact.Content.Body.Span, out var block):
                OnPart(block.FileParent.Data, fact, block.Size, now);
                break;
            case Vocabulary.FileBlocks:
                OnPart(fact.Content.Members[0].Target.Id.Data, fact, 0, now);
                break;
            case UploadAtoms.PartType or UploadAtoms.PlanType:
                OnPart(UploadAtoms.FileOf(fact.Content), fact, 0, now);
                break;
            case UploadAtoms.UploadType when UploadBody.Read(fact.Content.Body.Span) is { File: var file }:
                Save(file, Load(file) with { IsUploading = fact.Alive, Turns = TurnsAfter(fact.Author) }, now);
                break;
            default:
                break;
        }
    }

    /// <summary>Call when the known atoms include all facts so far. Stops tracking removed files with no parts left.
    /// </summary>
    public void Settle() => _files.RemoveGone();

    /// <summary>Whether any garbage has waited long enough, without checking for open uploads.</summary>
    public bool IsDue(Instant now) => Suspects(now).Any(one => IsDue(one.File, one.Suspicion, now));

    /// <summary>The atoms to remove now. They are returned again until their shards report them gone.</summary>
    /// <param name="now">The time.</param>
    /// <param name="open">Files of the uploads that are open at this node.</param>
    /// <param name="max">A soft limit on atoms; the last file is always completed.</param>
    /// <param name="atOnce">Skips the grace period for the parts of removed Files.</param>
    public IReadOnlyList<GarbageAtom> Take(Instant now, IReadOnlySet<Bytes32> open, int max, bool atOnce = false)
    {
        var due = new List<GarbageAtom>();
        foreach (var (address, file, suspicion) in Suspects(now).TakeWhile(_ => due.Count < max))
        {
            if (file.State != TrackedState.Removed && (open.Contains(address) || !suspicion.IsClosed))
                _suspects.PutRow(address.ToArray(), new GarbageCandidate(_run, now, IsClosed: !open.Contains(address)));
            else if (IsDue(file, suspicion, now) || (atOnce && file.State == TrackedState.Removed))
                due.AddRange(IsContradicted(address, file) ? [] : GarbageOf(address, file));
        }
        return due;
    }

    public BlockTotals Totals() => _files.Totals;

    /// <summary>The size of all files, except removed ones that are kept only for reads in progress.</summary>
    public long BytesHeld() => _files.BytesHeld;

    // The known atoms are ahead of the facts if the collector restarts with changes in its mailbox. A name that seems
    // unchanged may then not be counted yet.
    void OnName(Bytes32? before, Bytes32? after, Instant now)
    {
        if (before != after && before is { } old && _files.Find(old) is { Names: > 0 } unnamed)
            Save(old, unnamed with { Names = unnamed.Names - 1 }, now);
        if (after is { } address && Load(address) is var named && (before != after || named.Names == 0))
            Save(address, named with { Names = named.Names + 1 }, now);
    }

    void OnFile(Bytes32 address, AtomFact fact, uint onlyBlock, uint blockCount, Instant now)
        => Save(address, (_files.Find(address) ?? default) with
        {
            State = fact.Alive ? TrackedState.Alive : TrackedState.Removed,
            IsOwn = fact.Author == _self,
            Turns = TurnsAfter(fact.Author),
            IsVersion = fact.Alive && VersionMark.Of(fact.Settings) is { IsNull: false },
            OnlyBlock = onlyBlock,
            BlockCount = blockCount,
        }, now);

    void OnPart(Bytes32 file, AtomFact fact, uint size, Instant now)
    {
        TrackedPart? part = fact.Alive ? new TrackedPart(size, fact.Author == _self) : null;
        var before = _files.SetPart(file, fact.Content.Key, part);
        if (before != part)
            Save(file, Load(file).With(fact.Content.Kind, before, -1).With(fact.Content.Kind, part, 1), now);
    }

    // A removed file is no longer tracked, but a part of it may arrive late.
    TrackedFile Load(Bytes32 address) => _files.Find(address)
        ?? (_known(AtomKey.Vertex(Vocabulary.App, address)) is { Alive: false, Content.TypeIri: Vocabulary.File } fact
            ? new TrackedFile { State = TrackedState.Removed, Turns = TurnsAfter(fact.Author) }
            : default);

    // A change of the file's state or names restarts its grace period.
    void Save(Bytes32 address, TrackedFile file, Instant now)
    {
        var (before, key) = (_files.Set(address, file), address.ToArray());
        if (file.MayHaveGarbage
            && ((before.State, before.Names) != (file.State, file.Names) || _suspects.Find(key) is null))
            _suspects.PutRow(key, new GarbageCandidate(_run, now, IsClosed: false));
        else if (before.MayHaveGarbage && !file.MayHaveGarbage)
            _suspects.Remove(key);
    }

    // The files with garbage, by address.
    IEnumerable<(Bytes32 Address, TrackedFile File, GarbageCandidate Suspicion)> Suspects(Instant now)
    {
        var restarted = new GarbageCandidate(_run, _firstLook ??= now, IsClosed: false);
        foreach (var (key, suspicion) in _suspects.ScanRows<GarbageCandidate>([]))
        {
            var address = new Bytes32(key);
            if (_files.Find(address) is { } file && GarbageOf(address, file).Any())
                yield return (address, file, suspicion.Run == _run ? suspicion : restarted);
        }
    }

    // The index only finds candidates. The atoms decide, so that an outdated row cannot remove an object.
    bool IsContradicted(Bytes32 address, TrackedFile file)
    {
        if (_known(AtomKey.Vertex(Vocabulary.App, address)) is not { Alive: true } fact)
            return false;
        if (file.State != TrackedState.Alive || !FileBody.TryRead(fact.Content.Body.Span, out var body))
            return true;
        var name = _known(AtomKey.Vertex(Vocabulary.App, Vocabulary.ObjectAddress(body.Bucket, body.Name)));
        return !file.IsReferenced && (name?.Target == address || VersionMark.Of(fact.Settings) is { IsNull: false });
    }

    bool IsDue(TrackedFile file, GarbageCandidate suspicion, Instant now) => now - suspicion.Since
        >= (file.State == TrackedState.Removed ? _grace + Turn * file.Turns
            : !suspicion.IsClosed ? LookAgain
            : (_grace > LateOps ? _grace : LateOps) + Turn * (file.Records > 0 ? file.Turns : 0));

    int TurnsAfter(Bytes32 author)
    {
        var members = CurrentMembers();
        // An author that has left passes its turn to the next member.
        var (own, first) = (members.Count(member => member < _self), members.Count(member => member < author));
        return members.Contains(_self) ? (own - first + members.Count) % members.Count : 0;
    }

    IEnumerable<GarbageAtom> GarbageOf(Bytes32 address, TrackedFile file) => file switch
    {
        { MayHaveGarbage: false } => [],
        { State: TrackedState.Removed } => PartsOf(address, onlyOwn: false),
        { State: TrackedState.Unknown } => PartsOf(address, onlyOwn: file.Records == 0),
        // Its parts are collected once the File is removed.
        { IsReferenced: false } => [new GarbageAtom(AtomKey.Vertex(Vocabulary.App, address), file.OnlyBlock)],
        _ => Unlisted(address, file),
    };

    IEnumerable<GarbageAtom> PartsOf(Bytes32 file, bool onlyOwn) => _files.PartsOf(file)
        .Where(one => !onlyOwn || one.Part.IsOwn).Select(static one => new GarbageAtom(one.Atom, one.Part.Size));

    // Records, and the blocks of replaced or unlisted parts. None while a listed block or edge is unknown.
    List<GarbageAtom> Unlisted(Bytes32 address, TrackedFile file)
    {
        var (parts, listed) = (PartsOf(address, onlyOwn: false), new HashSet<Bytes32>());
        foreach (var edge in parts.Where(static part => part.Atom.Kind == AtomKind.Hyperedge))
        {
            if (_known(edge.Atom) is not { Content.Members: var members })
                return [];
            listed.UnionWith(members.Where(static member => member.Role == Vocabulary.RoleBlock)
                .Select(static member => member.Target.Id.Data));
        }
        var unlisted = parts.Where(part => part.Atom.Kind == AtomKind.Vertex && !listed.Contains(part.Atom.Id.Data))
            .ToList();
        var present = file.Blocks - unlisted.Count(static part => part.Bytes > 0);
        return Math.Min(present, listed.Count) < file.BlockCount ? [] : unlisted;
    }

    /// <param name="Since">When it may have become garbage, or when its upload was last looked for.</param>
    /// <param name="IsClosed">Whether no such upload was open then.</param>
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    readonly record struct GarbageCandidate(long Run, Instant Since, bool IsClosed);
}
