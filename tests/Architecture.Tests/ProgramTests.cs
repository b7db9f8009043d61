using System.Diagnostics;
using Mono.Cecil;

namespace QuilActors.Architecture.Tests;

/// <summary>Only <c>Programs</c> starts a program, waits for it and reads its text.</summary>
public sealed class ProgramTests
{
    static readonly string[] MayStart =
    [
        "Programs",
        // Their programs run beside the caller.
        "ChildNode", "ChildProcess", "SecondProcess",
        // It passes a build's lines on as they come.
        "BuildShell",
        // They read bytes, or nothing.
        "FileTree", "ImageFiles", "PassphraseOptions",
    ];

    [Fact]
    public void Programs_are_run_in_one_place() => Calls.RequireOnlyFrom(MayStart, Starts, "use Programs.RunAsync");

    [Fact]
    public void Each_way_of_starting_is_found()
        => Assert.Equal(4, Calls.In("QuilActors.Architecture.Tests", Starts).Count(one => one == nameof(ProgramTests)));

    internal static object?[] Samples(Process process, ProcessStartInfo start)
        => [process.Start(), Process.Start(start), Process.Run(start), Process.RunAndCaptureTextAsync(start)];

    static bool Starts(MethodReference call) => call.DeclaringType.FullName == typeof(Process).FullName
        && (call.Name.StartsWith("Start", StringComparison.Ordinal)
            || call.Name.StartsWith("Run", StringComparison.Ordinal));
}
