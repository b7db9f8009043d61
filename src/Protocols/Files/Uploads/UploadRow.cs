using QuilActors.Protocols.Files.Intents;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Uploads;

/// <summary>A multipart upload in the shards. It has two registers, each set once by a fenced write:
/// - The plan. An upload has a single File address, so all completions must agree on its body before any writes it.
/// - The end. A completion sets it in the write that creates the object, and an abort in a write of the same key, so
///   only one of them succeeds. The vertex is removed once that write is decided.</summary>
/// <param name="Plan">The vertex of the chosen plan.</param>
sealed record UploadRow(AtomKey Atom, UploadBody Body, AtomKey? Plan, bool IsEnded)
{
    static readonly Bytes32 PlanProperty = Names.PropertyId(Vocabulary.OsxPrefix + "uploadPlan"),
        EndProperty = Names.PropertyId(Vocabulary.OsxPrefix + "uploadEnded");

    public IntentSubject PlanSubject => new(Body.Template.Bucket, Atom.Id.Data);

    public IntentSubject EndSubject => IntentSubject.Of(Body.Template.Bucket, Body.Template.Name);

    public static UploadRow? Of(AtomFact? fact)
        => fact is { Alive: true, History: { } atom } && UploadBody.Read(fact.Content.Body.Span) is { } body
            ? new UploadRow(atom.Key, body, atom.Get(PlanProperty) is { Tag: ValueTag.AtomRef } plan
                ? plan.AsAtom() : null, atom.Get(EndProperty) is not null)
            : null;

    public static OpBody[] Choose(AtomKey upload, AtomContent plan)
        => [new AddAtom(plan), new SetValue(upload, 0, PlanProperty, Value.OfAtom(plan.Key))];

    public OpBody End() => new SetValue(Atom, 0, EndProperty, Value.OfBool(true));

    public OpBody Remove() => new RemoveAtom(Atom, 0);
}
