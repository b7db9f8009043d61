using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The rights and flags of builds of Compose files.</summary>
public sealed class StackBuildTests : BuildTest
{
    static readonly ServiceMount Data = new(MountKind.Volume, "/data") { Source = "volumes/db" };
    static readonly StackService Db = Service("db") with { Mounts = [Data] };

    ComposeChoices Choices => Live().Manifest.Process!.Stack!.Choices!;

    [Fact]
    public void An_approved_service_may_not_return_with_more_than_was_shown()
    {
        var added = Service("x") with { User = "500" };
        var approve = BuildCalls.Approve(new("shop", "a") { Number = 1 });
        World.Apply(AppCalls.Deploy(Stack(null, Db)));
        World.Ask(BuildCalls.Submit(new("shop", "dev") { Commit = Commit(1) })).Open();
        Assert.Contains("user 500", Build(Stack(null, Db, added)).Gains!["services.x"]);

        foreach (var sent in (StackService[])[added with { Mounts = [Data] }, added with { User = "0" }, added])
        {
            World.Ask(approve).Open();
            Assert.Equal(sent != added, Build(Stack(null, Db, sent)).State == BuildState.Held);
        }
    }

    [Fact]
    public void Each_gain_of_a_service_is_listed_with_its_value()
    {
        World.Apply(AppCalls.Deploy(Stack(null, Db, Service("x") with { DroppedCapabilities = ["CHOWN"] })));
        Push();

        var gains = Build(Stack(null, Db, Service("x") with { Mounts = [Data], MemoryBytes = 3L << 30 })).Gains!;

        Assert.Equal(["services.x.volumes volumes/db", "services.x.cap_drop none", "services.x.mem_limit 3072 MiB"],
            gains.Select(one => $"{one.Key} {one.Value}"));
    }

    [Theory]
    [InlineData(true, "db:80", false)]
    [InlineData(true, "db:81", true)]
    [InlineData(false, "db:80", true)]
    public void Choices_are_trusted_only_as_an_administrator_has_made_them(bool isByAdmin, string sent, bool isDoubted)
    {
        World.Apply(AppCalls.Deploy(Stack(new() { EnvFiles = ["prod.env"] }, Db)));
        World.Ask(BuildCalls.Submit(
            new("shop", "dev") { Commit = Commit(1), IsByAdmin = isByAdmin, Flags = ["--web=db:80"] })).Open();

        Build(Stack(new() { Web = sent, IsFromToken = true }, Db));
        World.Settle();

        Assert.Equal((sent, isDoubted, isDoubted), (Choices.Web, Choices.IsFromToken, Choices.EnvFiles is []));
    }

    [Fact]
    public void A_local_deploy_replaces_the_flags_that_were_kept_for_builds()
    {
        Configure(new() { Flags = ["--web=a:80", "--no-build"] });
        World.Apply(AppCalls.Deploy(Stack(new() { Web = "db:80" }, Db)));
        Assert.Equal(["--no-build"], State().Source!.Flags);
    }

    [Fact]
    public void Later_builds_get_the_web_service_and_the_file_in_its_folder_also_after_a_local_deploy()
    {
        var choices = new ComposeChoices { Web = "db:80", Files = ["prod.yaml"] };
        string[] flags = ["--web=db:80", "--file=deploy/prod.yaml"];
        World.Ask(BuildCalls.Submit(new("shop", "a") { Commit = Commit(1), IsByAdmin = true, Flags = flags })).Open();
        Build(Stack(choices with { IsFromToken = true }, Db));
        World.Settle();
        World.Skip(3);
        Assert.False(Choices.IsFromToken);

        World.Apply(AppCalls.Deploy(Stack(choices, Db)));
        Push(2);

        Assert.Equal(flags, Claim()!.Source.Flags);
    }

    [Fact]
    public void A_build_changes_the_variables_of_a_local_deploy_only_once_that_is_confirmed()
    {
        World.Apply(AppCalls.Deploy(With("canary")));
        Push();
        var job = Claim()!;
        Assert.Matches("^(?!.*canary).*change KEY,", Deploy(job, With("generated")).Message);
        World.Ask(BuildCalls.Finish(job.Claim, "refused")).Open();

        World.Ask(BuildCalls.Repeat(new("shop", "dev") { Number = 1, Flags = ["--force"] })).Open();
        Assert.Equal(2, Build(With("generated")).Version);
        World.Settle();
        World.Skip(3);
        Push(2);
        Assert.Equal(3, Build(With("committed")).Version);

        static AppManifest With(string value)
            => Stack(null, Db with { Environment = new Dictionary<string, string> { ["KEY"] = value } });
    }

    [Fact]
    public void A_preview_begins_with_the_grants_of_its_app()
    {
        World.Apply(AppCalls.Deploy(Stack(null, Db)));
        Configure(new() { Previews = new() });
        Push(1, "fix");

        var preview = Live(Build(Stack(null, Db)).App);

        Assert.Equal(ContainerGrant.Full, preview.Manifest.Process!.Stack!.Services[0].Grant);
    }

    static StackService Service(string name) => new(name, name)
    { Image = new([], [name], new Dictionary<string, string>(), "/", null, "linux-x64") };

    static AppManifest Stack(ComposeChoices? choices, params StackService[] services) => new()
    { Name = "shop", Process = new() { IsStrict = true, Stack = new(services) { Choices = choices } } };
}
