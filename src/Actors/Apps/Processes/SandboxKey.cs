namespace QuilActors.Actors.Apps;

/// <summary>Identifies an address in the network of a stack.</summary>
/// <param name="Name">That of a service, or of another sandbox that has joined the network.</param>
/// <param name="Copy">Tells a service from a predecessor that runs on beside it.</param>
sealed record SandboxKey(string Name, int Copy = 1)
{
    public string ActorName => Copy == 1 ? Name : $"{Name}~{Copy}";
}
