using QuilActors.Cli.Tests.Apps;

namespace QuilActors.Cli.Tests.Up;

/// <summary>The home of 0.7.0. See tests/Samples/SeventhRelease.</summary>
[Trait("speed", "slow")]
public sealed class SeventhReleaseTests() : OldHomeTests(ReleasedHome.Seventh)
{
    [ProcessFact(FilesApp.Needs, "npm", "curl", "python3", "test $(id -u) = 0 -a $(uname -m) = x86_64")]
    public Task Its_home_continues_with_its_variables_at_both_levels() => ContinueAsync(async (node, order) =>
    {
        await OrderAsync(node, order);
        await Home.AskAsync("n1", "apps/shop/variables", awaited: "\"name\":\"API_KEY\",\"kind\":\"listed\"");
    });
}
