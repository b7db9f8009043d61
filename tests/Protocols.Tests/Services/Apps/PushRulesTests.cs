using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The refs and flags of pushes, and the commits that need no build.</summary>
public sealed class PushRulesTests : BuildTest
{
    const string Url = "https://git.test/shop.git";

    [Theory]
    [InlineData("refs/tags/v1 refs/heads/main refs/tags/master", "main", "", 2)]
    [InlineData("refs/tags/v1 refs/tags/master", "master", "", 1)]
    [InlineData(":refs/heads/old refs/heads/new :refs/tags/v1", "new", "old", 1)]
    [InlineData(":refs/heads/main refs/heads/master", "master", "", 1)]
    [InlineData(":refs/heads/old", null, "old", 0)]
    public void A_push_deploys_one_branch_and_ignores_tags(string refs, string? branch, string deleted, int ignored)
    {
        var intent = IntentOf(refs, isByAdmin: true);

        Assert.Equal((branch, ignored), (intent.Deploys?.Branch, intent.Ignored));
        Assert.Equal(deleted, string.Concat(intent.Deletes));
    }

    [Theory]
    [InlineData("refs/tags/v1", true, Refusal.Invalid)]
    [InlineData("refs/heads/main refs/heads/new", true, Refusal.Invalid)]
    [InlineData(":refs/heads/old :refs/heads/main", true, Refusal.Invalid)]
    [InlineData(":refs/tags/main", true, Refusal.Invalid)]
    [InlineData(":refs/heads/old", false, Refusal.Denied)]
    public void Other_pushes_are_refused(string refs, bool isByAdmin, string code)
        => Assert.Equal(code, Assert.Throws<Refusal>(() => IntentOf(refs, isByAdmin)).Code);

    [Fact]
    public void Deleting_a_branch_removes_only_its_preview()
    {
        World.Ask(AppCalls.Deploy(Shop)).Open();
        Configure(new() { Previews = new() });
        var old = Push(1, "old").App;
        Build(Shop);
        Push(2, "new");

        Array.ForEach(["old", "old", "main"], branch => World.Ask(BuildCalls.RemovePreview("shop", branch)).Open());

        Assert.Equal("new", Assert.Single(State().Previews).Preview!.Branch);
        Assert.Equal((AppRows.NoSuchApp, 1), (World.Ask(AppCalls.Get(old)).Code, Live().Version));
    }

    [Fact]
    public void An_administrators_flags_hold_until_the_app_has_run()
    {
        Fail(true, "--public", "--with=postgres", "--outbound=none", "--pull");
        Assert.Empty(Fail(false, "--volume=/x").Flags.Except(["--volume=/x"]));
        Fail(true, "--dry-run", "--database");

        Assert.Equal(["--with=postgres", "--outbound=none", "--private"], Fail(true, "--private").Flags);
        Assert.Equal(["--with=postgres", "--outbound=none", "--private"], PushWith(true).Flags);
        Build(Shop);
        Fail(true, "--public");
        Assert.Empty(PushWith(true).Flags);
    }

    [Fact]
    public void The_flags_of_a_failed_push_can_be_dropped()
    {
        Fail(true, "--public", "--web=wrong");
        Fail(true, BuildFlags.Reset);

        Assert.Empty(PushWith(true).Flags);
    }

    [Fact]
    public void A_first_version_that_does_not_start_passes_on_what_it_has_not_recorded()
    {
        PushWith(true, "--public", "--image=docker/Dockerfile");
        var job = Claim()!;
        Deploy(job, new() { Name = "shop", Process = ProcessWorld.Web }).Open();
        World.Ask(ProcessCalls.Cancel("shop", State().Builds[0].Rollout!.Value)).Open();
        World.Ask(BuildCalls.Finish(job.Claim, "it did not start")).Open();

        Assert.Equal(["--image=docker/Dockerfile"], PushWith(true).Flags);
    }

    [Fact]
    public void A_form_prepares_the_access_of_an_administrators_first_build()
    {
        Configure(new() { Flags = ["--public", "--database"] });

        Assert.Equal(["--database"], FlagsOf(isByAdmin: false));
        Assert.Equal(["--database", "--public"], FlagsOf(isByAdmin: true));
        World.Ask(AppCalls.Deploy(Shop)).Open();
        Assert.DoesNotContain("--public", FlagsOf(isByAdmin: true));

        List<string> FlagsOf(bool isByAdmin)
        {
            PushWith(isByAdmin);
            var job = Claim()!;
            World.Ask(BuildCalls.Finish(job.Claim, "a typo")).Open();
            return BuildFlags.Of(job.Source, job.Build);
        }
    }

