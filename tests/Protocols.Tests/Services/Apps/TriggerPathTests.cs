using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Queues;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class TriggerPathTests
{
    [Theory]
    [InlineData("/jobs/tick /jobs/tick/ /jobs/tick?a=1 /jobs/tick#a /jobs/tick/1 /JOBS/Tick /jobs/tic%E2%84%AA")]
    [InlineData("/%6Aobs/tick /jobs%2Ftick /jobs%252Ftick /jobs\\tick /jobs/tick%20 /jobs/tick%0A /jobs/tick%00a")]
    [InlineData("//jobs//tick /./jobs/./tick /a/../jobs/tick /a%2Fb/%2e%2e/jobs/tick /jobs/a/..;/tick /jobs/tick/..")]
    [InlineData("//host/jobs/tick /\\host/jobs/tick /jobs;a%2Fb/tick;c /jobs/tick.json /jobs/tick. /jobs/tick%3Fa")]
    public void No_spelling_reaches_the_path(string targets) => Assert.All(targets.Split(' '),
        target => Assert.True(TriggerPaths.IsReserved(With("/jobs/tick"), "POST", target)));

    [Theory]
    [InlineData("/jobs/tick", "/ /jobs /jobs/ticket /api/jobs/tick /a?b=/../jobs/tick /jobs/tick.js /%")]
    [InlineData("/", "/a /a/b")]
    public void Other_paths_stay_public(string path, string targets) => Assert.All(targets.Split(' '),
        target => Assert.False(TriggerPaths.IsReserved(With(path), "GET", target)));

    [Theory]
    [InlineData("/a /b", "/b")]
    [InlineData("/renamed", "/renamed")]
    [InlineData("/a /c", null)]
    public void A_queued_event_follows_its_trigger_unless_that_is_ambiguous(string paths, string? expected)
    {
        var content = Content.OfEvent(new(EventOrigin.Topic) { Path = "/b" }, "x"u8, 0);
        var batch = new TriggerBatch([new(new("events", 1, 1, 1), "id", null, 0, 1, content)]);
        var post = batch.ToPost(new Account(default, new byte[32]), With(paths.Split(' ')));
        Assert.Equal(expected, post?.ParseHead().Text("url"));
    }

    static AppManifest With(params string[] paths) => new()
    {
        Name = "shop",
        Triggers = [.. paths.Select(path => new AppTrigger(TriggerKind.Topic, "till") { Path = path })],
    };
}
