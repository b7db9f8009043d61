using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ContainerRulesTests : RegistryTest
{
    static readonly ImageConfig Image = new([], ["run"], new Dictionary<string, string>(), "/", null, "linux-x64")
    { User = "app", HasOwners = true };

    static readonly StackService Web = new("web", "shop:1") { Image = Image };

    static readonly AppProcess Tiers = Of(Web with { Networks = ["front"] },
        Web with { Name = "api", Networks = ["back", "front"] },
        Web with { Name = "db", Networks = ["back"], IsInternal = true });

    [Fact]
    public void The_set_id_programs_of_a_token_count_only_where_they_gain_nothing()
    {
        var live = Web with { Grant = ContainerGrant.Full };

        Assert.Equal(ContainerGrant.Token, Changed(live));
        Assert.Equal(ContainerGrant.Token, Changed(live with { User = "0", DroppedCapabilities = ["SETUID"] }));
        Assert.Equal(ContainerGrant.Full, Changed(live with { User = "root" }));
        Assert.Equal(ContainerGrant.Full, Changed(live with { NoNewPrivileges = false }));
        Assert.Equal(ContainerGrant.Full, GrantOf(live, Web, isByToken: true));
        Assert.True(ContainerSpec.For(ContainerGrant.Token) is { AllowsNewPrivileges: false, TrustsUserNames: false });
        Assert.False(ContainerSpec.For(ContainerGrant.Full, Web with { NoNewPrivileges = true }).AllowsNewPrivileges);

        static ContainerGrant? Changed(StackService had) => GrantOf(had, had with { Command = ["x"] }, isByToken: true);
    }

    [Fact]
    public void An_administrator_grants_all_but_not_to_a_copy_or_an_unchanged_service_without_a_grant()
    {
        var ofToken = Web with { Grant = ContainerGrant.Token };

        Assert.Equal(ContainerGrant.Full, GrantOf(ofToken, Web, isByToken: false));
        Assert.Equal(ContainerGrant.Token, GrantOf(ofToken, ofToken, isByToken: false));
        Assert.Null(GrantOf(Web, Web, isByToken: false));
        Assert.Equal(ServiceRules.BasicCapabilities, ContainerSpec.For(null).Capabilities);
    }

    [Fact]
    public void A_token_keeps_no_grant_in_a_version_that_gives_up_root_and_gains_no_capability()
    {
        var root = new AppProcess { Image = Image with { User = null }, Grant = ContainerGrant.Full };
        var live = Web with { Grant = ContainerGrant.Full };
        var hardened = Web with { DroppedCapabilities = ServiceRules.BasicCapabilities };

        Assert.Equal(ContainerGrant.Token, GrantOf(live with { User = "0" }, Web, isByToken: true));
        Assert.Equal(ContainerGrant.Token, GrantOf(live with { NoNewPrivileges = false }, Web, isByToken: true));
        Assert.Equal(ContainerGrant.Token, ContainerGrants.Apply(root, new() { Image = Image }, isByToken: true).Grant);
        Assert.Empty(ContainerSpec.For(ContainerGrant.Token, hardened).Capabilities);
    }

    [Fact]
    public void Limits_on_processors_are_checked_and_an_app_that_ignores_them_is_told()
    {
        Assert.Throws<Refusal>(() => StackRules.CheckService(Web with { Processors = 0.001 }));
        Assert.Contains("pids_limit",
            Assert.Single(StackNetworks.Warnings(Of(Web with { Threads = 9 }) with { IsStrict = false })));
    }

    [Fact]
    public void A_token_cannot_make_the_image_of_an_app_root()
    {
        var user = Shop with { Process = new() { Image = Image } };
        var root = Shop with { Process = new() { Image = Image with { User = null } } };
        var plain = Shop with { Process = new() { Web = "run" } };

        DeployTokenRules.Check("shop", root, user);
        Assert.Throws<Refusal>(() => DeployTokenRules.Check("shop", user, root));
        Assert.Throws<Refusal>(() => DeployTokenRules.Check("shop", plain, root));
        Assert.Equal(ContainerGrant.Token, ContainerGrants.Apply(user.Process, user.Process, isByToken: true).Grant);
    }

    [Theory]
    [InlineData("api", "api")]
    [InlineData("my-shop-api-1", "api")]
    [InlineData("my_shop-api-1.my_shop_front", "api")]
    [InlineData("api.my-shop_front", "api")]
    [InlineData("api.my-shop_back", null)]
    [InlineData("db", null)]
    public void A_service_resolves_the_names_of_its_own_networks(string host, string? service)
        => Assert.Equal(service, new StackNetworks("my-shop", Tiers).Find(host, ["front"])?.Name);

    [Fact]
    public void A_reverse_lookup_names_the_container()
    {
        byte[] header = [0, 1, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        var query = DnsQuery.Parse([.. header, .. Name("3.0.30.172.in-addr.arpa"), 0, 12, 0, 1])!;
        var (networks, expected) = (new StackNetworks("shop", Tiers), Name("shop-api-1.shop_front"));

        var answer = query.AnswerReverse(at => networks.FullNameOf($"{at}" == "172.30.0.3" ? "api" : "", ["front"]));

        Assert.Equal([(byte)expected.Length, .. expected], answer![^(expected.Length + 1)..]);
        Assert.Null(query.AnswerReverse(_ => networks.FullNameOf("db", ["front"])));

        static byte[] Name(string name)
            => Encoding.ASCII.GetBytes(string.Concat($"{name}.".Split('.').Select(one => (char)one.Length + one)));
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void A_new_app_is_strict_and_another_keeps_its_isolation(bool? isStrict, int warnings)
    {
        var build = new ProcessBuild("shop", Tiers with { IsStrict = null });
        var next = build.Resolve(Shop with { Process = Tiers with { IsStrict = isStrict } }, (_, all) => all).Process!;
        var db = new StackNetworks("shop", next).Apply(next.Stack!.Find("db")!);

        Assert.True(build.Resolve(null, (_, all) => all).Process!.IsStrict);
        Assert.Equal((isStrict, warnings), (next.IsStrict, StackNetworks.Warnings(next).Count()));
        Assert.Equal((isStrict == true, isStrict == true), (db.Networks is not null, db.IsInternal == true));
    }

    [Fact]
    public void Unusual_settings_of_images_work_or_are_refused_before_the_upload()
    {
        var service = Web with { Image = Image with { Entrypoint = [""], Volumes = ["/sys/fs/cgroup"] } };

        Assert.Equal(["run"], ServiceRules.CommandOf(service));
        Assert.Equal(["run"], InstanceSpecs.CommandOf(new() { Image = service.Image }, AppProcess.WebType));
        Assert.Empty(ServiceRules.MountsOf(service));
        Assert.Contains("below 65536",
            Assert.Throws<Refusal>(() => StackRules.CheckService(Web with { User = "100001" })).Message);
    }

    static AppProcess Of(params StackService[] services) => new() { Stack = new(services), IsStrict = true };

    static ContainerGrant? GrantOf(StackService live, StackService next, bool isByToken)
        => ContainerGrants.Apply(Of(live), Of(next), isByToken).Stack!.Services[0].Grant;
}