    [Fact]
    public void A_change_of_other_flags_keeps_the_access_of_the_first_build()
    {
        Configure(new() { Flags = ["--private", "--outbound=none"] });
        Configure(new() { Flags = ["--database", "--public"] });

        Assert.Equal(["--outbound=none", "--public"], State().Source!.FirstFlags);
    }

    [Fact]
    public void A_rollback_lifts_no_restriction_that_the_operator_has_chosen()
    {
        World.Ask(AppCalls.Deploy(Shop with { Http = new(true, [], []), Outbound = ["*"], WarmUp = "/old" })).Open();
        World.Ask(AppCalls.Deploy(Shop with { Http = new(true, [], []), Outbound = ["*"] })).Open();
        World.Ask(AppCalls.ChangeAccess("shop", new() { IsPublic = false, Outbound = ["none"] })).Open();

        foreach (var warmUp in (string?[])[Shop.WarmUp, "/old"])
        {
            World.Ask(AppCalls.Rollback("shop")).Open();
            Assert.Equal((warmUp, false), (Live().Manifest.WarmUp, Live().Manifest.Http.IsPublic));
            Assert.Empty(Live().Manifest.Outbound);
        }
    }

    [Fact]
    public void A_commit_is_skipped_while_its_inputs_are_those_of_the_live_version()
    {
        Configure(new() { Repository = Url });
        Assert.False(IsSkipped(1, "a"));

        Assert.All(Enumerable.Range(2, BuildRows.KeptCount + 1), commit => Assert.True(IsSkipped(commit, "a")));
        Assert.Equal((1, BuildRows.KeptCount), (Live().Version, State().Builds.Count));
        Assert.False(IsSkipped(30, "b"));
        Configure(new() { Flags = ["--volume=/data"] });
        Assert.False(IsSkipped(31, "b"));
        Configure(new() { Variables = new Dictionary<string, string?> { ["A"] = "1" } });
        Assert.False(IsSkipped(32, "b"));
        World.Ask(AppCalls.Rollback("shop", 2)).Open();
        Assert.False(IsSkipped(33, "b"));
        World.Ask(AppCalls.ChangeAccess("shop", new() { IsPublic = true })).Open();
        Assert.True(IsSkipped(34, "b"));

        World.Ask(BuildCalls.Repeat(new("shop", "a") { Number = State().Builds[^1].Number })).Open();
        Assert.Null(Claim()!.LiveInputs);
    }

    [Theory]
    [InlineData(true, "*")]
    [InlineData(false, "")]
    public void An_administrators_build_opens_a_new_app(bool isByAdmin, string outbound)
    {
        PushWith(isByAdmin);

        Assert.Equal(outbound, string.Concat(Resolve(null, Claim()!.Claim.IsOpenByDefault).Outbound));
    }

    [Fact]
    public void Later_builds_and_previews_gain_no_outbound_access()
    {
        World.Ask(AppCalls.Deploy(Resolve(null, opens: false))).Open();
        World.Settle();
        Configure(new() { Previews = new() });
        Push(1, isByAdmin: true);
        Push(2, "new", isByAdmin: true);

        Assert.Equal([false, false], [Claim()!.IsOpenByDefault, Claim(member: 1)!.IsOpenByDefault]);
        Assert.Empty(Resolve(Live().Manifest, opens: true).Outbound);
        Assert.Equal(["*"], Resolve(Resolve(null, opens: true), opens: false).Outbound);
    }

    [Fact]
    public void A_choice_of_outbound_access_overrides_later_files_until_it_is_dropped()
    {
        var files = Shop with { Outbound = ["https://api.test"] };
        World.Ask(AppCalls.Deploy(files with { OutboundFlag = [] })).Open();
        World.Ask(AppCalls.Deploy(files, AccessKeyOwner.Deployer("shop"))).Open();
        Assert.Empty(Live().Manifest.Outbound);

        Assert.All<IReadOnlyList<string>>([["*"], [OutboundChoice.Default]], flag => Assert.Equal(Refusal.Denied,
            World.Ask(AppCalls.Deploy(Shop with { OutboundFlag = flag }, AccessKeyOwner.Deployer("shop"))).Code));

        World.Ask(AppCalls.Deploy(files with { OutboundFlag = [OutboundChoice.Default] })).Open();
        Assert.Equal(files.Outbound, Live().Manifest.Outbound);
    }

