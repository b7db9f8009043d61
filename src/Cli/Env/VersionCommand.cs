using System.Reflection;
using System.Runtime.InteropServices;

namespace QuilActors.Cli.Env;

/// <summary><c>quil version</c>.</summary>
static class VersionCommand
{
    public static Command Build(CliContext context)
        => Verb.Plain("version", "Print the versions of quil and .NET", (_, _) =>
        {
            var version = typeof(VersionCommand).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!;
            context.Print($"quil {version.InformationalVersion}");
            context.Print($"{RuntimeInformation.FrameworkDescription}, {RuntimeInformation.RuntimeIdentifier}");
            return Task.FromResult(ExitCode.Ok);
        });
}
