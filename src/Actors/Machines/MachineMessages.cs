using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Machines;

/// <summary>Marks a message between machines. Each type must be declared in <see cref="MachineSerializer"/>.</summary>
interface IMachineMessage;

/// <summary>A machine's status, sent to the others every second and when it changes.</summary>
sealed record MachineReport(Machine Machine) : IMachineMessage, ICanonical<MachineReport>
{
    public void Write(CanonicalWriter writer) => Machine.Write(writer);

    public static MachineReport Read(ref CanonicalReader reader) => new(Machine.Read(ref reader));
}

/// <summary>Asks a machine to shut down gracefully, after handing the node over.</summary>
sealed record LeaveMachines : IMachineMessage, ICanonical<LeaveMachines>
{
    public void Write(CanonicalWriter writer)
    {
    }

    public static LeaveMachines Read(ref CanonicalReader reader) => new();
}
