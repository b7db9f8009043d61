using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class DeployTokenTests : RegistryTest
{
    static readonly AccessKeyOwner Token = AccessKeyOwner.Deployer("shop");
    static readonly AppBinding Photos = new("PHOTOS", BindingKind.Bucket, "photos", "shop/");

    [Fact]
    public void It_creates_its_own_app_only_and_without_rights()
    {
        Refused(Refusal.Denied, AppCalls.Deploy(Shop with { Name = "bank" }, Token));
        Refused(Refusal.Denied, AppCalls.Deploy(ShopWith(Photos), Token));
        Assert.Equal(1, Deploy(Shop with { Http = new(true, [], []) }, Token).App.Version);
    }

    [Fact]
    public void It_keeps_or_narrows_the_rights_of_the_live_version()
    {
        Deploy(ShopWith(Photos));
        Deploy(ShopWith(Photos with { Name = "SMALL", Prefix = "shop/small/" }), Token);
        Assert.Contains("bindings.PHOTOS", Refused(Refusal.Denied, AppCalls.Deploy(ShopWith(Photos), Token)));
    }

    [Fact]
    public void Each_gain_is_named()
    {
        (string Setting, AppManifest Next)[] gains =
        [
            ("bindings.PHOTOS", ShopWith(Photos with { CanWrite = true })),
            ("bindings.PHOTOS", ShopWith(Photos with { Target = "payroll" })),
            ("bindings.PHOTOS", ShopWith(Photos with { Kind = BindingKind.Queue })),
            ("triggers", Shop with { Triggers = [new(TriggerKind.Topic, "#")] }),
            ("site.bucket", Shop with { Site = new() { Bucket = "photos" } }),
            ("http.public", Shop with { Http = new(true, [], []) }),
            ("http.hosts", Shop with { Http = new(false, ["bank.test"], []) }),
            ("outbound", Shop with { Outbound = ["*"] }),
            ("process, database", Shop with { Process = new() { HasDatabase = true } }),
            ("process, volume", Shop with { Process = new() { Volumes = ["/data"] } }),
            ("limits.volume", Shop with { Limits = AppLimits.Default with { VolumeBytes = 11L << 30 } }),
        ];
        Assert.All(gains, gain => Assert.EndsWith($"changes {gain.Setting}",
            Assert.Throws<Refusal>(() => DeployTokenRules.Check("shop", ShopWith(Photos), gain.Next)).Message));
        var limited = Shop with { Function = new("", "", "role", "", new("", "", 0)) };
        Assert.Throws<Refusal>(() => DeployTokenRules.Check("shop", limited, Shop));
    }
}
