using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>How a build on a member applies the app's variables to a project.</summary>
public sealed class StoredVariableTests : ComposeTest
{
    readonly Dictionary<string, string> _forSteps = [], _withheld = [], _buildOnly = [];

    public StoredVariableTests() => Exported[GeneratedVariables.Seed] = "seed";

    DeployFlags OnMember => new("shop")
    { Stored = new(_forSteps, _withheld, _buildOnly), IsCommit = true, Advice = new(DeployCaller.Push, "shop") };

    [Fact]
    public void A_listed_variable_wins_over_committed_files_and_one_for_builds_only_is_said_to_lose()
    {
        Write("shop/.env|KEY=development\nOLD=development\nURL=db://${KEY}", "shop/db.env|KEY=development");
        (_withheld["KEY"], _withheld["MORE"]) = ("production", "more");
        _buildOnly["OLD"] = Exported["OLD"] = "production";

        var plan = Plan(App("env_file: .env", "command: run ${KEY}")
            + "  db: { image: db, env_file: db.env }", OnMember);

        Assert.Equal(["KEY=production", "MORE=more", "OLD=development", "URL=db://production"], VariablesOf(plan));
        Assert.Equal(["KEY=production"], VariablesOf(plan, "db"));
        Assert.Equal(["run", "production"], plan.Compose!.Services[0].Settings.Command);
        Assert.StartsWith(".env: overrides OLD,", Assert.Single(plan.Warnings()));
        Assert.Contains("KEY", plan.Compose.Choices.Referenced!);
    }

    [Theory]
    [InlineData("old")]
    [InlineData(null)]
    public void A_later_value_gives_the_services_that_a_new_build_would(string? built)
    {
        Write("shop/.env|URL=db://u:${KEY}@db", "shop/db.env|BOTH=${KEY}${KEY}\nOTHER=old");
        var yaml = App("command: run '--key=${KEY}' old", "env_file: db.env", "configs: [conf]",
            "ports: ['${PORT:-80}']",
            "environment: { A: '${URL}', B: '${NONE:-${KEY:-default}}', C: '$$KEY ${PORT:-80}' }",
            "healthcheck: { test: 'check ${KEY}' }") + "configs: { conf: { content: 'é ${KEY}' } }";
        if (built is not null)
            _withheld["KEY"] = built;
        var before = Plan(yaml, OnMember).Compose!.Draft();
        _withheld["KEY"] = "a new $one";

        var filled = StackReferences.Fill(before, _withheld).Services[0];

        Assert.Equal("db://u:a new $one@db", filled.Environment["A"]);
        Assert.Equal(StackReferences.TextsOf(Plan(yaml, OnMember).Compose!.Services[0].Settings),
            StackReferences.TextsOf(filled));
        Assert.True(before.References!.Fits(before));
        Assert.DoesNotContain("PORT", before.References.Complete);
        Assert.Contains("KEY", before.References.Complete);
        _withheld["URL"] = "whole";
        Assert.Equal("whole", StackReferences.Fill(before, _withheld).Services[0].Environment["A"]);
    }

    [Theory]
    [InlineData("user: ${KEY}")]
    [InlineData("entrypoint: ['${KEY:+--on}']")]
    [InlineData("entrypoint: ${WORDS} ${KEY}")]
    public void A_reference_with_another_effect_still_needs_a_build(string line)
    {
        (_withheld["KEY"], _withheld["WORDS"]) = ("a", "two words");

        Assert.Empty(Plan(App("command: run ${KEY}", line), OnMember).Compose!.References!.Complete);
    }

    [Fact]
    public void The_variables_take_the_place_of_an_env_file_that_is_not_committed()
    {
        var refused = Assert.Throws<CliException>(() => Plan(App("env_file: prod.env"), OnMember));
        Assert.Contains("`quil app source shop --env-file FILE`", refused.Message);

        (_withheld["KEY"], _buildOnly["OLD"]) = ("k", "o");

        Assert.Equal(["KEY=k", "OLD=o"], VariablesOf(Plan(flags: OnMember)));
        Assert.Equal(["KEY=k"], VariablesOf(Plan(App("env_file: [{ path: prod.env, required: false }]"), OnMember)));
    }