    [Fact]
    public void A_change_of_access_needs_no_build_runs_no_release_and_is_kept()
    {
        Push(7, isByAdmin: true);
        var job = Claim()!;
        Deploy(job, new() { Name = "shop", Process = ProcessWorld.Web with { Release = "migrate" } }).Open();
        World.Settle();
        World.Ask(BuildCalls.Finish(job.Claim, null)).Open();

        World.Ask(AppCalls.ChangeAccess("shop", new() { IsPublic = true, Outbound = ["tcp://db.test:5432"] })).Open();
        World.Step(World.Plan.Instances[^1]);
        Assert.DoesNotContain(World.Plan.Instances, one => one.Type == AppProcess.ReleaseType);
        World.Settle();
        Assert.Equal((2, Commit(7)), (Live().Version, State().Head));
        World.Ask(AppCalls.Deploy(Resolve(Live().Manifest, opens: false))).Open();
        World.Settle();

        Assert.True(Live() is { Version: 3, Manifest: { Http.IsPublic: true, Outbound: ["tcp://db.test:5432"] } });
    }

    [Fact]
    public void A_preview_has_no_access_of_its_own()
    {
        World.Ask(AppCalls.Deploy(Shop)).Open();
        Configure(new() { Previews = new() });
        var preview = Push(1, "new");
        Build(Shop with { OutboundFlag = ["*"] });

        Assert.Empty(Live(preview.App).Manifest.Outbound);
        Assert.Equal(Refusal.Invalid, World.Ask(AppCalls.ChangeAccess(preview.App, new() { IsPublic = true })).Code);
        Assert.Equal(Refusal.Invalid,
            World.Ask(BuildCalls.Submit(preview with { App = "shop", Flags = ["--outbound=*"] })).Code);
    }

    [Fact]
    public void A_previews_build_is_told_its_own_remedy()
    {
        var rules = new OutboundRules([OutboundOrigin.Parse("http://10.0.0.5:5000")!]) { Key = "builds" };
        var names = new OutboundNames(rules.WithPrivate([], "shop"), ["*"]);

        Assert.Contains("`quil app previews shop on --outbound http://10.0.0.5:5000`", names.WhyNot("10.0.0.5", 5000));
        Assert.EndsWith(" to builds", names.WhyNot("10.0.0.6", 5000));
    }

    static PushIntent IntentOf(string refs, bool isByAdmin) => PushIntent.Of(
        [.. refs.Split(' ').Select(one => (Commit(one[0] == ':' ? 0 : 1), one.TrimStart(':')))], new("shop", ""),
        isByAdmin);

    static AppManifest Resolve(AppManifest? live, bool opens)
        => new ProcessBuild("shop", ProcessWorld.Web).Resolve(live, (_, defaults) => defaults, opens);

    BuildRow PushWith(bool isByAdmin, params string[] flags) => Ask<BuildRow>(BuildCalls.Submit(new("shop", "dev")
    { Archive = new("tar", "1", 1), Commit = Commit(1), Branch = "main", IsByAdmin = isByAdmin, Flags = flags }));

    BuildRow Fail(bool isByAdmin, params string[] flags)
    {
        var build = PushWith(isByAdmin, flags);
        World.Ask(BuildCalls.Finish(Claim()!.Claim, "a typo")).Open();
        return build;
    }

    /// <summary>Plays the builder of a new commit.</summary>
    bool IsSkipped(int commit, string files)
    {
        List(("main", commit));
        var job = Claim()!;
        var inputs = BuildInputs.Of(job, files, null);
        World.Ask(BuildCalls.Report(job.Claim, 0, "", inputs: inputs)).Open();
        if (inputs != job.LiveInputs)
            Deploy(job, Shop).Open();
        World.Ask(inputs == job.LiveInputs ? BuildCalls.Skip(job.Claim) : BuildCalls.Finish(job.Claim, null)).Open();
        return State().Builds[^1] is { IsSkipped: true, Error: null };
    }
}
