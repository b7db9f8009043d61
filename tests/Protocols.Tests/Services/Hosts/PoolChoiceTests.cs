using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Tests.Services.Apps;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Tests.Services.Hosts.PoolWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

public sealed class PoolChoiceTests
{
    const string Other = "other";

    static readonly AppManifest Manifest = new() { Name = Shop, Process = Stateless };

    readonly PoolWorld _world = new();
    readonly Bytes32[] _web, _other;

    public PoolChoiceTests() => (_web, _other) = (_world.Join(2), _world.Join(2, Other));

    [Fact]
    public void Deploys_rollbacks_and_secrets_keep_the_pool()
    {
        Assert.Contains(_world.Apply(Deploy(Stateless, " Web ")).Notes, note => note.Contains("can read and change"));
        foreach (var change in (Call[])[AppCalls.Deploy(Manifest, AccessKeyOwner.Deployer(Shop, null)),
            AppCalls.Rollback(Shop), AppCalls.SetSecret(Shop, "KEY", "value"), ProcessCalls.Restart(Shop)])
        {
            var before = _world.Plan().Live;
            Assert.Empty(_world.Apply(change).Notes);
            Assert.NotEqual(before, _world.Plan().Live);
            Assert.Equal(Web, _world.App().Pool);
            Assert.Contains(_world.Home(), _web);
        }
    }

    [Theory]
    [InlineData(Other, Refusal.Denied)]
    [InlineData(PoolNames.Members, Refusal.Denied)]
    [InlineData(Web, "")]
    public void A_deploy_token_cannot_change_the_pool(string pool, string code)
    {
        _world.Apply(Deploy(Stateless));
        var answer = _world.Ask(AppCalls.Deploy(Manifest, AccessKeyOwner.Deployer(Shop, null), new() { Pool = pool }));
        Assert.Equal(code, answer.Code ?? "");
    }

    [Fact]
    public void A_build_gets_the_pool_with_which_an_administrator_submitted_it_whatever_it_asks_for()
    {
        var build = Upload() with { Flags = ["--pool=web"] };
        Assert.Equal(Refusal.Denied, _world.Ask(BuildCalls.Submit(build with { IsByAdmin = false })).Code);
        Assert.Equal(Refusal.Denied, _world.Ask(BuildCalls.Submit(build with { Commit = new('1', 40) })).Code);

        Build(build, asked: PoolNames.Members);
        Assert.Equal(Web, _world.App().Pool);
        Assert.Empty(AppSource.Require(_world.Table, Shop).Flags);

        Build(Upload(), asked: Other);
        Assert.Equal(Web, _world.App().Pool);
    }

    [Fact]
    public void A_preview_stays_in_the_pool_of_its_app()
    {
        _world.Apply(Deploy(Stateless));
        _world.Ask(BuildCalls.Configure(Shop, new() { Branch = "main", Previews = new() }, "ada")).Open();
        Build(Upload() with { Branch = "fix", Commit = new('1', 40), IsByAdmin = false }, asked: Other);
        var preview = PreviewRules.NameOf(Shop, "fix");

        Assert.Contains(_world.Home(preview), _web);
        Assert.Equal(Refusal.Invalid, _world.Ask(ProcessCalls.Move(preview, Other)).Code);
        Assert.Equal(AppCalls.Conflict, _world.Ask(ProcessCalls.Move(Shop, Other)).Code);
    }

    [Fact]
    public void A_branch_stays_in_the_pool_of_its_origin_and_is_not_made_during_a_move()
    {
        _world.Apply(Deploy(Volume));
        _world.Open();
        var plan = DatabaseJson.Default.Decode<RestorePlan>(_world.Ask(DatabaseCalls.Locate(Shop, new())));
        var branch = DatabaseToolCalls.Branch("copy", new(plan, [], plan.Database.Head));
        _world.Ask(ProcessCalls.Move(Shop, Other)).Open();
        Assert.Equal(AppCalls.Conflict, _world.Ask(branch).Code);
        _world.Settle();

        _world.Apply(branch, "copy");

        Assert.Contains(_world.Home("copy"), _other);
        Assert.All([Shop, "copy"],
            app => Assert.Equal(AppCalls.Conflict, _world.Ask(ProcessCalls.Move(app, Web)).Code));
    }

