using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>Every field of a manifest is either guarded by <see cref="DeployTokenRules"/>, with an example that they
/// refuse, or is declared free because it grants nothing.</summary>
public sealed class DeployTokenFieldTests
{
    static readonly ImageConfig Image = new([], ["run"], new Dictionary<string, string>(), "/", null, "linux-x64")
    { User = "app" };

    static readonly ServiceMount Data = new(MountKind.Volume, "/data") { Source = "volumes/data", IsReadOnly = true };
    static readonly AppBinding Photos = new("PHOTOS", BindingKind.Bucket, "photos", "shop/");
    static readonly AppTrigger Uploads = new(TriggerKind.Bucket, "photos", "shop/");

    static readonly StackService App = new("app", "shop:1")
    {
        Image = Image,
        Mounts = [Data],
        DroppedCapabilities = ["KILL"],
        IsReadOnly = true,
        IsInternal = true,
        Processors = 0.5,
        Threads = 100,
    };

    static readonly AppStack Stack = new([App, new("proxy", "nginx")]) { Web = new("app", 80) };
    static readonly AppProcess Process = new() { Stack = Stack, Tcp = [new(2222, new("app", 22))], IsStrict = true };

    static readonly AppManifest Live = new()
    {
        Name = "shop",
        Process = Process,
        Limits = AppLimits.Default with { DiskBytes = 1 << 30 },
        Site = new() { Bucket = "photos", Prefix = "shop/" },
        Bindings = [Photos],
        Triggers = [Uploads],
    };

    static readonly (string Fields, AppManifest Example)[] Guarded =
    [
        ("AppManifest.Name", Live with { Name = "bank" }),
        ("AppManifest.Outbound", Live with { Outbound = ["*"] }),
        ("AppManifest.OutboundFlag", Live with { OutboundFlag = ["*"] }),
        ("AppManifest.Http AppHttp.IsPublic", Live with { Http = new(true, [], []) }),
        ("AppHttp.Hosts", Live with { Http = new(false, ["bank.test"], []) }),
        ("AppHttp.Targets HostTarget.Host HostTarget.Target",
            Live with { Http = Live.Http with { Targets = [new("shop.test", new("proxy", 80))] } }),
        ("AppManifest.Site AppSite.Bucket", Live with { Site = new() { Bucket = "pay", Prefix = "shop/" } }),
        ("AppSite.Prefix", Live with { Site = new() { Bucket = "photos" } }),
        ("AppManifest.Bindings AppBinding.Kind", Live with { Bindings = [Photos with { Kind = BindingKind.Key }] }),
        ("AppBinding.Target", Live with { Bindings = [Photos with { Target = "pay" }] }),
        ("AppBinding.Prefix", Live with { Bindings = [Photos with { Prefix = "" }] }),
        ("AppBinding.CanWrite", Live with { Bindings = [Photos with { CanWrite = true }] }),
        ("AppManifest.Triggers AppTrigger.Kind", Live with { Triggers = [Uploads with { Kind = TriggerKind.Queue }] }),
        ("AppTrigger.Source", Live with { Triggers = [Uploads with { Source = "pay" }] }),
        ("AppTrigger.Prefix", Live with { Triggers = [Uploads with { Prefix = "" }] }),
        ("AppLimits.VolumeBytes", Live with { Limits = Live.Limits with { VolumeBytes = 1L << 40 } }),
        ("AppLimits.DiskBytes", Live with { Limits = AppLimits.Default }),
        ("AppLimits.VersionsBytes", Live with { Limits = Live.Limits with { VersionsBytes = 1 } }),
        ("AppManifest.Limits AppLimits.HistoryBytes", Live with { Limits = Live.Limits with { HistoryBytes = 1 } }),
        ("AppManifest.Function FunctionSettings.Role", Live with { Function = new("", "", "a", "", new("", "", 0)) }),
        ("AppManifest.Process AppProcess.HasDatabase", With(Process with { HasDatabase = true })),
        ("AppProcess.Volumes", With(Process with { Volumes = ["/data"] })),
        ("AppProcess.Web", With(Process with { Web = "run" })),
        ("AppProcess.Image", With(Process with { Image = Image })),
        ("AppProcess.Workers", With(Process with { Workers = new Dictionary<string, string> { ["a"] = "run" } })),
        ("AppProcess.Tcp PublishedPort.Port", With(Process with { Tcp = [new(2223, new("app", 22))] })),
        ("PublishedPort.Target ServicePort.Service", With(Process with { Tcp = [new(2222, new("db", 22))] })),
        ("AppStack.Web ServicePort.Port", With(Process with { Stack = Stack with { Web = new("app", 81) } })),
        ("AppProcess.Stack AppStack.Services StackService.Name", With(App, App with { Name = "miner" })),
        ("StackService.Mounts", With(App, App with { Name = "proxy" })),
        ("StackService.IsApp", With(App with { IsApp = true })),
        ("StackService.DroppedCapabilities", With(App with { DroppedCapabilities = [] })),
        ("StackService.User", With(App with { User = "0" })),
        ("ImageConfig.User", With(App with { Image = Image with { User = null } })),
        ("StackService.IsReadOnly", With(App with { IsReadOnly = false })),
        ("StackService.NoNewPrivileges", With(App with { NoNewPrivileges = false })),
        ("StackService.Networks", With(App with { Networks = ["back"] })),
        ("StackService.IsInternal", With(App with { IsInternal = null })),
        ("AppProcess.IsStrict", With(Process with { IsStrict = false })),
        ("AppLimits.MemoryBytes", Live with { Limits = Live.Limits with { MemoryBytes = 1 << 30 } }),
        ("StackService.MemoryBytes", With(App with { MemoryBytes = 1 << 30 })),
        ("StackService.Processors", With(App with { Processors = null })),
        ("StackService.Threads", With(App with { Threads = 101 })),
        ("ServiceMount.Archive",
            With(App with { Mounts = [Data with { Kind = MountKind.Bind, Archive = new("", "", 1) }] })),
        ("ServiceMount.Source", With(App with { Mounts = [Data with { Source = "volumes" }] })),
        ("ServiceMount.IsReadOnly", With(App with { Mounts = [Data with { IsReadOnly = false }] })),
        ("ServiceMount.Kind ServiceMount.Path", With(App with { Mounts = [new(MountKind.Volume, "/more")] })),
        ("StackService.Image ImageConfig.Volumes", With(App with { Image = Image with { Volumes = ["/more"] } })),
    ];

