using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>The CRDT state of one atom: its ops, except those that are permanently superseded. Immutable, and
/// independent of the order and repetition of ops.</summary>
sealed class AtomHistory
{
    readonly Op[] _ops;

    /// <param name="ops">Sorted in canonical order.</param>
    internal AtomHistory(Op[] ops)
    {
        _ops = ops;
        foreach (var op in ops)
        {
            if (op.Body is AddAtom && (Record is null || op.Incarnation > Record.Incarnation
                || (op.Incarnation == Record.Incarnation && op.Hash < Record.Hash)))
                Record = op;
        }
        IsAlive = Record is not null;
        foreach (var op in ops)
            IsAlive &= op.Body is not RemoveAtom || op.Incarnation != Record?.Incarnation;
    }

    public IReadOnlyList<Op> Ops => _ops;

    public AtomKey Key => _ops[0].Key;

    /// <summary>The record of the newest incarnation with the smallest hash; null when none was ever added.</summary>
    public Op? Record { get; }

    /// <summary>The content of the current record.</summary>
    public AtomContent? Content => (Record?.Body as AddAtom)?.Content;

    /// <summary>The newest incarnation was added and not removed.</summary>
    public bool IsAlive { get; }

    /// <summary>Whether the atom has a single record, which is an RDF statement.</summary>
    public bool IsStatement => (Traits & AtomTraits.IsStatement) != 0;

    /// <summary>Whether it has the <see cref="StripedMark"/>.</summary>
    internal bool IsStriped => Get(StripedMark.Property) is not null;

    internal AtomTraits Traits
        => (Array.Exists(_ops, static op => op.Body is RemoveAtom or SetValue { Value: null })
                ? AtomTraits.MayBeGone : AtomTraits.None)
            | (IsStriped ? AtomTraits.IsStriped : AtomTraits.None)
            | (!IsAlive || _ops.Count(static op => op.Body is AddAtom) > 1 ? AtomTraits.None
                : Content is { Kind: AtomKind.Vertex, TypeIri: Rdf.Statements.Type }
                    ? AtomTraits.IsOneRecord | AtomTraits.IsStatement
                    : AtomTraits.IsOneRecord);

    /// <summary>The value of a single-valued register of the newest incarnation.</summary>
    public Value? Get(Bytes32 property)
    {
        var incarnation = Record?.Incarnation ?? 0;
        foreach (var op in _ops)
        {
            if (op.Body is SetValue set && set.Inc == incarnation && set.PropertyId == property)
                return set.Value;
        }
        return null;
    }

    /// <summary>The present values of a set-valued register, by dot.</summary>
    public IReadOnlyList<Value> GetAll(Bytes32 property)
    {
        var incarnation = Record?.Incarnation ?? 0;
        return [.. _ops.Where(op => op.Body is AddValue add && add.Inc == incarnation && add.PropertyId == property)
            .OrderBy(static op => op.Hash).Select(static op => ((AddValue)op.Body).Value)];
    }

    internal static AtomHistory Of(Op op) => new([op]);

    internal AtomHistory With(Op op)
    {
        var (ops, count) = (new Op[_ops.Length + 1], 0);
        foreach (var known in _ops)
        {
            if (IsSame(known, op) || Replaces(known, op))
                return this;
            if (!Replaces(op, known))
                ops[count++] = known;
        }
        ops[count] = op;
        Array.Resize(ref ops, count + 1);
        Array.Sort(ops, Compare);
        return new AtomHistory(ops);
    }

    /// <summary>Whether the atom was removed or never added, or its defining register was cleared.</summary>
    internal bool IsGone(ISchemaRules rules) => !IsAlive || HasNoValue(rules);

    /// <summary>Whether the atom can be purged: it is gone, and a writer that restores it adds it again.</summary>
    internal bool IsForgettable(ISchemaRules rules)
        => HasNoValue(rules) || (!IsAlive && (Content is not { } content || rules.IsUsedOnce(content.TypeIri)));

    /// <summary>H("QA/hg/atom/v1" || key || inc || contents || values): the atom as readers see it. History is
    /// excluded, so replicas that have purged it compute the same hash.</summary>
    /// <returns>Null when it is gone.</returns>
    internal Bytes32? ViewHash(ISchemaRules rules)
    {
        if (IsGone(rules))
            return null;
        var incarnation = Record!.Incarnation;
        var (contents, values) = (new List<Bytes32>(1), new List<Bytes32>(1));
        foreach (var op in _ops)
        {
            if (op.Incarnation != incarnation)
                continue;
            if (op.Body is AddAtom add) contents.Add(add.Content.Hash());
            else if (op.Body is SetValue { Value: not null } or AddValue) values.Add(op.Hash);
        }
        contents.Sort();
        values.Sort();
        return Hashes.Atom.Of(output =>
        {
            var writer = new CanonicalWriter(output);
            Key.Write(ref writer);
            writer.U32(incarnation);
            writer.Count(contents.Count);
            foreach (var hash in contents)
                writer.B32(hash);
            writer.Count(values.Count);
            foreach (var hash in values)
                writer.B32(hash);
        });
    }

    bool HasNoValue(ISchemaRules rules)
        => Content is { } content && rules.RegisterOf(content.TypeIri) is { } property
            && Array.Exists(_ops, op => op.Body is SetValue { Value: null } set && set.Inc == content.Incarnation
                && set.PropertyId == property);

    static bool IsSame(Op one, Op other)
        => one.Hlc == other.Hlc && one.Author == other.Author && one.Hash == other.Hash;

    // Records first. Hashes are compared where nothing else differs.
    static int Compare(Op one, Op other)
    {
        var order = one.Body.Code.CompareTo(other.Body.Code);
        if (order == 0) order = one.Incarnation.CompareTo(other.Incarnation);
        if (order == 0) order = one.Hlc.CompareTo(other.Hlc);
        return order == 0 ? one.Stamp.CompareTo(other.Stamp) : order;
    }

    static bool Replaces(Op one, Op other) => (one.Body, other.Body) switch
    {
        (AddAtom add, AddAtom same) => add.Incarnation == same.Incarnation && one.Hash < other.Hash
            && add.Content.Hash() == same.Content.Hash(),
        (RemoveAtom remove, RemoveAtom same) => remove.Inc == same.Inc && one.Hash < other.Hash,
        (SetValue set, SetValue old) => set.Inc == old.Inc && set.PropertyId == old.PropertyId
            && one.Stamp > other.Stamp,
        (RemoveValue remove, AddValue old) => remove.Inc == old.Inc && remove.PropertyId == old.PropertyId
            && remove.Dots.Contains(other.Hash),
        _ => false,
    };
}