    [Fact]
    public void Only_process_apps_can_be_in_a_pool()
    {
        var wasm = new AppManifest { Name = Shop, Main = "index.js" };
        Assert.Equal(Refusal.Invalid, _world.Ask(AppCalls.Deploy(wasm, options: new() { Pool = Web })).Code);
        _world.Ask(AppCalls.Deploy(wasm)).Open();
        Assert.Equal(Refusal.Invalid, _world.Ask(ProcessCalls.Move(Shop, Web)).Code);
        _world.Apply(Deploy(Stateless));

        Assert.All([AppCalls.Deploy(wasm), AppCalls.Rollback(Shop, 1)],
            call => Assert.Contains("`quil app move shop --pool members`", _world.Ask(call).Message));
    }

    [Fact]
    public void A_pool_needs_a_host()
    {
        Assert.EndsWith("web, other, members", _world.Ask(Deploy(Stateless, "wbe")).Message);

        _world.Apply(Deploy(Stateless, PoolNames.Members));

        Assert.DoesNotContain(_world.Rows.Under("app"), row => Encoding.UTF8.GetString(row.Value!).Contains("Pool"));
    }

    [Fact]
    public void A_volume_moves_between_the_members_and_two_pools_without_losing_a_write()
    {
        _world.Apply(Deploy(Volume, pool: null));
        foreach (var (pool, machines) in ((string, Bytes32[])[])
            [(Web, _web), (Other, _other), (PoolNames.Members, ProcessWorld.Members)])
        {
            var (writer, before) = (_world.Open(), _world.App().Pool);
            var update = AppCalls.ReadUpdate(_world.Ask(ProcessCalls.Move(Shop, pool)));
            _world.Step(_world.Plan().FirstCandidate()!);
            // The old primary replicates its last commit before the new one may start.
            Assert.Equal(InstanceGoal.Prepare, _world.Plan().FirstCandidate()!.Goal);
            Assert.True(_world.TryWrite(writer));
            Assert.Equal(before, _world.App().Pool);

            _world.Settle();

            Assert.False(_world.TryWrite(writer));
            Assert.Equal(PoolNames.Parse(pool), _world.App().Pool);
            Assert.Equal(2, HostRoles.MachinesOf(_world.Plan()).Count());
            Assert.Empty(HostRoles.MachinesOf(_world.Plan()).Except(machines));
            Assert.Equal(before is not null, update.Notes.Any(note => note.Contains("change the secrets")));
        }
        Assert.Equal((3, 0), (_world.Written(), HostedApps.CountInstances(_world.Table)));
        Assert.Empty(_world.Rows.Under("app-standby/"));
    }

    [Fact]
    public void An_app_stays_where_it_is_if_its_move_fails()
    {
        _world.Apply(Deploy(Volume));
        var primary = _world.Plan().Primary();
        _world.Ask(ProcessCalls.Move(Shop, Other)).Open();

        while (_world.Plan().FirstCandidate() is { } candidate)
            _world.Report(candidate, new(InstanceState.Declined) { Error = "no room" });

        Assert.Equal((Web, primary), (_world.App().Pool, Assert.Single(_world.Plan().Instances)));
        Assert.Contains("of the pool other", ProcessRows.LastOutcome(_world.Table, _world.App().Serial)!.Error);
    }

    [Fact]
    public void What_a_host_writes_during_a_move_that_fails_counts_as_a_hosts_content()
    {
        _world.Apply(Deploy(Volume, pool: null));
        _world.Open();
        Assert.False(DatabaseRows.Require(_world.Table, Shop).WasHosted);
        _world.Ask(ProcessCalls.Move(Shop, Web)).Open();
        _world.Step(_world.Plan().FirstCandidate()!);
        _world.Step(_world.Plan().Primary()!);
        Assert.True(_world.TryWrite(_world.Open()));

        _world.Ask(ProcessCalls.Cancel(Shop)).Open();
        _world.Settle();

        Assert.Contains(_world.Home(), ProcessWorld.Members);
        Assert.True(DatabaseRows.Require(_world.Table, Shop).WasHosted);
    }

