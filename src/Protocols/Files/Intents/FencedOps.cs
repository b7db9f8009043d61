using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Files.Versions;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Protocols.Files.Intents;

/// <summary>Which changes of a key are fenced, and in what form.</summary>
static class FencedOps
{
    /// <summary>Whether a change without a condition must be ordered with the fenced writes of its key.</summary>
    public static bool MustFence(NameChange change, NameState state, IntentView intents)
        => intents.IsUndecided || (change is not NameChange.Tag && (intents.Open.Count > 0 || IsMarked(change, state)));

    /// <summary>Whether the op would remove an atom or replace the value of a register. Only such an op can destroy a
    /// version that was locked after the op was planned.</summary>
    public static bool Overwrites(OpBody op, AtomHistory? atom) => op switch
    {
        RemoveAtom => atom is { IsAlive: true },
        SetValue set => atom?.Get(set.PropertyId) is not null,
        _ => false,
    };

    /// <summary>Whether the plan makes an object or a delete marker.</summary>
    public static bool AddsVersion(NameChange change, NamePlan plan)
        => change is NameChange.Put || plan.Ops.Any(static op => op is AddAtom { Content.TypeIri: Vocabulary.File });

    /// <summary>The part of a plan that a higher timestamp can undo. Removals cannot be undone, so they wait until the
    /// write is decided; a version is deleted by clearing its mark. A new File is marked as fenced only if it descends
    /// from a conditional write.</summary>
    public static IReadOnlyList<OpBody> WritesOf(NameChange change, NameState state, NamePlan plan)
    {
        List<OpBody> writes = [.. plan.Ops.Where(static op => op is not RemoveAtom)];
        if (plan is not { Ops: [var first, ..], File: { } file })
            return writes;
        var atom = AtomKey.Vertex(Vocabulary.App, file.Address);
        if (first is RemoveAtom && first.Key == atom)
            writes.Insert(0, Unmark(atom));
        else if (writes.Count > 0 && AddsVersion(change, plan) && (!change.Condition.IsNone || IsMarked(change, state)))
            writes.Insert(0, new SetValue(atom, 0, Vocabulary.Fenced, Value.OfText("")));
        return writes;
    }

    /// <summary>The File is not a version. The value is empty rather than absent, because the catalog skips Files
    /// without registers.</summary>
    public static SetValue Unmark(AtomKey file) => new(file, 0, Vocabulary.Version, Value.OfText(""));

    /// <summary>An op without effect in the shard of a key. Logs replicate in order, so once it is acknowledged a
    /// majority also has this node's earlier writes to the key, including those that timed out.</summary>
    public static RemoveAtom Barrier(IntentSubject key) => new(AtomKey.Hyperedge(Vocabulary.App, key.Address), 0);

    static bool IsMarked(NameChange change, NameState state) => change.Version is null or VersionIds.Null
        && state.Meant?.File.Settings.ContainsKey(Vocabulary.Fenced) == true;
}
