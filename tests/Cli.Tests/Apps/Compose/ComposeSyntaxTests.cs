using System.Text;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Values are expected as <c>docker compose config</c> 5.5 resolves them.</summary>
public sealed class ComposeSyntaxTests : ComposeTest
{
    [Theory]
    [InlineData("022", "18")]
    [InlineData("'022'", "022")]
    [InlineData("!!str 010", "010")]
    [InlineData("08", "8")]
    [InlineData("0x1F", "31")]
    [InlineData("1_000", "1000")]
    [InlineData("1.10", "1.1")]
    [InlineData("12345678.5", "1.23456785e+07")]
    [InlineData("True", "true")]
    [InlineData("yes", "yes")]
    [InlineData("22:22", "22:22")]
    [InlineData("2024-01-02", "2024-01-02 00:00:00 +0000 UTC")]
    [InlineData("~", null)]
    [InlineData("$A ${A}b $$A $$$A", "1 1b $A $1")]
    [InlineData("$1 $ $(x) a$", "$1 $ $(x) a$")]
    [InlineData("${E-d},${E:-d},${U-d},${E+p},${E:+p},${A:+p},${E?no}", ",d,d,p,,p,")]
    [InlineData("${U:-${V:-x}y}z ${A:-${U:?no}}", "xyz 1")]
    [InlineData("""${U:-{"a":{"b":1}}}""", """{"a":{"b":1}}""")]
    [InlineData("$COMPOSE_PROJECT_NAME", "shop")]
    public void A_value_is_typed_and_then_interpolated(string written, string? value)
    {
        Write("shop/.env|A=overridden\nE=");
        Exported["A"] = "1";
        Assert.Equal(value, Service("environment:", $"  X: {written}").Environment.GetValueOrDefault("X"));
    }

    [Theory]
    [InlineData("X=a#b # c", "a#b")]
    [InlineData("export X = x ", "x")]
    [InlineData("X: y", "y")]
    [InlineData("A=1\n" + """X="a\nb\$A $A \\ \q \"" # c""", "a\nb$A 1 \\ \\q \"")]
    [InlineData(@"X='a\'b $A \n'", @"a'b $A \n")]
    [InlineData("# c\r\nX=\"m\r\nl\"\r\n", "m\nl")]
    public void An_env_file_has_quotes_and_comments(string text, string value)
    {
        Write($"shop/app.env|{text}");
        Assert.Equal(value, Service("env_file: app.env").Environment["X"]);
    }

    [Fact]
    public void Environment_overrides_env_files_and_those_each_other()
    {
        Write("shop/a.env|A=a\nB=a\nC=a", "shop/b.env|B='$b'", "shop/.env|D=d\nE=e");
        var service = Service(
            "env_file: [a.env, { path: b.env, format: raw }, { path: c.env, required: false }]",
            "environment: [C=, D]");
        Assert.Equal(["A=a", "B='$b'", "C=", "D=d"], service.Environment.Select(one => $"{one.Key}={one.Value}"));
    }

    [Fact]
    public void A_broken_env_line_is_located_but_not_repeated()
    {
        Write("shop/.env|A=\"1\n2\"\nB=\"hunter2");
        Assert.Equal(".env:3: this line is not NAME=value, or its quote is not closed", Refused(App()));
    }

    [Theory]
    [InlineData("""a "b c" 'd\e' h\ i "" $$(x y) #x k""", @"a|b c|d\e|h i||$(x y)|#x|k")]
    [InlineData("a && b", "a")]
    [InlineData("a 2>&1", "a")]
    public void A_command_is_split_without_a_shell(string line, string words)
        => Assert.Equal(words.Split('|'), Service("command: |", $"  {line}").Command);

    [Theory]
    [InlineData("\"a\nb\n    \"#c", "a|b")]
    [InlineData("[a, -, '[-]',\n\tb]#c", "a|-|[-]|b")]
    public void What_only_strict_yaml_forbids_is_accepted(string written, string words)
    {
        var service = Service("user: |-", "  [-,", "  b]", $"command: {written}");
        Assert.Equal(words.Split('|'), service.Command);
        Assert.Equal("[-,\nb]", service.User);
    }

