namespace QuilActors.Protocols.Stripes;

/// <summary>The blocks that a restore may leave out.</summary>
enum BlockSkipping
{
    None,
    Damaged,

    /// <summary>Also those that cannot be read now, and may be intact.</summary>
    Unreadable,
}
