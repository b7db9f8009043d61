namespace QuilActors.Sandbox;

/// <summary>A loaded program. Thread-safe.</summary>
interface IGuestProgram
{
    LoadedProgram Description { get; }

    /// <summary>An estimate of the memory that it occupies without its instances.</summary>
    long Bytes { get; }

    /// <summary>Needs a thread with <see cref="WasmEngine.ThreadStackBytes"/>.</summary>
    /// <param name="node">Null if host calls are not available.</param>
    GuestResult Run(CallRequest request, INodeChannel? node);
}
