using QuilActors.Protocols.Hypergraph.Rdf;
using static QuilActors.Protocols.Hypergraph.Schemas.SchemaVocabulary;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>Compiles RDF statements into a schema. It continues after an error to report all at once, and suppresses
/// follow-on errors.</summary>
sealed class SchemaCompiler
{
    const int RolesMax = 64;

    readonly List<SchemaFault> _faults = [];
    readonly HashSet<Term> _classes;
    readonly string _owner;
    readonly string _type;

    SchemaCompiler(IEnumerable<Quad> quads, bool isInverted)
    {
        (_owner, _type) = isInverted ? (SchemaVocabulary.Range, Domain) : (Domain, SchemaVocabulary.Range);
        _classes = [.. quads.Where(static quad => quad is { Predicate.Text: SchemaVocabulary.Type, Object.Text: Class })
            .Select(static quad => quad.Subject)];
    }

    /// <param name="isInverted"><c>rdfs:range</c> names the owner and <c>rdfs:domain</c> the type.</param>
    /// <param name="faults">In the order of the text.</param>
    /// <returns>Null if there are any.</returns>
    public static Schema? Compile(
        IReadOnlyList<PlacedQuad> statements, bool isInverted, out IReadOnlyList<SchemaFault> faults)
    {
        var compiler = new SchemaCompiler(statements.Select(static one => one.Quad), isInverted);
        var schema = compiler.Run(statements.DistinctBy(static one => one.Quad));
        faults = [.. compiler._faults.Distinct().OrderBy(static fault => (fault.At.Line, fault.At.Column))];
        return faults.Count == 0 ? schema : null;
    }

    Schema Run(IEnumerable<PlacedQuad> statements)
    {
        var subjects = statements.GroupBy(static one => one.Quad.Subject)
            .Select(static all => new SubjectStatements(all)).ToList();
        subjects.ForEach(CheckWords);
        var drafts = subjects.Where(said => !_classes.Contains(said.Subject) && said.Subject.Kind == TermKind.Iri)
            .Select(Property).ToList();
        if (_classes.Count == 0)
            Fault(new TextPlace(1, 1), "there is no class; declare one like ex:Book a rdfs:Class");
        var byOwner = drafts.ToLookup(static draft => draft.Owner);
        return new Schema([.. subjects.Where(said => _classes.Contains(said.Subject))
            .OrderBy(static said => said.Subject.Text, StringComparer.Ordinal)
            .Select(said => ClassOf(said, [.. byOwner[said.Subject]], hasAll: !byOwner.Contains(null)))]);
    }

    void CheckWords(SubjectStatements said)
    {
        var isClass = _classes.Contains(said.Subject);
        if (said.Subject.Kind != TermKind.Iri)
        {
            Fault(said.At, "a blank node or a list has no meaning in a schema; name it by an IRI");
            return;
        }
        var known = isClass ? OfClasses : OfProperties;
        foreach (var one in said.All.Where(one => !known.Contains(one.Quad.Predicate.Text)))
        {
            Fault(one.Predicate, $"unknown predicate {Short(one.Quad.Predicate)}; "
                + $"a {(isClass ? "class" : "property")} has {Short(known)}");
        }
        foreach (var one in said[SchemaVocabulary.Type]
            .Where(one => isClass ? one.Quad.Object.Text != Class : !IsProperty(one.Quad.Object)))
            Fault(one.Object, $"{said.Name} must be an rdfs:Class or an rdf:Property, not {Short(one.Quad.Object)}");
    }

    Draft Property(SubjectStatements said)
    {
        var (owner, named) = (One(said, _owner, "its class"), One(said, _type, "its type"));
        var ordered = One(said, Order, "its position, from 0");
        var (order, role) = (Number(ordered, 0), Flag(said, Role));
        if (owner is not null && !_classes.Contains(owner.Quad.Object))
        {
            var isSwapped = KindOf(owner.Quad.Object) is not null;
            Fault(owner.Object, $"{Short(owner.Quad.Object)} cannot own {said.Name}: " + (isSwapped
                ? $"it is a type; swap rdfs:domain and rdfs:range, or {(_owner == Domain ? "add" : "leave out")} "
                    + "--legacy-inverted"
                : "it is not declared a rdfs:Class"));
            (owner, named) = (null, isSwapped ? null : named);
        }
        var (type, isIndexed) = (TypeOf(said, named), Flag(said, SchemaVocabulary.Index) is not null);
        if (role is not null && type is { Target: null })
            Fault(role.Predicate, $"a role refers to a record, so the type of {said.Name} must be a class");
        var absent = DefaultOf(One(said, Default), type);
        return new Draft(said, owner?.Quad.Object, order, ordered?.Predicate ?? said.At, type is null ? null
            : new SchemaField(said.Subject, type, order ?? 0, absent, role is not null, isIndexed, said.Note, said.At));
    }

