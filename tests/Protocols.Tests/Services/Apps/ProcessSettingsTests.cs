using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using static QuilActors.Protocols.Tests.Services.Apps.ProcessWorld;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class ProcessSettingsTests
{
    static readonly AppManifest Shop = new() { Name = Name, Process = Web };

    [Fact]
    public void Variables_and_secrets_override_everything_but_the_port()
    {
        var world = new ProcessWorld();
        var image = new ImageConfig(["run"], ["it"], Set("image", "NODE_ENV", "DATABASE_PATH"), "/srv", 80, "any");
        var process = new AppProcess { Image = image, HasDatabase = true, Defaults = Set("build", "A", "B") };
        world.Apply(AppCalls.Deploy(Shop with { Process = process, Vars = Set("var", "B", "C", "PORT") }));
        world.Apply(AppCalls.SetSecret(Name, "C", "secret"));

        var aws = AppAwsVariables.Of(world.Account, world.App);
        var spec = InstanceSpecs.Of(world.App, InstanceSpecs.CommandOf(process, "web"), aws, "n2");

        Assert.Equal(["run", "it"], spec.Command);
        Assert.Equal(["build", "var", "secret", "80", "image", "/data/app.db", "sqlite:////data/app.db", "n2"],
            "A B C PORT NODE_ENV DATABASE_PATH DATABASE_URL QUIL_NODE".Split(' ').Select(key => spec.Environment[key]));
    }

    [Fact]
    public void An_app_that_seems_to_use_another_database_file_gets_a_warning()
    {
        var world = new ProcessWorld();
        world.Apply(Deploy(Web));
        Assert.Null(Warning());
        world.Apply(Deploy(Web with { HasDatabase = true }));
        Assert.Matches("no tables", Warning());
        world.Apply(AppCalls.SetSecret(Name, "DATABASE_URL", "file:./dev.db"));
        Assert.Matches("own DATABASE_URL", Warning());
        Assert.Null(InstanceSpecs.DatabaseWarning(Shop, Set("file:/data/app.db?timeout=5", "DATABASE_URL"), pages: 2));

        string? Warning() => AppCalls.ReadDescription(world.Ask(AppCalls.Describe(Name))).DatabaseWarning;
    }

    [Fact]
    public void A_setting_that_cannot_be_honoured_is_refused() => Assert.All<(string Cause, AppManifest Manifest)>(
    [
        ("main is for Wasm", Shop with { Main = "index.js" }),
        ("actor", Shop with { Bindings = [new("A", BindingKind.Actor, "A")] }),
        ("trigger's path", Shop with { Triggers = [new(TriggerKind.Queue, "orders")] }),
        ("web process", Shop with { Process = new() }),
        ("process.health", Shop with { Process = Web with { Health = "up" } }),
        ("process.idle", Shop with { Process = Web with { Idle = TimeSpan.Zero } }),
        ("database", Shop with { Process = Web with { Instances = 2, HasDatabase = true } }),
        ("worker's name", Shop with { Process = Web with { Workers = Set("work", "run") } }),
        ("sockets", new() { Name = Name, Main = "index.js", Outbound = ["tcp://db.example:5432"] }),
    ], one => Assert.Matches(one.Cause, Assert.Throws<Refusal>(() => ManifestRules.Check(one.Manifest)).Message));

    [Theory]
    [InlineData("node 20.9.0", "node 22.1.0", null, true)]
    [InlineData("node 22.1.0", "node 20.9.0", null, false)]
    [InlineData("node 20.9.0", "node 22.1.0", "linux-x64", false)]
    [InlineData("node 22.1.0", "node 22.1.0", "linux-arm64", false)]
    [InlineData("dotnet 10.0.0 App==10.0.0", "dotnet 11.0.0 App==10.0.15 App==11.0.0", null, true)]
    [InlineData("dotnet 10.0.0 App==10.0.0", "dotnet 11.0.0 App==11.0.0", null, false)]
    [InlineData("dotnet 10.0.15", "dotnet 11.0.0 App==11.0.0", "linux-x64", true)]
    [InlineData("dotnet 10.0.15", "dotnet 8.0.0 App==8.0.0", "linux-x64", false)]
    [InlineData("python3 3.12.1", "python3 3.13.1", null, false)]
    [InlineData("python3 3.12.1 flask==3.1.0", "python3 3.12.7 flask==3.1.2", null, true)]
    [InlineData("python3 3.12.1 flask==3.1.0", "python3 3.12.1 flask==2.2.0", null, false)]
    public void A_machine_needs_compatible_runtimes(string built, string found, string? platform, bool matches)
    {
        var process = Web with { Runtimes = [Parse(built.Split(' '))], Platform = platform };

        Assert.Equal(matches, RuntimeMatch.Problem(process, new(null, "linux-x64", [Parse(found.Split(' '))])) is null);

        static InstalledRuntime Parse(string[] words) => new(words[0], words[1], words[2..]);
    }

    static Dictionary<string, string> Set(string value, params string[] keys)
        => keys.ToDictionary(key => key, _ => value);
}
