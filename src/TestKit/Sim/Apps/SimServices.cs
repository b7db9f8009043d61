using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Describes stacks whose commands are names in <see cref="SimProcesses.Programs"/>.</summary>
static class SimServices
{
    public static StackService Of(string name, string program, params ServiceDependency[] needs) => new(name, name)
    {
        Image = new([], [program], new Dictionary<string, string>(), "/", null, "linux-x64"),
        DependsOn = needs,
    };

    /// <summary>The app's own code with the add-on <c>postgres</c>.</summary>
    public static AppProcess WithPostgres(AppProcess code, string program, int major = SimPostgres.FirstMajor)
        => code with { Stack = new([SimPostgres.Service(program, major)]) };

    public static AppProcess Stack(StackService web, params StackService[] others)
        => new() { Stack = new([web, .. others]) { Web = new(web.Name, AppProcess.DefaultPort) } };
}
