namespace QuilActors.Protocols.Hypergraph;

/// <summary>Why an op fails stateless validation, which gives the same result on every replica. Applying an accepted op
/// never fails.</summary>
enum OpRefusal
{
    None,
    NotCanonical,
    BadAddress,
    BadSignature,
    TooLarge,
    UnknownSchema,
    SchemaViolation,
    SelfMember,
    DuplicateMember,
    WrongShard,
    UnknownOp,

    /// <summary>The author is not one of the shard's writers.</summary>
    NotAuthorised,
}
