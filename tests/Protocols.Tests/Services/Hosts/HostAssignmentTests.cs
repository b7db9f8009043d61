using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Tests.Services.Hosts.HostedWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>What a host is given, and when that ends.</summary>
public sealed class HostAssignmentTests : HostedTest
{
    [Fact]
    public void A_host_gets_its_apps_with_their_secrets_but_no_password_policy_or_key_of_members()
    {
        var manifest = ManifestOf(Shop, "own", true) with { Bindings = [new("JOBS", BindingKind.Bucket, "jobs")] };
        World.Deploy(manifest, Web).Open();
        World.Settle(Shop);
        var ofMembers = AppAwsVariables.Of(World.Account, World.App(Shop))["AWS_SECRET_ACCESS_KEY"];
        var answers = World.WebHosts.Select(host => World.Ask(host, HostedCalls.Assignment(new(0))))
            .Append(World.Ask(Host, ProcessCalls.GetApp(World.Caller(Shop))));

        var seen = string.Concat(answers.Select(answer => Encoding.UTF8.GetString(answer.Output)));

        Assert.All([Marker, Bank, Office, ofMembers, "s3:GetObject"],
            secret => Assert.DoesNotContain(secret, seen, StringComparison.Ordinal));
        var app = Given(Host, Shop);
        Assert.Equal(("own", "own", "jobs"), (app.Secrets["SECRET"],
            app.Manifest.Process!.Stack!.Services[0].Environment["PASSWORD"], app.AwsVariables!["JOBS"]));
        Assert.DoesNotContain(Shop, World.Assignment(World.Bystander()).Apps.Names!);
        Assert.Equal(10, HostedCalls.Read<AppFile>(
            World.Ask(HostedCalls.AdmitArchive(World.Standby(Shop), ArchiveOf(Shop)))).Size);
        Refused(Refusal.Denied, HostedCalls.AdmitArchive(Host, ArchiveOf(Bank)));
    }

    [Fact]
    public void An_assignment_has_only_what_has_changed_and_comes_in_pages()
    {
        var host = World.VaultHosts[0];
        World.Ask(PoolCalls.Remove(World.VaultHosts[1])).Open();
        var vars = Enumerable.Range(0, 8).ToDictionary(index => $"V{index}", _ => new string('v', 4_000));
        for (var index = 0; index < 12; index++)
            World.Deploy(ManifestOf($"app{index}", "", false) with { Vars = vars }, Vault).Open();

        var first = World.Assignment(host).Apps;
        var second = World.Assignment(host, first.Revision).Apps;

        Assert.Equal((true, false, 13), (first.HasMore, second.HasMore, first.Names!.Count));
        Assert.Equal(first.Names.Order(), first.Changed.Concat(second.Changed).Select(app => app.Name).Order());
        Assert.Empty(World.Assignment(host, second.Revision).Apps.Changed);
    }

    [Fact]
    public void The_host_of_an_app_that_does_not_run_keeps_its_copy_and_finishes_its_snapshot()
    {
        var (host, draft) = (Host, World.BeginSnapshot(Shop));
        World.Ask(AppCalls.SetDisabled(Shop, true)).Open();
        World.Settle(Shop);

        Assert.Empty(Given(host, Shop).Plan!.Instances);
        Assert.Empty(World.Assignment(host, 0, World.Lease(Shop).Serial).Dispensable);
        World.Upload(host, draft.Import!);
        Refused(AppLeases.Fenced, host, DatabaseCalls.Append(new(World.Lease(Shop), null)));
    }

    [Fact]
    public void A_copy_is_dispensable_only_while_the_app_runs_on_an_intact_history_or_once_it_is_removed()
    {
        var (host, serial, rows) = (World.Bystander(), World.Lease(Shop).Serial, World.Rows);
        Assert.Equal([serial], World.Assignment(host, 0, serial, long.MaxValue).Dispensable);
        Assert.Empty(World.Assignment(Host, 0, serial).Dispensable);
        (Bytes32, Call)[] doubts =
        [
            (Host, DatabaseCalls.ReportDamage(new(World.Database(Shop), World.Newest(Shop), 0))),
            (Host, ProcessCalls.Report(World.Caller(Shop), new(InstanceState.Crashed))),
            (World.Standby(Shop), ProcessCalls.ReportStandby(Shop, default, "", InstanceStatus.Pending)),
        ];
        foreach (var (caller, call) in doubts)
        {
            World.Ask(caller, call).Open();
            Assert.Empty(World.Assignment(host, 0, serial).Dispensable);
            World.Rows = rows;
        }

        World.Ask(AppCalls.Remove(Shop, withData: false)).Open();
        Assert.All(World.WebHosts, one => Assert.Equal([serial], World.Assignment(one, 0, serial).Dispensable));
        Assert.DoesNotContain(serial,
            World.Transact(tx => World.WebHosts.SelectMany(one => HostRoles.AppsOf(tx, one))));
    }

