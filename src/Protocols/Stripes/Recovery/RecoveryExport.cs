using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Produces the segments of a recovery point, without tombstones, garbage or open uploads. Shards cannot be
/// read at one instant, so it uses four views, each taken after a further quorum read. Whatever an atom of one view
/// refers to was written before that atom, and is therefore in the next view.</summary>
/// <param name="cut">Decides which names, versions and other atoms exist.</param>
/// <param name="parts">Has their Files, blocks and hyperedges.</param>
/// <param name="marks">Taken after striping; says which blocks are on holders.</param>
/// <param name="stripes">Has the stripes of those blocks.</param>
sealed class RecoveryExport(AccountAtoms cut, AccountAtoms parts, AccountAtoms? marks, AccountAtoms? stripes, Rows rows)
{
    /// <summary>Files of several blocks of which one is not on holders.</summary>
    readonly HashSet<AtomKey> _incomplete = [];

    /// <summary>Whether a File of many parts is kept, which would be costly to decode again for each block.</summary>
    readonly Dictionary<AtomKey, bool> _isLargeKept = [];
    readonly HashSet<AtomKey> _omittedNames = [];
    RecoverySegment _segment = new();
    long _segmentBytes;

    public long Objects { get; private set; }

    public long Statements { get; private set; }

    public long Rows { get; private set; }

    public long Omitted { get; private set; }

    /// <summary>The name vertices whose objects were left out.</summary>
    public IReadOnlySet<AtomKey> OmittedNames => _omittedNames;

    /// <summary>For a backup, which copies the blocks itself. It has no stripes, striped marks or market.</summary>
    public static RecoveryExport WithoutHolders(AccountAtoms cut, AccountAtoms parts, Rows rows)
        => new(cut, parts, null, null, rows);

    /// <summary>Adds the atoms. Each step gives the segments that reach about this size; enumerate it once.</summary>
    public IEnumerable<RecoverySegment> Begin(int bytesMax)
    {
        _incomplete.UnionWith(parts.All(AtomFilter.NoStatements).Select(static atom => atom.Content)
            .OfType<AtomContent>().Where(LacksBlock).Select(static edge => edge.Members[0].Target));
        return Split(cut.Overlay.Over(cut.All(), cut.Placement.App).Select(AddFromCut)
            .Concat(parts.All(AtomFilter.NoStatements).Select(AddPart)), bytesMax);
    }

    /// <summary>Starts the search for older versions of the <see cref="OmittedNames"/>.</summary>
    public CarriedObjects NewCarried(ulong lowestPin, ulong number) => new(_omittedNames, cut, lowestPin, number);

    /// <summary>Adds atoms of an earlier recovery point.</summary>
    public IEnumerable<RecoverySegment> Carry(IEnumerable<OpBody[]> atoms, int bytesMax)
        => Split(atoms.Select(AddOps), bytesMax);

    /// <summary>Adds the stripes and rows, and gives at least one segment.</summary>
    public IEnumerable<RecoverySegment> End(int bytesMax, CarriedObjects? carried = null)
    {
        Objects += carried?.Count ?? 0;
        var layout = stripes?.All(AtomFilter.NoStatements) ?? [];
        foreach (var full in Split(layout.Select(atom => AddStripe(atom, carried))
            .Concat(PortableRows.Of(rows).Select(AddRow)), bytesMax))
            yield return full;
        yield return _segment;
    }

    IEnumerable<RecoverySegment> Split(IEnumerable<long> additions, int bytesMax)
    {
        foreach (var added in additions)
        {
            if ((_segmentBytes += added) < bytesMax)
                continue;
            yield return _segment;
            (_segment, _segmentBytes) = (new RecoverySegment(), 0);
        }
    }

    static AtomKey? TargetOf(AtomHistory? name)
        => name is { IsAlive: true } && name.Get(Vocabulary.Current) is { Tag: ValueTag.AtomRef } file
            ? file.AsAtom() : null;

    // Holders and the code are in the header.
    long AddFromCut(AtomHistory atom) => atom.Content?.TypeIri switch
    {
        Vocabulary.File or Vocabulary.Block or Vocabulary.FileBlocks or Vocabulary.Holder or Vocabulary.Storage => 0,
        _ when AccountAtoms.IsBookkeeping(atom) || atom.IsGone(AccountAtoms.Rules) => 0,
        Vocabulary.StorageMarket when stripes is null => 0,
        Vocabulary.ObjectName => AddName(atom),
        _ => Add(atom),
    };

