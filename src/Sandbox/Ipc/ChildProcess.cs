using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace QuilActors.Sandbox;

/// <summary>Starts this assembly as a process that ends when its standard input closes.</summary>
static class ChildProcess
{
    /// <summary>The number is the version of the protocol, since quil may be upgraded under a running node.</summary>
    public const string RunVerb = "run/1", CompileVerb = "compile/1", BrokerVerb = "broker/1", SqlVerb = "sql/1";

    // Other variables may hold the node's keys.
    static readonly string[] InheritedVariables = ["TMPDIR", "TEMP", "SystemRoot", "LD_LIBRARY_PATH"];

    /// <exception cref="Refusal">The process could not be created.</exception>
    public static Process Start(params string[] arguments)
    {
        try
        {
            return Process.Start(Describe(arguments))!;
        }
        catch (Win32Exception fault)
        {
            throw new Refusal(Refusal.Unavailable, $"the app runner did not start: {fault.Message}");
        }
    }

    public static ProcessStartInfo Describe(params string[] arguments)
    {
        var dotnet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
        // Only the main program's list of dependencies is published, and it locates the native libraries.
        var dependencies = $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';')[0];
        var program = typeof(ChildProcess).Assembly.Location;
        var start = new ProcessStartInfo(dotnet, ["exec", "--depsfile", dependencies, program, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var name in start.Environment.Keys.Except(InheritedVariables).ToArray())
            start.Environment.Remove(name);
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        return start;
    }

    /// <summary>In the child: blocks until the parent closes the pipe or ends.</summary>
    public static void WaitForParent()
    {
        using var input = Console.OpenStandardInput();
        input.CopyTo(Stream.Null);
    }
}