    [Theory]
    [InlineData("services:\n\tapp:", "2: .*tabs")]
    [InlineData("services:\n\u00A0 app:", "2: .*no-break")]
    [InlineData("```yaml\nservices:", "1: .*Markdown")]
    [InlineData("services:\n  a: { image: a, environment: { KEY: !secret7 } }", "2: .*quotes")]
    [InlineData("services:\n  a: [b,\n  c: d", "3: .*bracket")]
    public void Invalid_yaml_is_located(string yaml, string pattern) => Assert.Matches(pattern, Refused(yaml));

    [Fact]
    public void Own_keys_win_over_merged_ones_and_earlier_aliases_over_later_ones()
    {
        var yaml = "x-a: &a { user: a, image: a }\nx-b: &b { user: b, hostname: b }\n" + App("<<: [*a, *b]");
        Assert.True(Stack(yaml).Services is [{ Reference: "shop", User: "a", HostName: "b" }]);
    }

    [Fact]
    public void An_override_file_merges_replaces_and_resets()
    {
        Write("shop/compose.override.yaml|" + App("command: [b]", "environment: { B: 2 }", "ports: [81]",
            "expose: !override [91]", "volumes: ['./data:/host']", "privileged: !reset null"));
        var service = Service("command: [a]", "environment: [A=1, B=1]", "ports: [80]", "expose: [90]",
            "volumes: ['/:/host']", "privileged: true");
        Assert.True(service is { Command: ["b"], Ports: [80, 81, 91], Mounts: [{ Source: "project/data" }] });
        Assert.Equal(["1", "2"], service.Environment.Values);
    }

    [Fact]
    public void Paths_in_included_and_extended_files_refer_to_their_folders()
    {
        Write("shop/base/base.yaml|" + App("volumes: ['./a:/a']"), "shop/db/.env|TAG=17",
            "shop/db/db.yaml|services: { db: { image: 'postgres:$TAG', volumes: ['./b:/b'], environment: [TAG] } }");
        var stack = Stack("include: [db/db.yaml]\n" + App("extends: { file: base/base.yaml, service: app }"));
        Assert.Equal(["project/db/b", "project/base/a"], stack.KeptPaths());
        Assert.Equal("postgres:17", stack.Find("db")!.Reference);
        Assert.Equal("17", stack.Find("db")!.Environment["TAG"]);
    }

    [Fact]
    public void A_file_may_be_utf16_but_a_value_not_latin1()
    {
        Write("shop/compose.yaml", Encoding.Unicode.GetBytes("\uFEFF" + App("user: é").ReplaceLineEndings("\r\n")));
        Write("shop/.env", Encoding.Latin1.GetBytes("# é\nA=é"));
        Assert.Equal("é", Stack().Services[0].User);
        Assert.Contains("not UTF-8", Refused(App("env_file: .env")));
    }

    [Fact]
    public void Size_depth_and_expansion_are_bounded()
    {
        var steps = Enumerable.Range(1, 40).ToList();
        var aliases = string.Concat(steps.Select(i => $"x-{i}: &a{i} [*a{i - 1}, *a{i - 1}]\n"));
        Assert.Contains("aliases expanded", Refused($"x-0: &a0 x\n{aliases}"));
        Assert.Contains("levels deep", Refused($"a: {new string('[', 100)}{new string(']', 100)}"));
        Assert.Contains("no complete anchor", Refused("a: &a [*a]"));
        Assert.Contains("larger than", Refused(new string('#', 2 << 20)));
        Assert.Contains("cycle", Refused(App("extends: app")));
        Assert.Contains("cycle", Refused("include: [compose.yaml]"));
        Write($"shop/.env|A=x\n{string.Concat(steps.Select(_ => "A=$A$A\n"))}");
        Assert.Contains("variables expanded", Refused(App()));
    }
}
