using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Compromise;
using QuilActors.Protocols.Tests.Keys;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class PreviewTests : BuildTest
{
    static readonly string Fix = PreviewRules.NameOf("shop", "fix");

    static readonly AppManifest Open = Shop with
    {
        Http = new(true, ["shop.test"], []),
        Outbound = ["*"],
        Bindings = [new("ORDERS", BindingKind.Queue, "orders")],
        Triggers = [new(TriggerKind.Queue, "orders")],
    };

    public PreviewTests()
    {
        World.Ask(AppCalls.Deploy(Open)).Open();
        World.Ask(AppCalls.SetSecrets("shop", new Dictionary<string, string> { ["PAY"] = "1", ["DB"] = "2" })).Open();
        Configure(new()
        {
            Repository = "https://git.test/shop.git",
            Variables = new Dictionary<string, string?> { ["NPM_TOKEN"] = "3", ["THEME"] = "4" },
            Logins = new Dictionary<string, string?> { ["registry.test"] = "a:b" },
            Previews = new() { Shared = ["DB", "THEME"] },
        });
    }

    [Fact]
    public void At_every_deploy_a_preview_gets_only_what_was_named()
    {
        foreach (var commit in (int[])[1, 2])
        {
            Push(commit, "fix", isByAdmin: true);
            Build(Open with { Limits = AppLimits.Highest });
            var preview = Live(Fix);
            Assert.True(preview.Manifest is { Outbound: [], Bindings: [], Triggers: [], Http: (false, [], _) });
            Assert.Equal((commit, Open.Limits), (preview.Version, preview.Manifest.Limits));
            Assert.Equal(["DB"], preview.Secrets.Keys);
            Assert.Equal(AppPassword.HashOf(State().Source!.Previews!.Password!), preview.PasswordHash);
        }
        Configure(new() { Previews = new() { Shared = ["THEME"], Outbound = ["https://test.test"] } });
        Push(3, "fix");
        var job = Claim()!;
        Deploy(job, Open with { Name = Fix }).Open();

        Assert.Equal(["THEME"], job.Source.Variables.Keys.Concat(job.Source.Logins.Keys));
        Assert.Empty(Live(Fix).Secrets);
        Assert.Equal(["https://test.test"], Live(Fix).Manifest.Outbound);
    }

    [Fact]
    public void A_preview_neither_inherits_a_link_nor_can_be_given_one()
    {
        var shop = new AppManifest { Name = "shop", Process = ProcessWorld.Web };
        World.Apply(AppCalls.Deploy(shop));
        World.Ask(AppCalls.Deploy(shop with { Name = "api" })).Open();
        World.Ask(ProcessCalls.Link("shop", new("api"))).Open();
        Push(1, "fix", isByAdmin: true);
        Deploy(Claim()!, shop with { Name = Fix }).Open();

        Assert.Empty(Live(Fix).Links);
        Assert.Equal(Refusal.Invalid, World.Ask(ProcessCalls.Link(Fix, new("api"))).Code);
        Assert.Equal(Refusal.Invalid, World.Ask(ProcessCalls.Link("api", new(Fix))).Code);
    }

    [Fact]
    public void A_preview_needs_approval_for_what_its_parent_lacks()
    {
        Push(1, "fix");
        Assert.Equal(["process"], Build(new() { Name = Fix, Process = ProcessWorld.Web }).Gains!.Keys);
    }

    [Fact]
    public void A_branch_made_by_hand_stays_closed_until_it_is_unsealed()
    {
        var copy = Open with { Name = "copy", Http = AppHttp.Private };
        World.Ask(AppCalls.Deploy(Shop with { Name = "copy", Outbound = ["*"] },
            options: new() { IsBranch = true })).Open();
        World.Ask(AppCalls.Deploy(copy)).Open();
        Assert.True(Live("copy").Manifest is { Outbound: [], Bindings: [], Triggers: [] });

        Array.ForEach([AppCalls.Unseal("copy"), AppCalls.Deploy(copy)], call => World.Ask(call).Open());
        Assert.Equal(["*"], Live("copy").Manifest.Outbound);
    }

    [Fact]
    public void Only_new_heads_are_built_and_only_the_first_with_the_rights_of_who_connected()
    {
        List(("main", 1));
        Assert.True(Build(Open).IsByAdmin);
        var slow = NextPoll();
        List(("main", 2));
        Assert.False(Build(Open).IsByAdmin);
        World.Ask(AppCalls.Rollback("shop")).Open();

        World.Ask(BuildCalls.EndPoll(slow, new() { ["main"] = Commit(1) }, null)).Open();
        List(("main", 2));

        Assert.Null(Claim());
    }

    [Fact]
    public void Only_a_good_listing_without_its_branch_removes_a_preview()
    {
        List(("main", 1), ("fix", 2));
        Push(3, "pushed");
        World.Ask(BuildCalls.EndPoll(NextPoll(), null, "unreachable")).Open();
        List();
        List(("another", 4));
        Assert.Equal(2, State().Previews.Count);

        List(("main", 1));

        Assert.Equal("pushed", State().Previews.Single().Preview!.Branch);
    }

    [Fact]
    public void A_preview_takes_over_no_other_app_and_there_are_at_most_three()
    {
        World.Ask(AppCalls.Deploy(Shop with { Name = Fix })).Open();
        Assert.Equal(AppCalls.Conflict, Assert.Throws<Refusal>(() => Push(1, "fix")).Code);
        Assert.All(["$(id);<b>", "修正", new string('-', 200)],
            one => Assert.True(AppNames.IsValid(Push(1, one).App)));
        Assert.Equal(Refusal.OverLimit, Assert.Throws<Refusal>(() => Push(1, "fourth")).Code);

        Skip(PreviewRules.LifetimeMs);

        Assert.Equal((0, 1), (State().Previews.Count, Live(Fix).Version));
    }

    [Fact]
    public void A_year_of_pushes_and_branches_stays_bounded_and_a_removal_leaves_nothing()
    {
        var sizes = new List<(int Rows, long Bytes)>();
        for (var day = 0; day < 365; day += 3)
        {
            foreach (var branch in (string[])["main", $"day-{day}"])
            {
                Push(day, branch);
                var job = Claim()!;
                World.Ask(BuildCalls.Report(job.Claim, 0, new('x', 20_000))).Open();
                Deploy(job, Shop with { Name = job.Build.App }).Open();
                World.Ask(BuildCalls.Finish(job.Claim, null)).Open();
            }
            Skip(3 * TimeSpan.MillisecondsPerDay);
            // The tombstones of the previews' users and the events have limits of their own.
            var rows = World.Rows.Under("").Where(row => row.Key.Split('/')[0] is not ("user-deleted" or "alert"))
                .ToList();
            sizes.Add((rows.Count, rows.Sum(row => row.Bytes)));
        }

        Assert.Equal(sizes[40].Rows, sizes[^1].Rows);
        Assert.InRange(sizes[^1].Bytes, 0, Math.Min(sizes[40].Bytes + 2_000, 300_000));
        World.Ask(AppCalls.Remove("shop", withData: true)).Open();
        Assert.All(World.Rows.Under(""), row => Assert.DoesNotMatch("app-(build|source|p|heads|manifest)", row.Key));
    }

    [Fact]
    public void A_dry_run_neither_creates_a_preview_nor_prolongs_one()
    {
        var plan = BuildCalls.Submit(new("shop", "dev") { Branch = "fix", Commit = Commit(1), Flags = ["--dry-run"] });
        Assert.Equal(Refusal.Invalid, World.Ask(plan).Code);
        Push(1, "fix");
        Skip(PreviewRules.LifetimeMs / 2);
        World.Ask(plan).Open();
        Skip(PreviewRules.LifetimeMs / 2);
        Assert.Equal(Fix, Assert.Single(Events(NetworkEvent.PreviewRemoved)).Subject);
    }

    [Theory]
    [InlineData("main", true)]
    [InlineData("fix", false)]
    public void A_previews_build_reaches_only_the_private_addresses_that_were_named(string branch, bool reachesOthers)
    {
        var listed = Array.ConvertAll(
            ["https://npm.test", "https://10.0.0.1", "https://10.0.0.2"], text => OutboundOrigin.Parse(text)!);
        Configure(new() { Previews = new() { Outbound = ["https://10.0.0.1"] } });
        Push(1, branch);

        var named = new BuildCommand(Claim()!, null).Complete(new([], [])).PrivateOrigins;

        Assert.Equal([true, true, reachesOthers], listed.Select(new OutboundRules(listed).WithPrivate(named).Covers));
    }

    [Fact]
    public void A_rollback_does_not_bring_back_outbound_access()
    {
        foreach (var outbound in (string[][])[["https://pay.test"], []])
        {
            Configure(new() { Previews = new() { Outbound = outbound } });
            Push(1, "fix");
            Build(Open);
        }
        Assert.Equal(Refusal.Denied, World.Ask(AppCalls.Rollback(Fix)).Code);
    }

    [Fact]
    public void After_a_theft_the_password_is_replaced_and_the_other_secrets_are_listed()
    {
        Push(1, "fix");
        Build(Open);
        var (stolen, repository) = (Live(Fix).PasswordHash, State().Source!.Repository!);
        World.Entropy = 1;
        var keys = World.Account.Keys;
        keys.Publish(new KeyWorld(members: 1, keys.Current.Newest).Rotate(), keys.View);

        for (var kind = SecretKind.AdminTokens; kind <= SecretKind.Apps; kind++)
            World.Ask(CompromiseCalls.Replace(1)).Open();

        Assert.NotEqual(repository.HookSecret, State().Source!.Repository!.HookSecret);
        Assert.NotEqual(stolen, Live(Fix).PasswordHash);
        Assert.Equal(AppPassword.HashOf(State().Source!.Previews!.Password!), Live(Fix).PasswordHash);
        var last = Page(Page(null).Next);
        Assert.Matches("shop/NPM_TOKEN.*registry.test.*webhook.*SERVICE_", string.Concat(last.Names));
        Assert.Null(last.Next);

        ExposedSecrets Page(string? next)
            => CompromiseJson.Default.Decode<ExposedSecrets>(World.Ask(CompromiseCalls.List(SecretKind.Apps, next)));
    }
}
