namespace QuilActors.Tests.Shared;

/// <summary>Scales seeded tests to the tier that <c>eng/run-tests.sh</c> runs. Without the runner, as in an IDE, tests
/// use the counts of <c>./quil test --all</c>.</summary>
static class Tier
{
    /// <summary>True in the default tier, <c>./quil test</c>.</summary>
    public static bool IsFast { get; } = Environment.GetEnvironmentVariable("QUIL_FAST") == "1";

    /// <summary>True in <c>./quil test --soak</c>.</summary>
    public static bool IsSoak { get; } = Environment.GetEnvironmentVariable("QUIL_SOAK") == "1";

    /// <summary>A skip reason in the default tier, otherwise null. xUnit constructs the attributes even of tests that
    /// are filtered out, so those of slow tests check this before they probe for tools or install packages.</summary>
    public static string? SlowSkipReason => IsFast ? "is slow; ./quil test --all runs it" : null;

    /// <summary>The number of seeds, rounds or inputs for the current tier.</summary>
    public static int Count(int fast, int all, int? soak = null) => IsSoak ? soak ?? all : IsFast ? fast : all;
}
