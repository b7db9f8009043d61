using QuilActors.Protocols.Alerts;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class RepositoryTests : BuildTest
{
    const string Url = "https://git.test/shop.git";

    public RepositoryTests()
    {
        World.Ask(AppCalls.Deploy(Shop)).Open();
        Configure(new() { Repository = Url, Previews = new() });
    }

    IEnumerable<string> Previews => State().Previews.Select(one => one.Preview!.Branch);

    [Fact]
    public void A_new_branch_cannot_become_the_apps_own()
    {
        List(("main", 1), ("master", 2));
        Assert.Contains("--branch", State().Problem);
        List(("master", 2));

        List(("main", 3), ("master", 2));

        Assert.Equal(Commit(2), Assert.Single(State().Builds).Commit);
        Assert.Equal(["main"], Previews);
    }

    [Fact]
    public void A_new_token_builds_nothing_again_and_lends_no_rights()
    {
        List(("main", 1));
        Build(Shop);
        Configure(new() { Repository = Url, Token = "new" });
        List(("main", 1));
        Assert.Null(Claim());

        Configure(new() { Repository = Url, Token = "newer" });
        List(("main", 2));
        Assert.False(Build(Shop).IsByAdmin);
    }

    [Fact]
    public void The_flags_of_a_connection_hold_until_they_have_made_an_app()
    {
        World.Ask(AppCalls.Remove("shop", withData: true)).Open();
        Configure(new() { Repository = Url, Flags = ["--dry-run", "--public"] });
        List(("main", 1));
        World.Ask(BuildCalls.Finish(Claim()!.Claim, "a typo")).Open();
        List(("main", 2));
        Assert.True(Build(Shop) is { State: BuildState.Planned, IsByAdmin: true, Flags: [_, "--public"] });

        World.Ask(BuildCalls.Repeat(new("shop", "a") { Number = 2 })).Open();
        Build(Shop);
        List(("main", 3));

        Assert.Empty(Build(Shop).Flags);
    }

    [Fact]
    public void The_rights_of_who_connected_expire()
    {
        Skip(RepositoryPoll.ConnectingMs);
        List(("main", 1));
        Assert.False(Build(Shop).IsByAdmin);
    }

    [Fact]
    public void A_branch_that_was_a_preview_is_deployed_once_it_is_the_apps_own()
    {
        List(("main", 1), ("release", 2));
        Configure(new() { Branch = "release" });
        List(("main", 1), ("release", 2));
        Assert.Equal(Commit(2), State().Head);
    }

    [Fact]
    public void Of_many_branches_only_new_commits_get_previews_and_a_fourth_waits_for_a_place()
    {
        List(("main", 1), ("a", 1), ("b", 1), ("c", 1), ("d", 1));
        Assert.Empty(Previews);
        for (var round = 0; round < 2; round++)
        {
            List(("main", 1), ("a", 2), ("b", 2), ("c", 2), ("d", 2));
            Assert.Contains("d gets none", State().Problem);
        }

        List(("main", 1), ("b", 2), ("c", 2), ("d", 2));

        Assert.Equal(["b", "c", "d"], Previews);
        Assert.Contains("no longer has its branch", Assert.Single(Events(NetworkEvent.PreviewRemoved)).Message);
    }

    [Fact]
    public void A_listing_of_only_the_apps_branch_deploys_it_and_deletes_nothing()
    {
        List(("main", 1), ("fix", 1));
        World.Ask(BuildCalls.EndPoll(NextPoll(), new() { ["main"] = Commit(2) }, "too many")).Open();
        Assert.Equal((Commit(2), "fix", "too many"), (State().Head, Previews.Single(), State().Problem));
    }

    [Fact]
    public void A_failed_fetch_is_repeated_after_growing_pauses()
    {
        List(("main", 1));
        for (var count = 0; count <= BuildLeases.PostponedMax; count++)
        {
            World.Ask(BuildCalls.Postpone(Claim()!.Claim, "unreachable")).Open();
            Assert.Null(Claim());
            Skip(BuildLeases.FirstPauseMs << count);
        }
        Assert.Equal([BuildState.Failed], States());
    }

    [Fact]
    public void A_member_without_git_leaves_listings_and_commits_to_the_others()
    {
        var problem = new BuildProblem("no git", IsLasting: true, IsOnlyForGit: true);
        Assert.Null(Ask<PollOffer>(BuildCalls.ClaimPoll(problem)).Job);
        Skip(RepositoryPolls.OverdueMs);
        Assert.NotNull(Ask<PollOffer>(BuildCalls.ClaimPoll(problem)).Job);

        List(("main", 1));
        Assert.Null(Claim(0, problem));
        Push(2);
        Assert.NotNull(Claim(0, problem));
    }

    [Fact]
    public void Listings_that_keep_failing_are_one_incident_which_only_a_good_one_ends()
    {
        foreach (var count in (int[])[0, 1, 1])
        {
            World.Ask(BuildCalls.EndPoll(NextPoll(), null, "canary")).Open();
            Assert.Equal(count, Events(NetworkEvent.Repository).Length);
        }
        var (tracker, open) = (new IncidentTracker(), Events(NetworkEvent.Repository));
        Assert.All([0, 1], hours => Assert.Empty(tracker.Observe([], open, TimeSpan.FromHours(hours))));
        Assert.DoesNotContain("canary", $"{open[0]}");

        List(("main", 1));

        Assert.Equal(EventState.Resolved, Events(NetworkEvent.Repository)[1].State);
    }

    [Fact]
    public void A_restored_network_builds_and_deletes_nothing_until_it_is_told_to()
    {
        List(("main", 1), ("fix", 1));
        Claim();

        World.Restore();
        Configure(new() { Path = "shop" });
        Skip(PreviewRules.LifetimeMs);

        Assert.Equal((null, null), (Claim(), NextPoll()));
        Assert.Equal((BuildState.Cancelled, "fix"), (States().Single(), Previews.Single()));
        Assert.Contains("--resume", State().Problem);
        Assert.Single(Events(NetworkEvent.Repository));
        Configure(new() { Resumes = true });
        List(("main", 1));
        Assert.False(Build(Shop).IsByAdmin);
    }
}
