using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Versions;

/// <summary>A requested change to an object key.</summary>
abstract record NameChange(string Bucket, string Key)
{
    /// <summary>The id of the target version; null for the current object.</summary>
    public string? Version { get; init; }

    /// <summary>The precondition on the target.</summary>
    public ObjectCondition Condition { get; init; } = ObjectCondition.None;

    /// <summary>The caller bypasses governance-mode retention.</summary>
    public bool Bypasses { get; init; }

    public Cause Cause { get; init; } = Cause.Node;

    /// <summary>A File becomes the current object.</summary>
    /// <param name="File">Its address.</param>
    /// <param name="Body">The File's body.</param>
    /// <param name="Seen">The version that met the condition when the change began. Any other is refused, even with the
    /// same content, so only one of the writers that saw a version can replace it.</param>
    public sealed record Put(Bytes32 File, FileBody Body, Bytes32? Seen) : NameChange(Body.Bucket, Body.Name)
    {
        /// <summary>Adds the File in the same batch, if it is in the same shard as the name.</summary>
        public AddAtom? Addition { get; init; }
    }

    public sealed record Delete(string Bucket, string Key) : NameChange(Bucket, Key);

    /// <summary>Deletes a version if the bucket's lifecycle says so at that time.</summary>
    public sealed record Expire(string Bucket, string Key, Instant At) : NameChange(Bucket, Key);

    /// <param name="Tags">A <see cref="TagList"/>.</param>
    public sealed record Tag(string Bucket, string Key, string Tags) : NameChange(Bucket, Key);

    public sealed record Retain(string Bucket, string Key, Retention? Retention) : NameChange(Bucket, Key);

    public sealed record Hold(string Bucket, string Key, bool IsOn) : NameChange(Bucket, Key);
}

/// <summary>The state of an object key from which a change is planned.</summary>
/// <param name="Rules">The bucket's configuration.</param>
/// <param name="Meant">The version that the change names, or the newest one.</param>
/// <param name="IsMissing">The version exists, but its File has not reached this node yet.</param>
/// <param name="Named">The File that the name vertex points to.</param>
sealed record NameState(BucketRules Rules, VersionRow? Meant, bool IsMissing, Bytes32? Named)
{
    /// <summary>The order of the newest version; 0 for none.</summary>
    public long Order { get; init; }

    /// <summary>The hyperedges of <see cref="Named"/>.</summary>
    public IReadOnlyList<AtomKey> NamedEdges { get; init; } = [];

    /// <summary>The hyperedges of <see cref="Meant"/>.</summary>
    public IReadOnlyList<AtomKey> MeantEdges { get; init; } = [];

    /// <summary>The File of a retried put, if this node has it.</summary>
    public FileRow? Own { get; init; }

    /// <summary><see cref="Meant"/>, unless that is a delete marker.</summary>
    public FileRow? Object => Meant is { File: { IsMarker: false } file } ? file : null;
}

/// <summary>Why a change is not made.</summary>
enum NameRefusal
{
    None,

    /// <summary>The change must be planned again while holding the key's lock.</summary>
    MustHold,

    /// <summary>The state that the change depends on is being modified.</summary>
    Race,
    NoObject,
    ConditionFailed,
    Replaced,

    /// <summary>The bucket has no object lock.</summary>
    NoLock,
    Locked,
}

/// <summary>The result of planning a change.</summary>
/// <param name="Ops">The ops that make the change; empty if there is nothing to do.</param>
/// <param name="File">The version that is made, changed or removed.</param>
sealed record NamePlan(IReadOnlyList<OpBody> Ops, FileRow? File)
{
    public NameRefusal Refusal { get; init; }

    /// <summary>Atoms in other shards, to be removed after the ops.</summary>
    public IReadOnlyList<AtomKey> Leftovers { get; init; } = [];
}