    long AddName(AtomHistory name)
    {
        if (TargetOf(name) is not { } file)
            return 0;
        if (IsKept(file))
            return Add(name);
        _omittedNames.Add(name.Key);
        return BodyIfUsed(file) is null && ObjectNameBody.TryRead(name.Content!.Body.Span, out var body)
            ? Omit(body.Bucket, body.Key) : 0;
    }

    // A File and its hyperedges count even if they were removed just after the cut.
    long AddPart(AtomHistory atom) => atom.Content switch
    {
        { TypeIri: Vocabulary.File } => AddFile(atom),
        { TypeIri: Vocabulary.FileBlocks } edge when IsKept(edge.Members[0].Target) => Add(atom),
        { TypeIri: Vocabulary.Block } block when atom.IsAlive && BlockBody.TryRead(block.Body.Span, out var body)
            && IsKept(new AtomKey(AtomKind.Vertex, body.FileParent)) && IsStored(atom) => Add(atom),
        _ => 0,
    };

    long AddFile(AtomHistory file)
    {
        if (BodyIfUsed(file.Key) is not { } body)
            return 0;
        if (!IsComplete(file.Key, body))
            return Omit(body.Bucket, body.Name);
        Objects++;
        return Add(cut.Find(file.Key) is { Record: not null } earlier ? earlier : file);
    }

    long Add(AtomHistory atom)
    {
        var record = atom.Record!;
        OpBody[] ops =
        [
            record.Body,
            .. atom.Ops.Select(static op => op.Body).Where(op => op is SetValue { Value: not null } or AddValue
                && op.Incarnation == record.Incarnation && !StripedMark.IsSetBy(op)),
        ];
        var isMarked = marks is not null && AccountAtoms.Rules.BlobOf(atom.Content!) is not null;
        Statements += atom.IsStatement ? 1 : 0;
        return AddOps(isMarked ? [.. ops, StripedMark.Set(atom.Key)] : ops);
    }

    long AddOps(OpBody[] ops)
    {
        _segment.Atoms.Add(ops);
        return ops.Sum(static op => op.Size);
    }

    long AddStripe(AtomHistory atom, CarriedObjects? carried)
    {
        if (StorageAtoms.ReadStripe(atom) is not { Order: > 0, Holders: not null } stripe)
            return 0;
        _segment.Stripes.Add(carried?.Keep(stripe) ?? stripe);
        return Bytes32.Length * ((2 * stripe.Roots.Count) + stripe.Blocks.Count);
    }

    long AddRow(Row row)
    {
        Rows++;
        _segment.Rows.Add(row);
        return row.Bytes;
    }

    long Omit(string bucket, string key)
    {
        Omitted++;
        _segment.Omitted.Add($"{bucket}/{key}");
        return 2 * (bucket.Length + key.Length);
    }

    bool IsKept(AtomKey file)
    {
        const int LargeBodyBytes = 8 << 10;
        if (_isLargeKept.TryGetValue(file, out var isKept))
            return isKept;
        isKept = BodyIfUsed(file) is { } body && IsComplete(file, body);
        if (parts.Find(file)?.Content?.Body.Length > LargeBodyBytes)
            _isLargeKept.Add(file, isKept);
        return isKept;
    }

    /// <summary>Null unless the File is a version in the cut, or a name in the cut points to it.</summary>
    FileBody? BodyIfUsed(AtomKey file)
    {
        if (parts.Find(file)?.Content is not { } content || !FileBody.TryRead(content.Body.Span, out var body))
            return null;
        var name = cut.Find(AtomKey.Vertex(Vocabulary.App, Vocabulary.ObjectAddress(body.Bucket, body.Name)));
        return TargetOf(name) == file || (cut.Find(file) is { IsAlive: true } version
            && VersionMark.Read(version.Get(Vocabulary.Version)?.ToString()) is { IsNull: false }) ? body : null;
    }

    bool IsComplete(AtomKey file, FileBody body)
        => body.OnlyBlock is null ? !_incomplete.Contains(file) : IsStored(parts.Find(file)!);

    bool LacksBlock(AtomContent edge) => edge.TypeIri == Vocabulary.FileBlocks && edge.Members.Any(member
        => member.Role == Vocabulary.RoleBlock
            && !(parts.Find(member.Target) is { IsAlive: true } block && IsStored(block)));

    bool IsStored(AtomHistory atom) => marks is null || atom.IsStriped || marks.Find(atom.Key) is { IsStriped: true };
}
