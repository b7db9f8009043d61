using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>What the dashboard's list of deploys needs from the table.</summary>
public sealed class DeployListTests : BuildTest
{
    [Fact]
    public void A_version_names_its_commit_after_its_build_is_dropped()
    {
        Push(1);
        var job = Claim()!;
        World.Ask(BuildCalls.Report(job.Claim, 0, "", CommitHeader.Parse("Ada\u001b<Use <b>"))).Open();
        Deploy(job, Shop).Open();
        World.Ask(BuildCalls.Finish(job.Claim, null)).Open();

        foreach (var commit in Enumerable.Range(2, BuildRows.KeptCount + 1))
            Push(commit);

        Assert.DoesNotContain(State().Builds, one => one.Number == 1);
        var version = Assert.Single(AppCalls.ReadDescription(World.Ask(AppCalls.Describe("shop"))).Versions);
        Assert.Equal(Commit(1), version.Commit);
        Assert.Equal(new("dev", "main", "Ada ", "Use <b>"), version.Origin);
    }

    [Fact]
    public void Exactly_the_builds_without_a_source_cannot_be_repeated()
    {
        foreach (var commit in Enumerable.Range(1, 2))
        {
            Push(commit);
            Build(Shop);
        }

        Assert.Equal([1], State().WithoutSource);
        Assert.Equal(AppCalls.Conflict, World.Ask(BuildCalls.Repeat(new("shop", "dev") { Number = 1 })).Code);
        World.Ask(BuildCalls.Repeat(new("shop", "dev") { Number = 2 })).Open();
    }

    [Fact]
    public void A_build_says_what_it_waits_for_and_names_other_apps_only_to_an_administrator()
    {
        foreach (var member in Enumerable.Range(0, ProcessWorld.Members.Length))
        {
            Assert.Equal("", LogOfNew($"app{member}", isByAdmin: true));
            Assert.NotNull(Claim(member));
        }

        Assert.Contains("n0 builds app0, n1 builds app1", LogOfNew("shop", isByAdmin: true));
        Assert.Matches("n0 builds another app.* 1 more build is ahead", LogOfNew("blog", isByAdmin: false));
        Assert.Contains("build 1 of this app", LogOfNew("app0", isByAdmin: false));
    }

    [Fact]
    public void A_name_is_a_draft_from_its_first_setting_until_its_first_deploy()
    {
        Configure(new() { Branch = "main" });
        Assert.Equal(["shop"], Ask<BuildList>(BuildCalls.Latest()).Drafts);

        Push();
        Build(Shop);

        Assert.Empty(Ask<BuildList>(BuildCalls.Latest()).Drafts!);
    }

    [Theory]
    [InlineData("https://Wiki.example.org/", "wiki.example.org")]
    [InlineData("http://wiki.example.org:8080/page?a=1", "wiki.example.org")]
    [InlineData("wiki.example.org/", "wiki.example.org")]
    [InlineData("Wiki.example.org.", "wiki.example.org")]
    [InlineData("wiki.example.org:80", "wiki.example.org:80")]
    [InlineData("https://*.Wiki.example.org/", "*.wiki.example.org")]
    [InlineData("ftp://wiki.example.org", "ftp://wiki.example.org")]
    public void A_domain_may_be_given_as_a_URL(string typed, string host)
        => Assert.Equal(host, AppDomains.HostOf(typed));

    string LogOfNew(string app, bool isByAdmin)
    {
        var build = Ask<BuildRow>(BuildCalls.Submit(new(app, "dev") { Flags = ["--image=a"], IsByAdmin = isByAdmin }));
        return Ask<BuildProgress>(BuildCalls.Follow(app, build.Number, 0)).Text;
    }
}
