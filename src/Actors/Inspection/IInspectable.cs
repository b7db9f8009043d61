namespace QuilActors.Actors.Inspection;

/// <summary>An actor that exposes its state for inspection.</summary>
interface IInspectable
{
    /// <summary>Returns named values, which <see cref="StateText"/> formats. Runs on the actor's thread, and must be
    /// fast and free of side effects.</summary>
    IReadOnlyDictionary<string, object?> Inspect();
}
