namespace QuilActors.Protocols.Vdf;

/// <summary>Which half of a proof a verdict is about.</summary>
enum VdfPart
{
    None,
    Y,
    Pi,
}