    [Fact]
    public void An_app_can_be_moved_out_of_a_pool_whose_hosts_are_lost()
    {
        _world.Apply(Deploy(Volume));
        _world.Down.UnionWith(_web);
        _world.Skip(10);

        _world.Apply(ProcessCalls.Move(Shop, PoolNames.Members));

        Assert.Contains(Assert.Single(_world.Plan().Members()), ProcessWorld.Members);
        Assert.Null(_world.App().Pool);
    }

    [Fact]
    public void A_host_cannot_keep_an_app_that_has_left_by_never_stopping_it()
    {
        _world.Apply(Deploy(Stateless));
        _world.Ask(ProcessCalls.AddOneOff(Shop, isExclusive: false)).Open();
        _world.Ask(ProcessCalls.Move(Shop, Other)).Open();
        while (_world.Plan().FirstCandidate() is { } candidate)
            _world.Step(candidate);
        _world.Skip(60);
        Assert.Equal(2, _world.Plan().Instances.Count(one => one.Goal == InstanceGoal.Stop));

        _world.Skip(70);

        Assert.Empty(HostRoles.MachinesOf(_world.Plan()).Except(_other));
        Assert.Null(_world.Plan().StopBy);
    }

    [Fact]
    public void A_deploy_is_checked_against_the_hosts_of_its_pool()
    {
        var process = Stateless with { Runtimes = [new("node", "22.1.0", [])] };
        var support = new HostSupport(8, new(null, "linux-arm64", []), new(true, true));
        _world.Ask(_web[0], HostSupport.Report(support)).Open();
        Assert.Equal(new(Web, "linux-arm64"), Fit(Web));

        _world.Ask(_web[1], HostSupport.Report(support)).Open();
        _world.Apply(Deploy(Stateless));

        Assert.Contains("node 22.1.0 is not on", Fit(chosen: null).Problem);
        Assert.Equal(new(Pool: null), Fit(PoolNames.Members));

        PoolFit Fit(string? chosen) => AppCalls.Read<PoolFit>(_world.Ask(AppCalls.CheckPool(Shop, chosen, process)));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("""{"Level":8}""")]
    [InlineData("""{"Level":8,"Processes":{"Problem":null,"Platform":"x","Runtimes":[null]},STACKS}""")]
    [InlineData("""{"Level":8,"Processes":{"Problem":null,"Platform":"../x","Runtimes":[]},STACKS}""")]
    [InlineData("""{"Level":8,"Processes":{"Problem":"LONG","Platform":"x","Runtimes":[]},STACKS}""")]
    public void A_malformed_report_of_a_host_is_refused(string json)
    {
        json = json.Replace("STACKS", "\"Stacks\":{\"HasVolumes\":true,\"HasServices\":true}")
            .Replace("LONG", new string('x', 100_000));
        var call = new Call(HostSupport.Service, HostSupport.ReportAction, Call.Root, "", Encoding.UTF8.GetBytes(json));
        Assert.True(_world.Ask(_web[0], call).IsRefusal);
        Assert.Null(HostSupport.Find(_world.Table, _web[0]));
    }

    static BuildRow Upload() => new(Shop, "ada") { Archive = new("tar", "1", 1), IsByAdmin = true };

    void Build(BuildRow build, string asked)
    {
        _world.Ask(BuildCalls.Submit(build)).Open();
        var job = BuildCalls.Read<BuildOffer>(_world.Ask(BuildCalls.Claim(ProcessWorld.Members[0], "n1", null))).Job!;
        var (app, deployer) = (job.Build.App, AccessKeyOwner.Deployer(job.Build.App, job.Claim));
        _world.Apply(AppCalls.Deploy(Manifest with { Name = app }, deployer, new() { Pool = asked }), app);
        _world.Ask(BuildCalls.Finish(job.Claim, null)).Open();
    }
}