    [Theory]
    [InlineData("{ A: '${KEY:-default}', B: '${OPEN}' }", "A=default B=open")]
    [InlineData("[KEY, OPEN]", "OPEN=open")]
    public void A_withheld_variable_reaches_no_argument_of_a_build(string args, string expected)
    {
        Write("shop/Dockerfile|FROM scratch");
        (_withheld["KEY"], _forSteps["OPEN"]) = ("secret", "open");

        var plan = Plan(App($"build: {{ args: {args} }}", "environment: [KEY]"), OnMember);

        var build = Assert.IsType<ImageSource.Build>(plan.Compose!.Services[0].Image);
        Assert.Equal(expected, string.Join(' ', build.Args.Select(one => $"{one.Key}={one.Value}")));
        Assert.Equal(["KEY=secret"], VariablesOf(plan));
        Assert.Contains(plan.Warnings(), one => one.Contains("secret set shop KEY --build", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("TOKEN VITE_KEY", "Procfile|web: serve $KEY", ".npmrc|//registry/:_authToken=${TOKEN}")]
    [InlineData("KEY TOKEN", "Dockerfile|FROM a\nARG KEY OPEN\nRUN --mount=type=secret,id=token a")]
    [InlineData("KEY", "Dockerfile|FROM a\nARG KEY TOKEN",
        "compose.yaml|services: { a: { build: { args: [TOKEN=own] }, ports: [80] } }")]
    public void The_log_names_a_secret_that_the_build_refers_to_and_does_not_get(string names, params string[] files)
    {
        Write([.. files.Select(file => $"shop/{file}")]);
        _withheld["KEY"] = _withheld["TOKEN"] = _withheld["VITE_KEY"] = _forSteps["OPEN"] = "a";
        Flags = new();

        Assert.Equal(names.Split(' ').Select(name => $"quil app secret set shop {name} --build"),
            Plan(flags: OnMember).Warnings().Select(one => one.Split('`')[1]));
    }

    [Fact]
    public void A_missing_variable_names_the_remedy_that_a_member_has() => Assert.Contains(
        "`quil app secret set shop KEY`",
        Assert.Throws<CliException>(() => Plan(App("user: ${KEY:?}"), OnMember)).Message);

    [Fact]
    public void A_dockerfile_gets_the_variables_that_it_declares()
    {
        const string Text = "ARG A=1\r\nFROM x\narg B=\"D E\" \\\n  C\n# ARG D\n"
            + "RUN --mount=type=secret,id=e --mount=type=secret,id=F <<END\nARG E\nEND\n";
        var own = new ImageSource.Build("/") { Args = new Dictionary<string, string> { ["A"] = "own", ["Z"] = "own" } };

        var build = DockerfileVariables.AddTo(own, Text, "ABCDE".ToDictionary(name => $"{name}", _ => "stored"));

        Assert.Equal(["A=stored", "B=stored", "C=stored", "Z=own"], build.Args.Select(one => $"{one.Key}={one.Value}"));
        Assert.Equal(KeyValuePair.Create("e", "stored"), Assert.Single(build.Secrets));
    }

    [Theory]
    [InlineData(true, true, "one two three", ".env.production .env.written")]
    [InlineData(true, false, "two ", ".env.production .env.written")]
    [InlineData(false, true, "", ".env.written")]
    public async Task The_build_reads_committed_env_files_and_the_app_gets_only_that_for_production(
        bool isCommit, bool isRecognized, string read, string kept)
    {
        Write("shop/Procfile|web: serve", "shop/.env|one ", "shop/.env.production|two ", "shop/sub/.env.local|three",
            "shop/app.conf|build = \"cat .env .env.production sub/.env.local >.env.written || true\"");
        Flags = new();
        using var folder = new BuildFolder($"env-{isCommit}");
        var project = Plan(flags: OnMember with { IsCommit = isCommit }).Project;
        project = isRecognized ? project with { Recipe = new() { Kind = new("a server") { Web = "serve" } } } : project;

        await new ProcessBuilder(project, folder, _ => { }).BuildAsync(hasDatabase: false, CancellationToken.None);

        Assert.Equal(read, folder.Copy.Read(".env.written"));
        Assert.Equal(kept, string.Join(' ', Directory.GetFiles(folder.Copy.Root, ".env*", SearchOption.AllDirectories)
            .Select(Path.GetFileName).Order(StringComparer.Ordinal)));
    }

    static IEnumerable<string> VariablesOf(DeployPlan plan, string service = "app")
        => plan.Compose!.Services.Single(one => one.Name == service).Settings.Environment
            .Select(one => $"{one.Key}={one.Value}").Order(StringComparer.Ordinal);
}