    FieldType? TypeOf(SubjectStatements said, PlacedQuad? named)
    {
        var sized = One(said, Size);
        var size = Number(sized, 1);
        if (named?.Quad.Object is not { } type)
            return null;
        if ((_classes.Contains(type) ? FieldKind.Reference : KindOf(type)) is not { } kind)
        {
            Fault(named.Object, $"unknown type {Short(type)}; use a class of this schema or one of "
                + Short(Types.Select(static one => one.Iri)));
            return null;
        }
        var (sizes, target) = (SizesOf(kind), kind == FieldKind.Reference ? type : null);
        if (sized is null && sizes is [var only])
            return new FieldType(kind, only, target);
        if (sized is null)
            Fault(said.At, $"{said.Name} has no qcl:size, its number of bytes");
        else if (size is { } wrong && sizes.Length > 0 && !sizes.Contains(wrong))
            Fault(sized.Predicate, $"the size of {kind} must be one of {string.Join(", ", sizes)}, not {wrong}");
        else if (size is { } bytes)
            return new FieldType(kind, bytes, target);
        return null;
    }

    /// <summary>Normalises a default value, so that the hash does not depend on its spelling.</summary>
    Term? DefaultOf(PlacedQuad? given, FieldType? type)
    {
        if (given is null || type is null || given.Quad.Object.Equals(RdfNames.Nil))
            return given?.Quad.Object;
        if (type.Read(given.Quad.Object) is { } value)
            return FieldValues.TermOf(value);
        Fault(given.Predicate, type.Target is null
            ? $"the default {Short(given.Quad.Object)} is not a valid {type}"
            : "the only default of a reference is rdf:nil");
        return null;
    }

    /// <param name="hasAll">Every property has an owner, so a gap in the order is not a follow-on error.</param>
    SchemaClass ClassOf(SubjectStatements said, List<Draft> drafts, bool hasAll)
    {
        Draft? before = null;
        var isWhole = hasAll && drafts.TrueForAll(static draft => draft.Order is not null)
            && drafts.DistinctBy(static draft => draft.Order).Count() == drafts.Count;
        foreach (var draft in drafts.Where(static draft => draft.Order is not null).OrderBy(static one => one.Order))
        {
            var next = before?.Order + 1 ?? 0;
            if (draft.Order == before?.Order)
                Fault(draft.OrderAt, $"{draft.Said.Name} repeats the order {draft.Order} of {before!.Said.Name}");
            else if (draft.Order != next && isWhole)
                Fault(draft.OrderAt, $"{draft.Said.Name} has the order {draft.Order}, but {said.Name} skips {next}");
            before = draft;
        }
        var made = new SchemaClass(said.Subject, [.. drafts.Select(static draft => draft.Field).OfType<SchemaField>()
            .OrderBy(static field => field.Order)], said.Note, said.At);
        if (made.Bytes > HypergraphLimits.BodyBytesMax)
        {
            Fault(said.At,
                $"the layout of {said.Name} has {made.Bytes} bytes; the limit is {HypergraphLimits.BodyBytesMax}");
        }
        if (made.Fields.Count(static field => field.IsRole) is > RolesMax and var roles)
            Fault(said.At, $"{said.Name} has {roles} roles; the limit is {RolesMax}");
        return made;
    }

    /// <param name="needed">Describes a required predicate for the error message; null if it is optional.</param>
    PlacedQuad? One(SubjectStatements said, string predicate, string? needed = null)
    {
        var all = said[predicate].ToList();
        if (all.Count == 0 && needed is not null)
            Fault(said.At, $"{said.Name} has no {Short(predicate)}, {needed}");
        foreach (var more in all.Skip(1))
            Fault(more.Object, $"{said.Name} may have only one {Short(predicate)}; the first is in {all[0].Object}");
        return all.FirstOrDefault();
    }

    int? Number(PlacedQuad? given, int least)
    {
        if (given is null)
            return null;
        if (FieldValues.Read(given.Quad.Object, typeof(int)) is int number && number >= least)
            return number;
        Fault(given.Predicate, $"{Short(given.Quad.Predicate)} must be a whole number from {least} to "
            + $"{HypergraphLimits.BodyBytesMax}, without quotes, not {Short(given.Quad.Object)}");
        return null;
    }

    /// <summary>The statement that sets it.</summary>
    PlacedQuad? Flag(SubjectStatements said, string predicate)
    {
        var given = One(said, predicate);
        var truth = given is null ? false : FieldValues.Read(given.Quad.Object, typeof(bool));
        if (truth is null)
            Fault(given!.Predicate, $"{Short(predicate)} must be true or false, not {Short(given.Quad.Object)}");
        return truth is true ? given : null;
    }

    void Fault(TextPlace at, string message) => _faults.Add(new SchemaFault(at, message));

    /// <summary>The valid parts of a property's declaration.</summary>
    sealed record Draft(SubjectStatements Said, Term? Owner, int? Order, TextPlace OrderAt, SchemaField? Field);

    /// <summary>The statements about one subject.</summary>
    sealed record SubjectStatements(IGrouping<Term, PlacedQuad> All)
    {
        public Term Subject => All.Key;

        public string Name => Short(Subject);

        public TextPlace At => All.First().Subject;

        public string Note => this[Comment].Concat(this[Label]).FirstOrDefault()?.Quad.Object.Text ?? "";

        public IEnumerable<PlacedQuad> this[string predicate] => All.Where(one => one.Quad.Predicate.Text == predicate);
    }
}
