using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class VariableListTests : BuildTest
{
    static readonly AppManifest Server = new() { Name = "shop", Process = ProcessWorld.Web };

    VariablesView View => VariableCalls.Read<VariablesView>(World.Ask(VariableCalls.Describe("shop")));

    Dictionary<string, ListedVariable> ForBuilds
        => VariableList.Of(new(World.Rows, World.Account, World.Now, static _ => [], RowJson.Of), "shop")
            .OfAdministrators();

    [Fact]
    public void A_variable_that_precedes_the_app_reaches_its_first_version_and_ends_with_it()
    {
        Assert.Contains("has not been deployed yet", Assert.Single(Set("KEY", "one").Notes));

        World.Apply(AppCalls.Deploy(Server));

        Assert.Equal("one", Live().Secrets["KEY"]);
        Assert.Equal(new VariableView("KEY", VariableSurvey.Listed, true, false), Assert.Single(View.Items));
        World.Ask(AppCalls.Remove("shop", withData: true)).Open();
        Assert.Empty(World.Rows.Under(VariableList.Prefix));
    }

    [Fact]
    public void A_changed_secret_reaches_a_reference_without_a_build()
    {
        var image = new ImageConfig([], ["run"], new Dictionary<string, string>(), "/", null, "linux-x64");
        var service = new StackService("app", "shop") { Command = ["run", "--key=built;"], Image = image };
        var stack = new AppStack([service])
        {
            Choices = new() { Referenced = ["KEY"] },
            References = new([new("app", "command/1", "KEY", Start: 6, Length: 5, Inner: 0)], ["KEY"]),
        };
        World.Apply(AppCalls.Deploy(Shop with { Main = null, Code = [], Process = new() { Stack = stack } }));

        Assert.Empty(Set("KEY", "changed").Notes);
        Assert.Equal("--key=built;", Key());
        World.Settle();

        Assert.Equal(("--key=changed;", false), (Key(), View.NeedsBuild));

        string Key() => Live().Manifest.Process!.Stack!.Services[0].Command![1];
    }

    [Fact]
    public void The_log_of_a_build_hides_the_values_that_look_secret()
    {
        Set("NPM_TOKEN", "npm_0123456789", forBuilds: true);
        Set("MAIL", "smtp://me:word@mail.example", forBuilds: true);
        Set("PUBLIC_URL", "https://shop.example", forBuilds: true);
        Push();

        Assert.Equal("*** *** https://shop.example",
            Claim()!.Variables.Mask("npm_0123456789 smtp://me:word@mail.example https://shop.example"));
    }

    [Fact]
    public void Build_steps_get_only_the_variables_that_ask_for_it_and_the_commit()
    {
        Set("PUBLIC_URL", "for-steps", forBuilds: true);
        Set("KEY", "hidden-value");
        Push(7);

        var job = Claim()!;
        var spec = new BuildCommand(job, null).Complete(new([], ["quil"]));

        Assert.Equal("for-steps", spec.Environment["PUBLIC_URL"]);
        Assert.Equal("PUBLIC_URL,QUIL_COMMIT,QUIL_BRANCH", spec.Environment[GeneratedVariables.BuildNames]);
        Assert.Equal((Commit(7), "main"), (spec.Environment["QUIL_COMMIT"], spec.Environment["QUIL_BRANCH"]));
        Assert.DoesNotContain(spec.Environment.Values.Concat(spec.Files.Values.Select(Encoding.UTF8.GetString)),
            text => text.Contains("hidden-value", StringComparison.Ordinal));
        Assert.Equal("hidden-value", job.Variables.Withheld["KEY"]);
    }

    [Fact]
    public void An_app_learns_the_commit_of_its_version_also_after_a_rollback()
    {
        foreach (var commit in (int[])[1, 2])
        {
            Push(commit, isByAdmin: true);
            Build(Shop);
        }

        World.Ask(AppCalls.Rollback("shop")).Open();

        Assert.Equal(Commit(1), Live().Program.Environment["QUIL_COMMIT"]);
        Assert.Equal("main", Live().Program.Environment["QUIL_BRANCH"]);
    }

    [Fact]
    public void A_deferred_change_goes_live_with_the_next_version_that_starts()
    {
        World.Apply(AppCalls.Deploy(Server));
        Assert.Null(Set("KEY", "one", isDeferred: true).Rollout);

        World.Ask(AppCalls.Deploy(Server)).Open();
        CancelRollout();
        Assert.Empty(Live().Secrets);
        Assert.True(View.Items[0].IsPending);

        World.Apply(AppCalls.Deploy(Server));
        Assert.Equal("one", Live().Secrets["KEY"]);
        Assert.False(View.Items[0].IsPending);
    }

    [Fact]
    public void A_value_with_which_the_app_did_not_start_returns_with_no_later_deploy()
    {
        Set("KEY", "good");
        World.Apply(AppCalls.Deploy(Server));

        Assert.NotNull(Set("KEY", "bad").Rollout);
        CancelRollout();
        World.Apply(AppCalls.Deploy(Server));
        Push();

        Assert.Equal(("good", "good"), (Live().Secrets["KEY"], Claim()!.Variables.Withheld["KEY"]));
    }

    [Fact]
    public void A_deferred_change_during_a_rollout_outlasts_it()
    {
        Set("KEY", "first");
        World.Apply(AppCalls.Deploy(Server));
        Set("KEY", "tried");

        Set("KEY", "first", isDeferred: true);
        World.Settle();
        Assert.Equal("tried", Live().Secrets["KEY"]);
        World.Apply(AppCalls.Deploy(Server));

        Assert.Equal("first", Live().Secrets["KEY"]);
    }

    [Fact]
    public void A_change_that_the_build_has_missed_is_reported_with_the_build_to_repeat()
    {
        Push(isByAdmin: true);
        var job = Claim()!;
        Set("PUBLIC_URL", "late", forBuilds: true);
        Set("KEY", "late");
        Deploy(job, Shop).Open();
        World.Ask(BuildCalls.Finish(job.Claim, null)).Open();
        Assert.Equal(["PUBLIC_URL"], View.Items.Where(one => one.NeedsBuild).Select(one => one.Name));
        Assert.Contains("builds repeat shop 1", Assert.Single(Set("PUBLIC_URL", "later").Notes));

        World.Ask(BuildCalls.Repeat(new("shop", "a") { Number = View.Build!.Value, IsByAdmin = true })).Open();
        Build(Shop);

        Assert.False(View.NeedsBuild);
    }

    [Fact]
    public void Values_outside_the_list_keep_their_reach_until_a_change_names_them()
    {
        Configure(new() { Variables = new Dictionary<string, string?> { ["OLD"] = "b", ["BOTH"] = "b" } });
        World.Ask(AppCalls.Deploy(Shop with { Vars = new Dictionary<string, string> { ["OLD"] = "file" } })).Open();
        World.Ask(AppCalls.SetSecrets("shop", new Dictionary<string, string> { ["KEY"] = "s", ["BOTH"] = "s" })).Open();
        Set("NEW", "n");
        Push();

        Assert.Equal(["BOTH separate ", "KEY app-only ", "NEW listed ", "OLD build-only app.conf"],
            View.Items.Select(one => $"{one.Name} {one.Kind} {one.OverriddenBy}"));
        Assert.Equal(["NEW"], Claim()!.Variables.Listed.Select(one => one.Key));
        Assert.DoesNotContain("OLD", Live().Secrets.Keys);
        Assert.Contains("one value for builds", Assert.Throws<Refusal>(() => Set("BOTH", null)).Message);

        Set("OLD", null);

        Assert.Equal("b", Live().Program.Environment["OLD"]);
        Assert.Equal(["BOTH"], State().Source!.Variables.Keys);
        Assert.True(View.Items[^1] is { Kind: VariableSurvey.Listed, ForBuilds: true, OverriddenBy: null });
    }

    [Fact]
    public void The_secret_of_a_deploy_token_reaches_the_app_but_no_build()
    {
        Set("KEY", "admin");
        World.Ask(AppCalls.Deploy(Shop)).Open();

        World.Ask(AppCalls.SetSecret("shop", "KEY", "token")).Open();
        World.Ask(AppCalls.Deploy(Shop)).Open();
        Push();

        Assert.Equal(("token", "admin"), (Live().Secrets["KEY"], Claim()!.Variables.Withheld["KEY"]));
        Assert.Equal(VariableSurvey.Separate, View.Items[0].Kind);
        World.Ask(AppCalls.SetSecret("shop", "KEY", null)).Open();
        Assert.False(View.Items[0].ForApp);
    }

    [Fact]
    public void The_build_of_a_preview_gets_only_the_shared_entries()
    {
        Set("SHARED", "s");
        Set("PRIVATE", "p", forBuilds: true);
        World.Ask(AppCalls.Deploy(Shop)).Open();
        Configure(new() { Previews = new() { Shared = ["SHARED"] } });
        Push(branch: "feature");

        var variables = Claim()!.Variables;

        Assert.Equal(["SHARED"], variables.Withheld.Keys);
        Assert.Empty(variables.ForSteps.Concat(variables.BuildOnly));
    }

    [Fact]
    public void Only_a_generated_value_that_the_live_version_has_is_revealed()
    {
        Set("SERVICE_PASSWORD_OWN", "typed");
        var password = GeneratedVariables.ValueOf("SERVICE_PASSWORD_DB", State().Source!.Seed, null)!;
        var db = new StackService("db", "db:1")
        {
            Image = new([], ["db"], new Dictionary<string, string>(), "/", null, "linux-x64"),
            Environment = new Dictionary<string, string> { ["A"] = password, ["B"] = "typed" },
        };
        var choices = new ComposeChoices { Referenced = ["SERVICE_PASSWORD_DB", "SERVICE_PASSWORD_OWN"] };
        World.Apply(ProcessWorld.Deploy(new() { Stack = new([db]) { Choices = choices } }));

        Assert.Equal(password, VariableCalls.Read<RevealedValue>(Reveal("SERVICE_PASSWORD_DB")).Value);
        Assert.Equal(AppSecrets.NoSuchSecret, Reveal("SERVICE_PASSWORD_OWN").Code);
        Assert.Equal(AppSecrets.NoSuchSecret, Reveal("SERVICE_PASSWORD_UNUSED").Code);

        Answer Reveal(string name) => World.Ask(VariableCalls.Reveal("shop", name));
    }

    [Fact]
    public void Clients_that_read_only_the_variables_of_libpq_find_an_added_database()
    {
        var exports = AddOns.Named("postgres").Exports;

        Assert.Equal(exports["DATABASE_URL"], $"postgresql://{exports["PGUSER"]}:{exports["PGPASSWORD"]}"
            + $"@{exports["PGHOST"]}:5432/{exports["PGDATABASE"]}");
    }

    [Fact]
    public void The_list_is_bounded_and_waits_for_its_level()
    {
        Set("A", new('a', 40 << 10));
        Assert.Equal(Refusal.OverLimit, Assert.Throws<Refusal>(() => Set("B", new('b', 40 << 10))).Code);
        Assert.DoesNotContain("hunter2", Assert.Throws<Refusal>(() => Set("KEY=hunter2", "")).Message);
        for (var count = 0; count < 300; count++)
        {
            Set($"V{count}", "v");
            World.Ask(VariableCalls.Change("shop", new() { Remove = [$"V{count}"] })).Open();
        }
        Assert.InRange(World.Rows[VariableList.Prefix + "shop"]!.Length, 40 << 10, 50 << 10);
    }

    [Fact]
    public void Only_a_value_that_was_set_as_plain_is_shown()
    {
        World.Ask(AppCalls.Deploy(Shop)).Open();
        Set("KEY", "secret");
        Assert.Equal(Refusal.Invalid, SetPlain(null).Code);
        Assert.Null(Shown());

        SetPlain("open").Open();
        Set("KEY", null, forBuilds: true);
        Assert.Equal(("open", "open"), (Shown(), Live().Secrets["KEY"]));
        Assert.Equal("open", VariableCalls.Read<RevealedValue>(World.Ask(VariableCalls.Reveal("shop", "KEY"))).Value);

        World.Ask(AppCalls.SetSecret("shop", "KEY", "of a token")).Open();
        Assert.Null(Shown());
        Set("KEY", "secret again");
        Assert.Null(Shown());

        string? Shown() => Assert.Single(View.Items).Value;

        Answer SetPlain(string? value) => World.Ask(VariableCalls.Change("shop",
            new() { Set = new Dictionary<string, VariableSetting> { ["KEY"] = new(value) { IsPlain = true } } }));
    }

    [Fact]
    public void An_app_token_changes_the_running_app_and_nothing_that_builds_read()
    {
        Set("KEY", "one", forBuilds: true);
        World.Apply(AppCalls.Deploy(Server));
        var before = Assert.Single(ForBuilds);
        VariableSetting[] refused = [new("two", ForBuilds: true), new("two", ForBuilds: false), new()];
        Assert.All(refused, setting => Assert.Equal(Refusal.Denied, World.Ask(ByToken("KEY", setting)).Code));

        World.Apply(ByToken("KEY", new("two") { IsPlain = true }));
        World.Apply(ByToken("OWN", new("three")));

        Assert.Equal(("two", "three"), (Live().Secrets["KEY"], Live().Secrets["OWN"]));
        VariableView[] views =
            [new("KEY", VariableSurvey.Separate, true, true) { Value = "two" }, new("OWN", "app-only", true, false)];
        Assert.Equal(views, View.Items);
        Assert.Equal(before, Assert.Single(ForBuilds));
        Assert.Throws<Refusal>(() => Set("KEY", null));

        World.Apply(VariableCalls.ChangeByToken("shop", new() { Remove = ["KEY", "OWN"] }));

        Assert.Empty(Live().Secrets);
        Assert.Equal(before, Assert.Single(ForBuilds));
        World.Apply(VariableCalls.Change("shop", new() { Remove = ["KEY"] }));
        Assert.Empty(ForBuilds);
    }

    [Fact]
    public void An_app_token_stores_secrets_for_the_first_deploy_and_for_the_next()
    {
        World.Ask(ByToken("KEY", new("one"), isDeferred: true)).Open();
        Assert.Empty(ForBuilds);
        World.Apply(AppCalls.Deploy(Server));

        World.Apply(ByToken("KEY", new("two"), isDeferred: true));
        Assert.Equal("one", Live().Secrets["KEY"]);
        World.Apply(AppCalls.Deploy(Server));

        Assert.Equal("two", Live().Secrets["KEY"]);
        Assert.Empty(ForBuilds);
    }

    static Call ByToken(string name, VariableSetting setting, bool isDeferred = false) => VariableCalls.ChangeByToken(
        "shop", new() { Set = new Dictionary<string, VariableSetting> { [name] = setting }, IsDeferred = isDeferred });

    void CancelRollout()
    {
        World.Ask(AppCalls.SetDisabled("shop", true)).Open();
        World.Apply(AppCalls.SetDisabled("shop", false));
    }

    AppUpdate Set(string name, string? value, bool? forBuilds = null, bool isDeferred = false) => AppCalls.ReadUpdate(
        World.Ask(VariableCalls.Change("shop", new()
        {
            Set = new Dictionary<string, VariableSetting> { [name] = new(value, forBuilds) },
            IsDeferred = isDeferred,
        })));
}
