using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Supplies the bytes of a module. It is called only if they are needed.</summary>
/// <exception cref="Refusal">They cannot be read.</exception>
delegate Task<byte[]> ReadModule();

/// <summary>Runs tasks on this machine: in the runner process, or as C# handlers in a simulation. Its methods throw a
/// <see cref="Refusal"/>, with <see cref="IGuestRunner.InvalidCode"/> if the module is at fault. Thread-safe.</summary>
interface ITaskRunner
{
    /// <summary>Identifies the engine, its settings, and the behavior and fuel of all imports.</summary>
    Bytes32 Engine { get; }

    /// <summary>Checks and compiles a module, unless that has been done.</summary>
    /// <param name="module">Its SHA-256.</param>
    Task CompileAsync(Bytes32 module, ReadModule read, CancellationToken cancel);

    /// <summary>Compiles the module if necessary, and runs the task. A failure of the command is a result.</summary>
    /// <param name="timeout">Does not include the compilation.</param>
    /// <param name="cancel">Stops the command.</param>
    Task<WasiResult> RunAsync(WasiTask task, ReadModule read, TimeSpan timeout, CancellationToken cancel);
}
