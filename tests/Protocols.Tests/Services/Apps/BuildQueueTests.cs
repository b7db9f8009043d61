using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class BuildQueueTests : BuildTest
{
    [Fact]
    public void Of_quick_commits_only_the_running_and_the_last_are_built_and_in_order()
    {
        Push(1);
        var first = Claim()!;
        Array.ForEach([2, 3, 4, 5], commit => Push(commit));
        Skip(BuildLeases.PreferenceMs);
        Assert.Null(Claim(member: 1));
        Deploy(first, Shop).Open();
        World.Ask(BuildCalls.Finish(first.Claim, null)).Open();

        Assert.Null(Claim(member: 1));
        Build(Shop);

        Assert.Equal((2, Commit(5)), (Live().Version, State().Head));
        Assert.Equal(3, States().Count(one => one == BuildState.Replaced));
    }

    [Fact]
    public void A_lost_build_is_fenced_and_repeated_once()
    {
        Push();
        var lost = Claim()!;
        Skip(BuildLeases.LeaseMs);
        Assert.NotNull(Claim(member: 1));

        Assert.Equal(BuildRows.Ended, Deploy(lost, Shop).Code);
        Skip(BuildLeases.LeaseMs);
        Assert.Equal([BuildState.Failed], States());
    }

    [Fact]
    public void A_build_that_is_lost_during_its_rollout_ends_with_that_and_is_not_repeated()
    {
        Push(isByAdmin: true);
        Deploy(Claim()!, new() { Name = "shop", Process = ProcessWorld.Web }).Open();
        World.Skip(40);
        Assert.Equal([BuildState.Running], States());

        World.Settle();
        World.Skip(3);

        Assert.Equal([BuildState.Deployed], States());
        Assert.Null(Claim());
    }

    [Fact]
    public void A_build_does_not_undo_a_rollback_even_when_it_is_repeated()
    {
        Array.ForEach([Shop, Shop], one => World.Ask(AppCalls.Deploy(one)).Open());
        Push();
        var job = Claim()!;
        World.Ask(AppCalls.Rollback("shop")).Open();

        Assert.Equal(AppCalls.RevisionChanged, Deploy(job, Shop).Code);
        Skip(BuildLeases.LeaseMs);
        Assert.Equal((BuildState.Failed, 1), (Build(Shop).State, Live().Version));
    }

    [Fact]
    public void A_build_deploys_only_its_app_only_once_and_not_after_its_cancellation()
    {
        Push(isByAdmin: true);
        var cancelled = Claim()!;
        World.Ask(BuildCalls.Cancel("shop", 1)).Open();
        Push(isByAdmin: true);
        var job = Claim()!;

        Assert.Equal(BuildRows.Ended, Deploy(cancelled, Shop).Code);
        Assert.Equal(Refusal.Denied, Deploy(job, Shop with { Name = "bank" }).Code);
        Deploy(job, Shop).Open();
        Assert.Equal(AppCalls.RevisionChanged, Deploy(job, Shop).Code);
    }

    [Theory]
    [InlineData(true, "http.hosts")]
    [InlineData(false, "http.hosts outbound")]
    public void Gains_hold_a_build_and_an_approval_allows_exactly_their_values(bool isByAdmin, string gains)
    {
        var wanted = Shop with { Http = new(false, ["shop.test"], []), Outbound = ["https://pay.test"] };
        var approve = BuildCalls.Approve(new("shop", "admin") { Number = 1, IsByAdmin = true });
        World.Ask(BuildCalls.Submit(new("shop", "dev") { IsByAdmin = isByAdmin, Commit = Commit(1) })).Open();

        var held = Build(wanted);
        Assert.Equal((BuildState.Held, gains), (held.State, string.Join(' ', held.Gains!.Keys)));
        Assert.Equal("shop.test", held.Gains["http.hosts"]);

        Assert.Equal(isByAdmin, Ask<BuildRow>(approve).IsByAdmin);
        Assert.Equal(BuildState.Held, Build(wanted with { Http = new(false, ["bank.test"], []) }).State);
        World.Ask(approve).Open();
        Assert.Equal(BuildState.Deployed, Build(wanted).State);
    }

    [Fact]
    public void The_scope_app_builds_and_approves_only_what_stays_within_its_app()
    {
        var colleague = new BuildRow("shop", "ada") { IsByManager = true, Commit = Commit(1) };
        var server = new AppManifest { Name = "shop", Process = ProcessWorld.Web with { HasDatabase = true } };
        var limited = server with { Limits = AppLimits.Default with { HistoryBytes = 1 << 30 } };

        World.Ask(BuildCalls.Submit(colleague)).Open();
        Assert.Equal(["limits.history", "outbound"], Build(limited with { Outbound = ["*"] }).Gains!.Keys.Order());
        Assert.Equal(Refusal.Denied, World.Ask(BuildCalls.Approve(colleague with { Number = 1 })).Code);

        World.Ask(BuildCalls.Submit(colleague)).Open();
        Assert.Equal(BuildState.Held, Build(limited).State);
        World.Ask(BuildCalls.Approve(colleague with { Number = 2 })).Open();
        Assert.Null(Build(limited).Gains);
        Assert.Equal(1 << 30, Live().Manifest.Limits.HistoryBytes);
    }

    [Fact]
    public void A_build_gets_no_secret_of_the_app_or_its_repository_and_no_cache_of_another_caller()
    {
        World.Ask(AppCalls.Deploy(Shop)).Open();
        World.Ask(AppCalls.SetSecret("shop", "KEY", "canary")).Open();
        Configure(new() { Repository = "https://git.test/shop", Token = "canary" });
        Push();
        var job = Claim()!;

        var command = new BuildCommand(job, null);
        var spec = command.Complete(new([], [.. command.Arguments]));

        var files = spec.Files.Values.Select(System.Text.Encoding.UTF8.GetString);
        Assert.DoesNotContain("canary", string.Concat(files.Concat(spec.Environment.Values).Concat(spec.Command)));
        var ofAdmin = job with { Build = job.Build with { IsByAdmin = true } };
        Assert.NotEqual(command.Cache, new BuildCommand(ofAdmin, null).Cache);
    }

    [Fact]
    public void A_build_that_every_member_declines_for_good_fails_with_their_reasons()
    {
        Push();
        World.Down.Add(ProcessWorld.Members[2]);
        Claim(0, new("off", IsLasting: true));
        Claim(1, new("off", IsLasting: true));
        Assert.Equal([BuildState.Waiting], States());
        Claim(2, new("no sandbox", IsLasting: true));
        Assert.EndsWith("n1: off; n2: no sandbox", State().Builds[0].Error);
    }

    [Fact]
    public void A_build_outlasts_a_passing_problem_of_all_members_and_says_so_once()
    {
        Push();
        Array.ForEach([0, 1, 2, 0], member => Claim(member, new("full")));
        Assert.Matches("^the build waits.*n2: full\n$", Ask<BuildProgress>(BuildCalls.Follow("shop", 1, 0)).Text);
        Assert.Equal(BuildState.Deployed, Build(Shop).State);
    }

    [Fact]
    public void Of_two_pushes_on_the_same_commit_the_second_is_refused()
    {
        Push(1);
        Build(Shop);
        Assert.False(PushOn(1, 2).IsRefusal);
        Claim();

        Assert.Equal((AppCalls.Conflict, Commit(2)), (PushOn(1, 3).Code, State().Head));
        Assert.False(PushOn(2, 3).IsRefusal);

        Answer PushOn(int head, int commit)
            => World.Ask(BuildCalls.Submit(new("shop", "dev") { Commit = Commit(commit) }, head: Commit(head)));
    }

    [Fact]
    public void A_failed_or_held_build_notifies_without_its_texts()
    {
        Push();
        World.Ask(BuildCalls.Finish(Claim()!.Claim, "canary")).Open();
        Push();
        Build(Shop with { Outbound = ["https://canary.test"] });
        World.Ask(BuildCalls.Cancel("shop", Push().Number)).Open();

        var events = Events(NetworkEvent.DeployFailed);
        Assert.Equal([false, false], events.Select(one => one.IsSilent));
        Assert.DoesNotContain("canary", string.Concat<NetworkEvent>(events));
    }

    [Fact]
    public void A_pasted_file_stays_with_its_build_and_is_kept_only_once_it_is_deployed()
    {
        var build = new BuildRow("shop", "admin") { IsByAdmin = true };
        World.Ask(BuildCalls.Submit(build, compose: "good")).Open();
        Build(Shop);
        World.Ask(BuildCalls.Submit(build with { Flags = ["--dry-run"] }, compose: "abandoned")).Open();
        Build(Shop);

        World.Ask(BuildCalls.Repeat(build with { Number = 1 })).Open();

        Assert.Equal(("good", "good"), (Claim()!.Compose, State().Source!.Compose));
    }

    [Fact]
    public void Later_pushes_keep_the_dockerfile_but_do_not_skip_their_build()
    {
        World.Ask(BuildCalls.Submit(
            new("shop", "admin") { IsByAdmin = true, Commit = Commit(1), Flags = ["--image=.", "--no-build"] })).Open();
        Build(Shop);
        Assert.Equal(["--image=."], State().Source!.Flags);
    }

    [Fact]
    public void The_cache_of_a_removed_app_is_unused()
    {
        Push();
        var find = BuildCalls.FindUnused([new BuildCommand(Claim()!, null).Cache]);
        Assert.Empty(Ask<CacheList>(find).Names);
        World.Ask(AppCalls.Remove("shop", withData: true)).Open();
        Assert.Single(Ask<CacheList>(find).Names);
    }

    [Fact]
    public void A_plan_deploys_nothing_and_only_the_newest_passes_on_its_access()
    {
        var repeat = BuildCalls.Repeat(new("shop", "admin") { Number = 1, IsByAdmin = true });
        World.Ask(BuildCalls.Submit(
            new("shop", "admin") { IsByAdmin = true, Flags = ["--image=a", "--public", "--dry-run"] })).Open();
        Assert.Equal(BuildState.Planned, Build(Shop).State);

        Assert.Equal(["--image=a", "--public"], Ask<BuildRow>(repeat).Flags);
        Build(Shop);

        Assert.Empty(State().Source!.Flags);
        Assert.Equal(["--image=a"], Ask<BuildRow>(repeat).Flags);
    }

    [Fact]
    public void A_repeated_report_adds_nothing_twice()
    {
        Push();
        var claim = Claim()!.Claim;
        Array.ForEach(["one\n", "one\n", "one\ntwo\n"], text => World.Ask(BuildCalls.Report(claim, 0, text)).Open());
        Assert.Equal("e\ntwo\n", Ask<BuildProgress>(BuildCalls.Follow("shop", 1, after: 2)).Text);
    }

    [Fact]
    public void A_long_log_keeps_its_beginning_and_its_end_as_plain_text()
    {
        var log = new BuildLog();
        foreach (var line in Enumerable.Repeat(new string('x', 9_000), 200).Prepend("a\rb\e]0;").Append("the cause"))
            log.Add(line);
        var text = log.End();

        Assert.Matches(@"(?s)^a b[^\e]*the cause\n$", text);
        Assert.InRange(text.Length, BuildRows.LogCharsMax / 2, BuildRows.LogCharsMax);
    }

    [Theory]
    [InlineData("--endpoint=http://other.test")]
    [InlineData("--name=bank")]
    [InlineData("--web")]
    [InlineData("@file")]
    public void Other_flags_are_refused(string flag) => Assert.Throws<Refusal>(() => BuildFlags.Check([flag]));

    [Fact]
    public void A_domain_outlasts_deploys_and_rollbacks_and_belongs_to_one_app()
    {
        var rival = AppCalls.Deploy(Shop with { Name = "bank", Http = new(false, ["shop.test"], []) });
        Call[] changes = [AppCalls.AddDomain("shop", "shop.test"), AppCalls.Deploy(Shop), AppCalls.Rollback("shop")];
        Array.ForEach([AppCalls.Deploy(Shop), .. changes], call => World.Ask(call).Open());

        Assert.Equal(["shop.test"], Live().Hosts);
        Assert.Equal(AppCalls.Conflict, World.Ask(rival).Code);
        Array.ForEach([AppCalls.Remove("shop", false), rival, AppCalls.Deploy(Shop)], call => World.Ask(call).Open());
        Assert.Equal(AppCalls.Conflict, World.Ask(changes[0]).Code);
    }
}