    /// <summary>Code, and how it runs. Whoever chooses the code could do the same there.</summary>
    static readonly (string Type, string Fields)[] Free =
    [
        (nameof(AppManifest), "Main Code Vars HasReceipts WarmUp CreatedAt Runtime"),
        (nameof(AppFile), "Path Sha256 Size"),
        (nameof(AppSite), "Folder Index Fallback PublicFlag"),
        (nameof(AppHttp), "Routes Redirects Affinity IsUncompressed"),
        (nameof(AppBinding), "Name"),
        (nameof(AppTrigger), "BatchSize Id Qualifier IsDisabled ReportsItemFailures Path Command Service Timeout"),
        (nameof(AppTrigger), "TimeZone"),
        (nameof(AppLimits), "Fuel Time"),
        (nameof(FunctionSettings), "Runtime Handler Description Archive Name UrlCreatedAt Architecture Engine"),
        (nameof(AppProcess), "Release Archives Runtimes Platform Defaults Health Instances Idle PublicFlag"),
        (nameof(AppProcess), "ImageReference MustAnswer Scratch StopTime IsJava"),
        (nameof(AppStack), "Choices Ignored References"),
        (nameof(StackReferences), "Spans Complete"),
        (nameof(ReferenceSpan), "Service Place Variable Start Length Inner"),
        (nameof(ComposeChoices), "Web IsWebGuessed Files EnvFiles Profiles SkipsBuild ShellVariables IsFromToken"),
        (nameof(ComposeChoices), "Referenced Valued"),
        (nameof(InstalledRuntime), "Name Version Packages"),
        (nameof(ImageConfig), "Entrypoint Cmd Environment WorkingDirectory Port Platform HasOwners Ports Health"),
        (nameof(ImageConfig), "StopSignal"),
        (nameof(HealthCheck), "Command Interval Timeout StartPeriod StartInterval Retries"),
        (nameof(StackService), "Reference Digest Archives Entrypoint Command Environment Exports Files Ports"),
        (nameof(StackService), "WorkingDirectory SharedMemoryBytes HostName Aliases ExtraHosts DependsOn"),
        (nameof(StackService), "Health Restart RestartsMax HasInit StopSignal StopGrace IsChosen"),
        (nameof(ServiceMount), "SizeBytes Mode"),
        (nameof(ServiceFile), "Path Content Mode User Group"),
        (nameof(ServiceDependency), "Service Condition IsOptional Restarts"),
        // The registry replaces what a token sends.
        (nameof(AppProcess), "Grant"),
        (nameof(StackService), "Grant"),
        // The node takes it from the live version, or from the build's lease.
        (nameof(AppProcess), "IsOpenByDefault"),
    ];

