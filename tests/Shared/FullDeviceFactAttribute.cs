namespace QuilActors.Tests.Shared;

/// <summary>A test that writes to <c>/dev/full</c>, on which every write fails as on a full disk.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class FullDeviceFactAttribute : FactAttribute
{
    public FullDeviceFactAttribute() => Skip = File.Exists("/dev/full") ? null : "this system has no /dev/full";
}
