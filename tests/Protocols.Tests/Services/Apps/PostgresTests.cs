using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class PostgresTests
{
    const string Data = PostgresServer.DefaultData;

    readonly ProcessWorld _world = new();

    StackService Live => _world.App.Manifest.Process!.Stack!.Services.Single();

    long Head => Tool<DatabaseSummary>(DatabaseToolCalls.Describe(Name)).Database.Head.Sequence;

    [Theory]
    [InlineData("PostgreSQL", "postgres", "postgres:17")]
    [InlineData(" postgresql:18 ", "postgres", "postgres:18")]
    [InlineData("redis:8-alpine", "redis", "redis:8-alpine")]
    [InlineData("pgvector/pgvector:pg18", "postgres", "pgvector/pgvector:pg18")]
    [InlineData("r.test:5000/mysql", "mysql", "r.test:5000/mysql")]
    [InlineData("redis = valkey/valkey@sha256:ab", "redis", "valkey/valkey@sha256:ab")]
    [InlineData("postgres:", null, null)]
    [InlineData("postgres=", null, null)]
    [InlineData("postgres=a b", null, null)]
    [InlineData("postgres:18=a/b", null, null)]
    [InlineData("mongo:8", null, null)]
    public void An_add_on_is_named_with_a_version_or_an_image(string choice, string? name, string? image)
    {
        if (name is null)
        {
            Assert.Throws<Refusal>(() => AddOns.Named(choice));
            return;
        }
        var service = AddOns.Named(choice);
        Assert.Equal((name, image), (service.Name, service.Reference));
        Assert.Equal(image, AddOns.Named(AddOns.ChoiceOf(service)).Reference);
    }

    [Theory]
    [InlineData("postgres:17", "18", "postgres:18")]
    [InlineData("postgres", "18.1", "postgres:18.1")]
    [InlineData("r.test:5000/postgres:16.4-alpine@sha256:ab", "18", "r.test:5000/postgres:18-alpine")]
    [InlineData("postgres:17-alpine", "18-trixie", "postgres:18-trixie")]
    [InlineData("pgvector/pgvector:0.8.0-pg17", "18", "pgvector/pgvector:0.8.0-pg18")]
    [InlineData("postgis/postgis:17-3.5", "18", "postgis/postgis:18-3.5")]
    [InlineData("team/database:17", "18", null)]
    public void A_bare_version_keeps_the_kind_of_image(string present, string version, string? image)
        => Assert.Equal(image, PostgresServer.ReferenceFor(present, version));

    [Fact]
    public void A_deploy_that_would_not_open_the_data_is_refused_by_its_tag_and_by_its_image()
    {
        var live = Service(17);
        Assert.Matches("data of PostgreSQL 17.*postgres upgrade shop postgres:18", Hazard(Draft("postgres:18")));
        Assert.Matches("name postgres:17", Hazard(Draft("pgvector/pgvector:pg16")));
        Assert.Null(Hazard(Draft("postgres:latest")));
        Assert.NotNull(Hazard(Service(18) with { Reference = "postgres:17" }));
        Assert.Null(Hazard(Service(17) with { Reference = "pgvector/pgvector:pg17" }));

        live = PostgresServer.WithData(Data, Service(18));
        Assert.Matches($"PGDATA={Data}", Hazard(Service(18)));
        live = Service(17) with { Mounts = [], Command = ["sh", "-c", "pg_dump"] };
        Assert.Null(Hazard(live with { Image = Service(18).Image }));

        StackService Draft(string image) => live with { Reference = image, Image = null };

        string? Hazard(StackService next)
            => Record.Exception(() => StackHazards.RequireNone(Name, new([live]), new([next])))?.Message;
    }

    [Fact]
    public void An_upgrade_is_held_until_its_switch_and_outlasts_a_rollback_but_not_its_undo()
    {
        Start();
        _world.Apply(Deploy(Process(Service(17)) with { Web = "second" }));
        Assert.Matches("no major upgrade", _world.Ask(Upgrade(17)).Message);
        Assert.Matches("no upgrade", _world.Ask(AppCalls.FindUpgrade(Name)).Message);

        _world.Ask(Upgrade(18)).Open();
        Assert.True(VolumeRules.HoldsChanges(_world.Plan, _world.App.Manifest.Process!, log: null));
        _world.Settle();
        Assert.Equal(("postgres:18", Data), (Live.Reference, Live.Environment["PGDATA"]));
        Assert.Null(_world.Plan.Probation);

        _world.Apply(AppCalls.Rollback(Name));
        Assert.Equal(("serve", "postgres:18"), (_world.App.Manifest.Process!.Web, Live.Reference));

        _world.Apply(Undo());
        Assert.Equal(("serve", "postgres:17"), (_world.App.Manifest.Process!.Web, Live.Reference));
        Assert.Matches("no upgrade", _world.Ask(AppCalls.FindUpgrade(Name)).Message);
    }

    [Fact]
    public void An_undo_changes_the_data_and_the_live_image_in_one_transaction_that_can_be_repeated()
    {
        Start();
        _world.Apply(Upgrade(18));
        var (undo, before, primary) = (Undo(), Head, _world.Plan.Primary()!);

        _world.Ask(undo).Open();

        Assert.Equal((before + 1, "postgres:17"), (Head, Live.Reference));
        Assert.Equal((null, null), (_world.Plan.Rollout, _world.Plan.Probation));
        Assert.DoesNotContain(_world.Plan.Instances, one
            => one is { OwnsLog: true, Goal: not InstanceGoal.Stop } && one.Generation == primary.Generation);
        _world.Settle();
        var revision = _world.App.Revision;
        _world.Ask(undo).Open();
        Assert.Equal((before + 1, revision), (Head, _world.App.Revision));
        Assert.Equal(_world.App.Version, Assert.Single(_world.Plan.Serving()).Generation.Version);
    }

    [Fact]
    public void An_undo_that_another_upgrade_has_overtaken_changes_neither()
    {
        Start();
        _world.Apply(Upgrade(18));
        var late = Undo();
        _world.Apply(Upgrade(19));
        var before = Head;

        Assert.Equal(AppCalls.Conflict, _world.Ask(late).Code);

        Assert.Equal((before, "postgres:19"), (Head, Live.Reference));
    }

    [Fact]
    public void A_maintenance_runs_in_one_instance_and_the_others_return_afterwards()
    {
        Start();
        _world.Apply(Scale(3));

        _world.Ask(AppCalls.ChangePostgresPassword(Name)).Open();
        Assert.True(Assert.Single(_world.Plan.Candidates()) is { IsWeb: true, OwnsLog: true });
        _world.Settle();

        Assert.Equal((3, true), (_world.Plan.Serving().Count(), _world.Plan.Primary()!.HoldsServices));
    }

    [Fact]
    public void The_switch_to_a_new_password_withdraws_the_old_one()
    {
        Start();
        _world.Apply(Scale(3));
        _world.Ask(ProcessCalls.SharePassword(Caller(_world.Plan.Primary()!), "old")).Open();

        _world.Ask(AppCalls.ChangePostgresPassword(Name)).Open();
        Assert.Equal("old", _world.App.ServicePasswords[Name]);
        _world.Settle();

        Assert.Equal("", _world.App.ServicePasswords[Name]);
    }

    [Fact]
    public void The_services_of_code_that_is_scaled_to_zero_return_after_a_maintenance()
    {
        Start();
        _world.Apply(Scale(0));

        _world.Apply(AppCalls.ChangePostgresPassword(Name));

        Assert.True(Assert.Single(_world.Plan.MainInstances()).HoldsServices);
    }

    [Fact]
    public void Below_the_level_nothing_is_stored_that_an_older_leader_would_drop()
    {
        Start();
        _world.Level = ChainLevel.Defaults - 1;

        Call[] calls =
        [
            Upgrade(18), AppCalls.ChangePostgresPassword(Name), Deploy(Process(Service(18))),
            Deploy(Process(Service(17)) with { Web = null }),
        ];

        Assert.All(calls, call => Assert.Matches("needs chain level", _world.Ask(call).Message));
        Assert.Matches("for good", AppCalls.ReadUpdate(_world.Ask(AppCalls.Remove(Name, withData: true))).Notes[0]);
    }

    /// <summary>With the folders of the official images.</summary>
    static StackService Service(int major) => AddOns.Named($"postgres:{major}") with
    {
        Image = new([], ["postgres"], new Dictionary<string, string>
        {
            ["PG_MAJOR"] = $"{major}",
            ["PGDATA"] = major < 18 ? Data : $"/var/lib/postgresql/{major}/docker",
        }, "/", null, "linux-x64")
        { Volumes = [major < 18 ? Data : "/var/lib/postgresql"] },
    };

    static AppProcess Process(StackService service)
        => AddOns.Complete(Web with { Stack = new([service]), MustAnswer = true }, AppLimits.Default);

    void Start()
    {
        _world.Apply(Deploy(Process(Service(17))));
        _world.Ask(DatabaseToolCalls.Prepare(Name, wasHosted: false)).Open();
    }

    T Tool<T>(Call call) => DatabaseToolCalls.Read<T>(_world.Ask(call));

    Call Undo()
    {
        var import = Tool<DatabaseDeletion>(DatabaseToolCalls.BeginImport(Name));
        return DatabaseToolCalls.Replace(new(Name, import, new(0, 0, 0, ImageKind.Volume), new(import.Import!, 0, 0))
        { Undoes = AppCalls.Read<UpgradeMark>(_world.Ask(AppCalls.FindUpgrade(Name))) });
    }

    Call Upgrade(int major) => AppCalls.UpgradePostgres(
        Name, service: null, Service(major), AppCalls.Read<UploadLease>(_world.Ask(FileCleanup.BeginUpload())).Id);
}
