using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Which tools a build runs. Scripts stand in for them; eng/package-managers.py runs the real ones.</summary>
public sealed class PackageManagerTests : ProjectFolderTest
{
    const string Rails = "Gemfile|gem 'propshaft'", Words = """{"packages":[{"name":"a/words","version":"1"}]}""";

    readonly List<string> _log = [];

    BuildShell Shell => new(Folder, _log.Add)
    {
        Variables = { ["PATH"] = $"{Folder}/tools:{Folder}/bin" },
        RunsStandardSteps = true,
    };

    [Theory]
    [InlineData("pnpm install", "package.json|{}", "pnpm-lock.yaml")]
    [InlineData("npm ci", "package.json|{}", "yarn.lock", "package-lock.json")]
    [InlineData("yarn install --production=false", "package.json|{}", "yarn.lock")]
    [InlineData("yarn install", """package.json|{"packageManager":"yarn@4.1.0"}""", "package-lock.json")]
    [InlineData("uv sync --locked", "pyproject.toml|[project]\n[tool.poetry]", "uv.lock")]
    [InlineData("poetry install", "pyproject.toml|[tool.poetry]")]
    [InlineData("bundle install", "Gemfile")]
    [InlineData("bundle exec ruby bin/rails assets:precompile", Rails, "bin/rails", "app/assets/a.css")]
    [InlineData("bundle install", "Gemfile", "bin/rails", "app/assets/a.css")]
    [InlineData("bun install", "package.json|{}", "bun.lock")]
    [InlineData("composer install", "composer.json")]
    public async Task The_files_of_a_project_choose_its_tool(string command, params string[] files)
    {
        await InstallAsync("true", "python3", "npm", "pnpm", "yarn", "bun", "uv", "poetry", "bundle", "composer");
        await BuildAsync(files);
        Assert.StartsWith($"$ {command}", _log[^1]);
    }

    [Theory]
    [InlineData("pnpm-lock.yaml", "pnpm@10", "pnpm")]
    [InlineData("yarn.lock|__metadata:", "@yarnpkg/cli-dist@4", "yarn")]
    public async Task Without_the_right_tool_npm_fetches_it(string lockFile, string package, string tool)
    {
        await InstallAsync("echo 1.22.0", "yarn");
        await InstallAsync($"/bin/cp tools/yarn tools/{tool} || true", "npm");
        await BuildAsync("package.json|{}", lockFile);
        Assert.Matches($"npm install --global .*{package}.* {tool} install", string.Join(' ', _log));
    }

    [Fact]
    public async Task Bundler_keeps_its_settings_without_passwords()
    {
        await InstallAsync("true", "bundle");
        await BuildAsync("Gemfile", ".bundle/config|---\nBUNDLE_JOBS: 2\nBUNDLE_PATH: \"mine\"\nBUNDLE_A__B: secret");
        var settings = new SourceFolder(Folder).Read(".bundle/config");
        Assert.StartsWith("---\nBUNDLE_JOBS: 2\nBUNDLE_PATH: \"vendor/bundle\"", settings);
        Assert.DoesNotContain("secret", settings);
    }

    [Theory]
    [InlineData("composer", "install", "composer.json", "vendor/autoload.php")]
    [InlineData("uv", "sync", "pyproject.toml|[project]", "uv.lock")]
    [InlineData("poetry", "--no-root", "pyproject.toml|[tool.poetry]")]
    [InlineData("poetry", "--only-root", "pyproject.toml|[tool.poetry]", "src/a.py")]
    [InlineData("bundle", "install", "Gemfile")]
    [InlineData("bundle", "assets:precompile", Rails, "bin/rails", "app/assets/a.css")]
    public async Task A_missing_tool_or_a_failed_step_fails_the_build(string tool, string step, params string[] files)
    {
        await InstallAsync("true", "python3");
        var missing = await Assert.ThrowsAsync<CliException>(() => BuildAsync(files));
        await InstallAsync($"case $* in *{step}*) exit 1; esac", tool);
        var failed = await Assert.ThrowsAsync<CliException>(() => BuildAsync());

        Assert.Matches($"need {tool}.*`build = \"\"`", missing.Message);
        Assert.Matches($"{step}.* failed .*`build = \"\"`", failed.Message);
        Assert.DoesNotContain(Toolchain.All(new(Folder)).Single(one => one.Matches).StepsInImage().Commands,
            command => command.Contains("|| true") || command.Contains("|| echo"));
    }

    [Theory]
    [InlineData(false, """composer.json|{"require":{"php":"^8"}}""")]
    [InlineData(true, """composer.json|{"require":{"a/words":"1"}}""")]
    [InlineData(false, "composer.json", $"composer.lock|{Words}", $"vendor/composer/installed.json|{Words}",
        "vendor/autoload.php")]
    [InlineData(true, "composer.json", $"composer.lock|{Words}", "vendor/autoload.php")]
    public void Composer_is_needed_unless_the_locked_packages_are_there(bool isNeeded, params string[] files)
    {
        Write(files);
        Assert.Equal(isNeeded, new ComposerProject(new(Folder)).NeedsComposer);
    }

    [Theory]
    [InlineData("yarn start -p 1", "npm run start -- -p 1")]
    [InlineData("pnpm exec serve -p 1", "serve -p 1")]
    [InlineData("uv run --no-dev main.py", "python3 main.py")]
    [InlineData("poetry run serve a.py", "serve a.py")]
    [InlineData("! uv run --with a serve", "on a node")]
    [InlineData("! pnpm --filter web start", "on a node")]
    public async Task A_shim_runs_what_the_package_manager_would(string command, string output)
    {
        ManagerShims.Add(new(Folder), _ => true);
        await InstallAsync("echo ${0##*/} $*", "npm", "python3", "serve");
        await Shell.RunAsync(command, default);
        Assert.StartsWith(output, _log[^1]);
    }

    Task InstallAsync(string script, params string[] tools)
    {
        Write([.. tools.Select(tool => $"tools/{tool}|#!/bin/sh\n{script}")]);
        return new BuildShell(Folder, _ => { }).RunAsync("chmod +x tools/*", default);
    }

    Task BuildAsync(params string[] files)
    {
        Write(files);
        return Toolchain.All(new(Folder)).Single(one => one.Matches).BuildAsync(Shell, default);
    }
}
