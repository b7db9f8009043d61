using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>The rules for macOS and Windows that a Linux machine can check. The drill `windows` has the rest.</summary>
public sealed class OtherSystemTests : ComposeTest
{
    [Theory]
    [InlineData("/etc/localtime", @"C:\etc\localtime", "/etc/localtime")]
    [InlineData("/", @"D:\", "/")]
    [InlineData("./etc", @"C:\etc", @"C:\etc")]
    [InlineData(@"/:a\b", @"/:a\b", @"/:a\b")]
    public void An_absolute_bind_names_a_path_of_linux(string source, string resolved, string expected)
        => Assert.Equal(expected, BindRules.OnLinuxHost(source, resolved));

    [Theory]
    [InlineData("#!/bin/sh\r\ntrue\r\n", true)]
    [InlineData("#!/bin/sh\necho \r\n", false)]
    [InlineData("plain text\r\n", false)]
    public void A_mounted_script_with_crlf_gets_a_warning(string text, bool warns)
    {
        Write($"shop/scripts/start.sh|{text}");
        var warnings = Plan(App("volumes: ['./scripts:/scripts:ro']").ReplaceLineEndings("\r\n")).Warnings();
        Assert.Equal(warns, warnings.Exists(one => one.Contains("start.sh has Windows", StringComparison.Ordinal)));
    }

    [Fact]
    public void Sources_and_dockerfiles_are_built_on_a_member_but_pulled_images_are_not()
    {
        Write("shop/Dockerfile");
        Assert.False(BuildPlace.HasBuild(Plan(App())));
        Assert.True(BuildPlace.HasBuild(Plan(App("build: ."))));
        Assert.False(BuildPlace.HasBuild(Plan(flags: new(SkipsBuild: true))));

        Flags = new();
        Write("shop/Procfile|web: ./server");
        Assert.True(BuildPlace.HasBuild(Plan()));
        Assert.True(BuildPlace.HasBuild(Plan(flags: new(Image: Shop))));
        Assert.False(BuildPlace.HasBuild(Plan(flags: new(Image: "nginx:1"))));
        Assert.False(BuildPlace.HasBuild(Plan(flags: new(SkipsBuild: true))));
    }

    [Fact]
    public void A_member_would_lack_the_shell_and_outside_files_but_not_the_env_file()
    {
        Write("shop/.env|KEY=a");
        Assert.Null(BuildPlace.LocalInputOf(Plan(App("command: serve $KEY")), Flags));
        Assert.NotNull(BuildPlace.LocalInputOf(Plan(), Flags with { AllowedPaths = [Folder] }));
        Exported["KEY"] = "b";
        Assert.Equal("KEY from your shell", BuildPlace.LocalInputOf(Plan(), Flags));
    }

    [Theory]
    [InlineData("app deploy --local --remote", ExitCode.Usage, false)]
    [InlineData("server join TOKEN", ExitCode.Conflict, true)]
    [InlineData("up --endpoint http://127.0.0.1:1", ExitCode.Usage, true)]
    [InlineData("server join --help", ExitCode.Ok, false)]
    [InlineData("context ls", ExitCode.Ok, false)]
    public async Task Commands_that_need_linux_say_so(string line, int code, bool saysSo)
    {
        using var error = new StringWriter();
        var context = new CliContext(TextWriter.Null, error, _ => null) { IsOnLinux = false };
        Assert.Equal(code, await CommandTree.RunAsync(context, [.. line.Split(' '), "--home", Folder]));
        Assert.Equal(saysSo, error.ToString().Contains("needs Linux", StringComparison.Ordinal));
    }
}
