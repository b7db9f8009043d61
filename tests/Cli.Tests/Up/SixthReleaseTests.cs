using QuilActors.Cli.Tests.Apps;

namespace QuilActors.Cli.Tests.Up;

/// <summary>The home of 0.6.0. See tests/Samples/SixthRelease.</summary>
[Trait("speed", "slow")]
public sealed class SixthReleaseTests() : OldHomeTests(ReleasedHome.Sixth)
{
    [ProcessFact(FilesApp.Needs, "npm", "curl", "python3", "test $(id -u) = 0 -a $(uname -m) = x86_64")]
    public Task Its_home_continues_and_its_working_copy_takes_writes_at_both_levels() => ContinueAsync(OrderAsync);
}
