namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides whether a machine can run what another one built.</summary>
static class RuntimeMatch
{
    const string Remedy = "install it there, or deploy with --image";

    /// <summary>A member builds for the runtime that it has, or adds the project's own.</summary>
    const string RebuildRemedy
        = "install a matching one there, or build the app again on a member, by a push or `quil app deploy --remote`";

    /// <returns>What the machine lacks, with the remedy; null if it matches.</returns>
    public static string? Problem(AppProcess process, ProcessSupport machine)
    {
        if (machine.Problem is not null)
            return machine.Problem;
        if (process.Image is not null && !machine.IsIsolated)
            return "an image needs the sandbox, which quil.apps.sandbox switches off";
        // Without a volume, an image can do with one user.
        if (machine.ContainerProblem is not null
            && process is { Stack: not null } or { WantsContainer: true, HasVolumes: true })
            return machine.ContainerProblem;
        var platforms = (process.Stack?.Services ?? []).Select(service => service.Image?.Platform)
            .Prepend(process.Image?.Platform ?? process.Platform);
        if (platforms.FirstOrDefault(one => one is not null && one != machine.Platform) is { } platform)
            return $"the app is built for {platform}; build it for {machine.Platform}, or deploy such an --image";
        return process.Runtimes.Select(built => Problem(built, machine.Find(built.Name), process.Platform is not null))
            .FirstOrDefault(problem => problem is not null);
    }

    public static bool LacksPythonPackage(AppProcess process, ProcessSupport machine)
        => machine.Find(InstalledRuntime.Python) is { } found
            && process.Runtimes.Any(built => built.Name == found.Name && MissingPackage(built, found) is not null);

    static string? Problem(InstalledRuntime built, InstalledRuntime? found, bool hasNativeFiles)
    {
        if (found is null)
            return $"{$"{built.Name} {built.Version}".TrimEnd()} is not on the node's PATH; {Remedy}";
        var (wanted, present) = (ReleaseOf(built.Version), ReleaseOf(found.Version));
        var isCompatible = built.Version.Length == 0 || built.Name switch
        {
            // A virtual environment belongs to one minor version, and a native addon to one major version.
            InstalledRuntime.Python => present == wanted,
            InstalledRuntime.Node when hasNativeFiles => present.Major == wanted.Major,
            InstalledRuntime.Dotnet when built.Packages.Count > 0 => true,
            _ => present.Major >= wanted.Major,
        };
        if (!isCompatible)
            return Mismatch($"{built.Name} {built.Version}");
        return MissingPackage(built, found) is not { } missing ? null
            : built.Name == InstalledRuntime.Dotnet ? Mismatch(missing.Replace("==", " "))
            : $"the {built.Name} package {missing} is missing; {Remedy}";

        string Mismatch(string needed)
            => $"the app needs {needed}, but the node has {found.Name} {found.Version}; {RebuildRemedy}";
    }

    static string? MissingPackage(InstalledRuntime built, InstalledRuntime found)
        => built.Packages.FirstOrDefault(one => !found.Packages.Select(PackageOf).Contains(PackageOf(one)));

    /// <summary>Patch versions are ignored, so that a security update of a machine does not stop its apps.</summary>
    static (int Major, int Minor) ReleaseOf(string version)
    {
        var numbers = version.Split('.').Select(part => int.TryParse(part, out var number) ? number : 0).ToList();
        return (numbers[0], numbers.ElementAtOrDefault(1));
    }

    static (string Name, (int, int) Release) PackageOf(string package)
        => package.Split("==") is [var name, var version] ? (name, ReleaseOf(version)) : (package, default);
}
