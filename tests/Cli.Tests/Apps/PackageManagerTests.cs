using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Which tools a build runs. Scripts stand in for them; eng/package-managers.py runs the real ones.</summary>
public sealed class PackageManagerTests : ProjectFolderTest
{
    readonly List<string> _log = [];

    bool _hasOwnCommand;

    BuildShell Shell => new(Folder, _log.Add)
    {
        Variables = { ["PATH"] = $"{Folder}/tools:{Folder}/bin" },
        MayUseNodesPackages = _hasOwnCommand,
    };

    [Theory]
    [InlineData("pnpm install", "package.json|{}", "pnpm-lock.yaml")]
    [InlineData("npm ci", "package.json|{}", "yarn.lock", "package-lock.json")]
    [InlineData("yarn install --production=false", "package.json|{}", "yarn.lock")]
    [InlineData("yarn install", """package.json|{"packageManager":"yarn@4.1.0"}""", "package-lock.json")]
    [InlineData("uv sync --locked", "pyproject.toml|[project]\n[tool.poetry]", "uv.lock")]
    [InlineData("poetry install", "pyproject.toml|[tool.poetry]")]
    [InlineData("bundle install", "Gemfile")]
    [InlineData("bundle exec ruby bin/rails assets:precompile", "Gemfile", "bin/rails", "app/assets/a.css")]
    [InlineData("composer install", "composer.json")]
    public async Task The_files_of_a_project_choose_its_tool(string command, params string[] files)
    {
        await InstallAsync("true", "python3", "npm", "pnpm", "yarn", "uv", "poetry", "bundle", "composer");
        await BuildAsync(files);
        Assert.StartsWith($"$ {command}", _log[^1]);
    }

    [Theory]
    [InlineData("pnpm-lock.yaml", "not on your PATH")]
    [InlineData("yarn.lock|__metadata:", "a later Yarn")]
    public async Task Without_the_right_tool_npm_installs_after_a_warning(string lockFile, string warning)
    {
        await InstallAsync("echo 1.22.0", "npm", "yarn");
        await BuildAsync("package.json|{}", lockFile);
        Assert.Matches($"warning: .*{warning}.* npm install --", string.Join(' ', _log));
    }

    [Theory]
    [InlineData("true", "vendor/bundle")]
    [InlineData("false", "mine")]
    public async Task Bundler_keeps_its_settings_without_passwords(string bundle, string path)
    {
        await InstallAsync(bundle, "bundle");
        await BuildAsync("Gemfile", ".bundle/config|---\nBUNDLE_JOBS: 2\nBUNDLE_PATH: \"mine\"\nBUNDLE_A__B: secret");
        var settings = new SourceFolder(Folder).Read(".bundle/config");
        Assert.StartsWith($"---\nBUNDLE_JOBS: 2\nBUNDLE_PATH: \"{path}\"", settings);
        Assert.DoesNotContain("secret", settings);
    }

    [Fact]
    public async Task Composer_may_fail_if_the_project_has_its_packages()
    {
        await InstallAsync("false", "composer");
        await Assert.ThrowsAsync<CliException>(() => BuildAsync("composer.json"));
        await BuildAsync("vendor/autoload.php");
        Assert.StartsWith("warning:", _log[^1]);
    }

    [Theory]
    [InlineData("composer.json")]
    [InlineData("pyproject.toml|[project]", "uv.lock", ".venv/incomplete")]
    [InlineData("pyproject.toml|[tool.poetry]", ".venv/incomplete")]
    public async Task An_app_with_its_own_command_may_leave_its_packages_to_the_nodes(params string[] files)
    {
        await InstallAsync("true", "python3");
        await InstallAsync("false", "composer", "uv", "poetry");
        await Assert.ThrowsAsync<CliException>(() => BuildAsync(files));

        _hasOwnCommand = true;
        await BuildAsync();

        Assert.Matches("^warning: .* the nodes", _log[^1]);
        Assert.False(Directory.Exists($"{Folder}/.venv"));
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