    [Fact]
    public void A_key_names_its_host_and_ends_with_it()
    {
        var (host, standby) = (Host, World.Standby(Shop));
        var (own, other) = (Given(host, Shop).AwsVariables!, Given(standby, Shop).AwsVariables!);
        Assert.Equal(("app-shop", own["AWS_SECRET_ACCESS_KEY"], true),
            (Find(own)!.User, Find(own)!.Secret, Find(own)!.IsOfHost));
        Assert.NotEqual(Find(own)!.Secret, Find(other)!.Secret);
        Assert.Equal([true, false, false], new[] { own, other, AppAwsVariables.Of(World.Account, World.App(Shop)) }
            .Select(one => AppKeyId.IsOfHost(World.Account, one["AWS_ACCESS_KEY_ID"], host)));
        var version = World.Transact(Users.Version);

        World.Ask(PoolCalls.Remove(host)).Open();

        Assert.Null(Find(own));
        Assert.NotNull(Find(other));
        Assert.True(World.Transact(Users.Version) > version, "open MQTT connections look their keys up again");
    }

    [Fact]
    public void After_a_move_the_old_host_can_only_stop_its_instance()
    {
        const string Blog = "blog";
        var manifest = ManifestOf(Blog, "own", false);
        World.Deploy(manifest with { Process = manifest.Process! with { HasDatabase = false } }, Web).Open();
        World.Settle(Blog);
        var old = ProcessRequest.Of(Blog, World.Plan(Blog).Instances[0], "");
        var key = Given(old.Member, Blog).AwsVariables!;
        World.Move(Blog, Vault).Open();
        World.Settle(Blog, switches: false);
        var next = ProcessRequest.Of(Blog, World.Plan(Blog).FirstCandidate()!, "");
        Assert.NotNull(Find(AppCalls.ReadApp(World.Ask(next.Member, ProcessCalls.GetApp(next))).AwsVariables!));
        var version = World.Transact(Users.Version);

        World.Ask(next.Member, ProcessCalls.Switch(next, null)).Open();

        var leaving = Given(old.Member, Blog);
        Assert.Equal((0, 0, InstanceGoal.Stop),
            (leaving.Secrets.Count, leaving.AwsVariables!.Count, Assert.Single(leaving.Plan!.Instances).Goal));
        Refused(Refusal.Denied, HostedCalls.AdmitArchive(old.Member, ArchiveOf(Blog)));
        World.Ask(old.Member, ProcessCalls.Report(old, new(InstanceState.Stopped))).Open();
        Assert.DoesNotContain(Blog, World.Assignment(old.Member).Apps.Names!);
        Assert.Null(Find(key));
        Assert.True(World.Transact(Users.Version) > version, "open MQTT connections look their keys up again");
    }

    [Fact]
    public void No_binding_reaches_the_files_and_histories_of_apps() => Assert.Equal(Refusal.Invalid, World.Deploy(
        ManifestOf(Shop, "", true) with { Bindings = [new("ALL", BindingKind.Bucket, AppNames.Bucket)] }, Web).Code);

    [Fact]
    public void Histories_that_share_objects_stay_in_one_pool()
    {
        const string Copy = "copy";
        var (origin, snapshot) = (World.Database(Notes), World.Newest(Notes));
        World.Ask(DatabaseToolCalls.Branch(Copy, new(new(origin, snapshot, 0), [], snapshot.Position))).Open();
        World.Settle(Copy);
        World.Ask(HostedCalls.AdmitRead(World.Primary(Copy), DatabaseObjects.PrefixOf(origin.Id))).Open();
        Assert.Equal(AppCalls.Conflict, World.Move(Copy, Vault).Code);
        Assert.Equal(AppCalls.Conflict, World.Move(Notes, null).Code);

        World.Ask(AppCalls.Remove(Notes, withData: false)).Open();
        World.Ask(HostedCalls.AdmitRead(World.Primary(Copy), DatabaseObjects.PrefixOf(origin.Id))).Open();
        Assert.Equal(AppCalls.Conflict, World.Deploy(ManifestOf(Notes, "", false), Vault).Code);
        Assert.Equal(AppCalls.Conflict, World.Move(Copy, Vault).Code);

        World.Ask(AppCalls.Remove(Notes, withData: true)).Open();
        Assert.Contains("a deleted app", World.Move(Copy, Vault).Message);
        var point = new BranchPoint(new(World.Database(Copy), snapshot, 0), [], snapshot.Position);
        World.Ask(DatabaseToolCalls.Branch("second", point)).Open();
        World.Ask(AppCalls.Remove("second", withData: true)).Open();
        World.Move(Copy, null).Open();
    }

    [Fact]
    public void An_app_token_cannot_leave_a_pool_by_a_removal()
    {
        var token = AccessKeyOwner.Deployer(Notes, isManager: true);
        Assert.Equal(Refusal.Denied, World.Ask(AppCalls.Remove(Notes, withData: false, token)).Code);
        Assert.Equal(Refusal.Denied, World.Ask(AppCalls.Remove(Notes, withData: true, token, purges: true)).Code);

        World.Ask(AppCalls.Remove(Notes, withData: false)).Open();

        Assert.Equal(Refusal.Denied, World.Ask(AppCalls.Remove(Notes, withData: true, token, purges: true)).Code);
    }

    DeployedApp Given(Bytes32 host, string app) => World.Assignment(host).Apps.Changed.Single(one => one.Name == app);

    AccessKeyOwner? Find(IReadOnlyDictionary<string, string> variables)
        => AccessKeyOwner.Of(World.Ask(AccessKeyOwner.Question(World.Account, variables["AWS_ACCESS_KEY_ID"])!));
}