    [Fact]
    public void Every_field_is_classified()
    {
        var guarded = Guarded.SelectMany(one => one.Fields.Split(' ')).ToHashSet();
        var free = Free.SelectMany(one => one.Fields.Split(' ').Select(field => $"{one.Type}.{field}"));
        Assert.Equal(guarded.Order(), FieldsOf(typeof(AppManifest)).Except(free).Order());
    }

    [Fact]
    public void Each_guarded_field_is_refused()
        => Assert.All(Guarded, one => Assert.Throws<Refusal>(() => DeployTokenRules.Check("shop", Live, one.Example)));

    [Fact]
    public void The_scope_app_adds_only_what_stays_within_its_app()
    {
        string[] own = ["AppLimits.", "StackService.", "ServiceMount.", "ImageConfig.", "AppStack."];
        string[] more = ["AppProcess.Volumes", "AppProcess.Web", "AppProcess.Image", "AppProcess.Workers",
            "AppProcess.HasDatabase", "AppHttp.IsPublic", "AppHttp.Targets"];
        Assert.All(Guarded, one => Assert.Equal(own.Concat(more).Any(one.Fields.Contains),
            Record.Exception(() => DeployTokenRules.Check("shop", Live, one.Example, isManager: true)) is null));
    }

    [Fact]
    public void The_scope_app_does_not_drop_strict_isolation_by_creating_its_app_again()
    {
        var strict = new AppManifest { Name = "shop", Process = ProcessWorld.Web with { IsStrict = true } };
        var lax = strict with { Process = ProcessWorld.Web with { IsStrict = false } };

        DeployTokenRules.Check("shop", live: null, strict, isManager: true);
        Assert.Throws<Refusal>(() => DeployTokenRules.Check("shop", live: null, lax, isManager: true));
    }

    [Fact]
    public void A_token_updates_the_image_of_a_service()
    {
        var next = App with { Reference = "shop:2", Image = Image with { Volumes = ["/data"] }, Command = ["serve"] };
        Assert.Null(Record.Exception(() => DeployTokenRules.Check("shop", Live, With(next))));
    }

    [Fact]
    public void A_token_cannot_raise_the_memory_of_an_app_without_strict_isolation()
    {
        var (live, more) = (With(Process with { IsStrict = null }), Live.Limits with { MemoryBytes = 1 << 30 });
        var next = With(App with { MemoryBytes = 1 << 30 }) with { Limits = more };
        var refusal = Assert.Throws<Refusal>(() => DeployTokenRules.Check("shop", live, next));
        Assert.Contains("limits.memory", refusal.Message);
        Assert.Contains("mem_limit", refusal.Message);
    }

    static AppManifest With(AppProcess process) => Live with { Process = process };

    static AppManifest With(params StackService[] all) => With(Process with { Stack = Stack with { Services = all } });

    static IEnumerable<string> FieldsOf(Type type) => type.GetElementType() is { } element ? FieldsOf(element)
        : type.Assembly != typeof(AppManifest).Assembly ? type.GenericTypeArguments.SelectMany(FieldsOf)
        : type.GetProperties().Where(one => one.CanWrite)
            .SelectMany(one => FieldsOf(one.PropertyType).Append($"{type.Name}.{one.Name}"));
}
