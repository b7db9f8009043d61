namespace QuilActors.Protocols.Stripes;

/// <summary>What a holder's operator can do with the trash.</summary>
enum TrashOrder
{
    /// <summary>Move unlisted pieces and unknown deals there.</summary>
    Prune,
    Restore,
    Empty,
}
