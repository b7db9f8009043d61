namespace QuilActors.Simulation.Tests.Apps;

sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute() => Skip = OperatingSystem.IsLinux() ? null : "volumes need Linux";
}
