using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

public sealed class KeptFlagTests : ComposeTest
{
    const string Admin = "  admin: { image: adminer, ports: [81] }\n";

    readonly List<string> _said = [];
    readonly List<VariableView> _stored = [];

    [Fact]
    public async Task A_later_deploy_keeps_each_flag_that_it_does_not_replace()
    {
        Write("shop/prod.env|KEY=prod", "shop/test.env|KEY=test", "shop/more.yaml|services: { app: { user: ann } }");
        Flags = new()
        {
            Web = "app:80",
            Files = [$"{Shop}/more.yaml"],
            EnvFiles = [$"{Shop}/prod.env"],
            Profiles = ["mail"],
        };
        var live = Stack(App("environment: ['KEY=${KEY:?}']") + Admin + "  mail: { image: mail, profiles: [mail] }");

        Assert.Equal("app:80 prod ann 3", await DescribeAsync(Shop, new()));
        Assert.Contains("--file more.yaml --env-file prod.env --profile mail", Assert.Single(_said));
        Assert.Equal("admin:81 test ann 3",
            await DescribeAsync($"{Shop}/compose.yaml", new() { Web = "admin", EnvFiles = [$"{Shop}/test.env"] }));

        async Task<string> DescribeAsync(string path, ComposeFlags typed)
        {
            live = (await LoadAsync(live.Choices!, typed, path)).Compose!.Draft();
            return $"{live.Web} {live.Find("app")!.Environment["KEY"]} {live.Find("app")!.User} {live.Services.Count}";
        }
    }

    [Fact]
    public async Task A_missing_or_outside_file_and_the_choice_of_a_token_must_be_repeated()
    {
        Write("private.env|KEY=1", "shop/compose.yaml|" + App("ports: [80]"));
        var chosen = new ComposeChoices { Web = "app:81", ShellVariables = ["TAG"] };
        ComposeChoices[] refused =
        [
            new() { EnvFiles = ["../private.env"] }, new() { EnvFiles = ["absent.env"] }, chosen.SentByToken(new()),
            chosen.SentByToken(chosen.SentByToken(null)),
        ];
        foreach (var live in refused)
            Assert.Contains("--reset-flags", (await Assert.ThrowsAsync<CliException>(() => LoadAsync(live))).Hint);

        await LoadAsync(refused[2], new() { Web = "app:81" });
        Assert.Contains("took TAG", Assert.Single((await LoadAsync(chosen.SentByToken(chosen))).Warnings()));
    }

    [Fact]
    public void A_version_without_a_record_keeps_its_url_and_its_changed_variables_are_named()
    {
        Flags = new() { Web = "app:80" };
        var stack = Stack(App("environment: [KEY=prod]") + Admin) with { Choices = null };
        var live = new AppManifest { Name = "shop", Process = new() { Stack = stack } };
        Flags = new();
        var next = Plan(App("environment: [KEY=dev]") + Admin).Project.Draft;

        Assert.Contains("--web app:80", Assert.Throws<Refusal>(() => next.Resolve(live, AppConf.Parse)).Message);
        Assert.Contains("changes KEY;", Assert.Single(StackHazards.ChangedVariables(stack, next.Process.Stack)));
        live = Plan(App("ports: [80]")).Project.Manifest;
        Assert.Equal(90, Plan(App("ports: [90]")).Project.Draft.Resolve(live, AppConf.Parse).Process!.Port);
    }

    [Fact]
    public async Task On_a_member_stored_variables_replace_a_missing_file_and_the_build_is_not_skipped()
    {
        Write("shop/compose.yaml|" + App("ports: [80]"));
        var live = new ComposeChoices { EnvFiles = ["prod.env"], SkipsBuild = true };
        Exported[GeneratedVariables.Seed] = "seed";
        Assert.Contains("quil app source", (await Assert.ThrowsAsync<CliException>(() => LoadAsync(live))).Hint);

        Exported[GeneratedVariables.HasStored] = "1";

        Assert.False((await LoadAsync(live)).Project.Flags.SkipsBuild);
    }

    [Theory]
    [InlineData("environment: ['URL=db://app:${KEY}@db']", true)]
    [InlineData("command: 'run ${KEY:-development}'", true)]
    [InlineData("environment: ['URL=db://app:${KEY}@db']", false)]
    [InlineData("environment: ['KEY=${KEY}']", false)]
    public async Task A_local_deploy_does_not_empty_a_reference_that_has_a_value(string line, bool isStored)
    {
        Write("shop/compose.yaml|" + App("ports: [80]", line));
        var live = new ComposeChoices { Referenced = ["KEY"], ShellVariables = isStored ? [] : ["KEY"] };
        _stored.Add(new(isStored ? "KEY" : "OTHER", VariableSurvey.Listed, ForApp: true, ForBuilds: false));

        var refused = await Assert.ThrowsAsync<CliException>(() => LoadAsync(live));

        Assert.Contains("would lose its values of KEY", refused.Message);
        Assert.Equal(isStored, refused.Hint!.Contains("--remote", StringComparison.Ordinal));
        await LoadAsync(live, flags: new() { IsForced = true });
        Write("shop/.env|KEY=own");
        await LoadAsync(live);
    }

    [Fact]
    public async Task A_checkout_without_the_env_file_does_not_empty_its_values()
    {
        Write("shop/.env|KEY=own", "shop/compose.yaml|" + App("ports: [80]", "command: 'run ${KEY} ${NONE}'"));
        var live = (await LoadAsync(new())).Compose!.Choices;
        File.Delete(Path.Join(Shop, ".env"));

        var refused = await Assert.ThrowsAsync<CliException>(() => LoadAsync(live));

        Assert.Contains("would lose its values of KEY, which", refused.Message);
    }

    [Fact]
    public async Task A_secret_that_the_node_delivers_and_a_variable_that_never_had_a_value_are_no_loss()
    {
        Write("shop/compose.yaml|" + App("ports: [80]", "environment: [KEY, 'A=${NONE}']")
            + "  db: { image: db, environment: ['KEY=${KEY}'] }");
        _stored.Add(new("KEY", VariableSurvey.Listed, ForApp: true, ForBuilds: false));

        Assert.NotNull((await LoadAsync(new() { Referenced = ["KEY", "NONE"] })).Compose);
    }

    Task<DeployPlan> LoadAsync(
        ComposeChoices live, ComposeFlags? typed = null, string? path = null, DeployFlags? flags = null)
        => new KeptFlags(path ?? Shop, flags ?? new(), typed ?? new(), Exported.GetValueOrDefault).LoadAsync(
            name => Task.FromResult(name == "shop" ? live : new()), _said.Add,
            _ => Task.FromResult<IReadOnlyList<VariableView>>(_stored));
}
