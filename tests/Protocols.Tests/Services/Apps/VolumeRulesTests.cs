using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class VolumeRulesTests
{
    readonly ProcessWorld _world = new();

    [Theory]
    [InlineData("/", "replaces the code")]
    [InlineData("uploads", "absolute path")]
    [InlineData("", "absolute path")]
    [InlineData("/data/../app", "without ..")]
    [InlineData("/srv/files:/data", "colon")]
    [InlineData("/proc/1", "apart from /proc")]
    [InlineData("/run", "apart from /run/quil")]
    [InlineData("/etc/gitea", "apart from /etc")]
    public void A_path_that_cannot_be_kept_is_refused(string path, string rule)
        => Assert.Contains(rule, _world.Ask(Deploy(Keeping("/data", path))).Message);

    [Fact]
    public void A_member_of_the_previous_level_learns_that_volumes_are_known()
        => Assert.False(_world.Ask(ProcessCalls.Restart("") with { Action = "CheckVolumes" }).IsRefusal);

    [Fact]
    public void All_of_the_app_is_kept_only_from_source_and_at_level_9()
    {
        var whole = Keeping("/app");
        Assert.Contains("replaces the code", Assert.Throws<Refusal>(
            () => ImageStack.Arrange(whole, "shop:1", image: null, live: null)).Message);

        _world.Level = ChainLevel.Integrity;
        Assert.Contains("quil upgrade finish", _world.Ask(Deploy(whole)).Message);
    }

    [Fact]
    public void Nested_and_repeated_paths_count_once() => Assert.Equal(
        ["/data", "/data2"], VolumeFolders.Normalize([" /data2", "//data/", "/data/./git", "/data"]));

    [Fact]
    public void A_volume_needs_a_single_web_instance()
    {
        Assert.Contains("process.instances", _world.Ask(Deploy(Keeping("/data") with { Instances = 2 })).Message);
        _world.Apply(Deploy(Keeping("/data")));
        Assert.Contains("0 or 1", _world.Ask(Scale(2)).Message);
    }

    [Fact]
    public void A_first_volume_does_not_take_instances_from_a_scaled_app()
    {
        _world.Apply(Deploy(Web));
        _world.Apply(Scale(3));
        Assert.Contains("quil app scale shop web=1", _world.Ask(Deploy(Keeping("/data"))).Message);

        _world.Apply(Scale(1));
        _world.Apply(Deploy(Keeping("/data")));
        Assert.Equal(2, _world.App.Version);
    }

    [Fact]
    public void A_deploy_token_keeps_or_narrows_the_folders()
    {
        Check("/data/git");
        Assert.EndsWith("changes volume", Assert.Throws<Refusal>(() => Check("/data2")).Message);

        static void Check(string path) => DeployTokenRules.Check(
            Name, new() { Name = Name, Process = Keeping("/data") }, new() { Name = Name, Process = Keeping(path) });
    }

    [Fact]
    public void A_deploy_names_the_folders_that_it_drops()
    {
        _world.Apply(Deploy(Keeping("/data/git", "/app/uploads")));

        var notes = AppCalls.ReadUpdate(_world.Ask(Deploy(Keeping("/data")))).Notes;

        Assert.StartsWith("this version does not keep /app/uploads", Assert.Single(notes));
    }

    [Fact]
    public void A_standby_is_replaced_only_after_a_long_absence()
    {
        _world.Apply(Deploy(Keeping("/data")));
        var (primary, standby) = (_world.Plan.Primary()!.Member!.Value, _world.Plan.Standby!.Member);

        _world.Down.Add(standby);
        _world.Skip(90);
        Assert.Equal(standby, _world.Plan.Standby!.Member);
        _world.Skip(90);

        Assert.Distinct([primary, standby, _world.Plan.Standby!.Member]);
    }

    [Fact]
    public void A_member_that_hands_over_becomes_the_standby_at_once_if_no_other_can()
    {
        _world.Down.Add(Members[2]);
        _world.Apply(Deploy(Keeping("/data")));
        var first = _world.Plan.Primary()!;

        _world.Report(first, HandoverRules.Declined);
        _world.Settle();
        Assert.Equal(first.Member, _world.Plan.Standby?.Member);

        _world.Apply(ProcessCalls.ReportStandby(Name, first.Member!.Value, "node", HandoverRules.Declined));
        _world.Skip(90);
        Assert.Null(_world.Plan.Standby);
    }

    static AppProcess Keeping(params string[] paths)
        => Web with { Volumes = VolumeFolders.Normalize(paths), Archives = [new("app", "", 0)] };
}
