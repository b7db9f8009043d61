namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a machine offers to process apps.</summary>
/// <param name="Problem">Why it runs none, with the remedy; null if it can.</param>
/// <param name="Platform">Such as <c>linux-x64</c> or <c>linux-arm64</c>.</param>
/// <param name="Runtimes">The first of each name on the node's <c>PATH</c>. Every sandbox sees them all.</param>
/// <param name="IsIsolated">False if the operator has switched the sandbox off. Images do not run then.</param>
sealed record ProcessSupport(
    string? Problem, string Platform, IReadOnlyList<InstalledRuntime> Runtimes, bool IsIsolated = true)
{
    /// <summary>Why an image cannot have several users here, with the remedy; null if it can.</summary>
    public string? ContainerProblem { get; init; }

    public InstalledRuntime? Find(string name) => Runtimes.FirstOrDefault(runtime => runtime.Name == name);
}

/// <param name="Name">The name of its program.</param>
/// <param name="Version">Such as <c>22.11.0</c>. For .NET it is the newest one installed.</param>
/// <param name="Packages">Each is <c>name==version</c>: Python's system packages, named as in PEP 503, or .NET's
/// shared frameworks.</param>
sealed record InstalledRuntime(string Name, string Version, IReadOnlyList<string> Packages)
{
    public const string Node = "node", Python = "python3", Dotnet = "dotnet";
}
