using System.Diagnostics;
using QuilActors.Gateways.Builds;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Runs the scripts that export a commit, for the folder apps/web of a small repository.</summary>
public sealed class PushScriptTests : IDisposable
{
    const string Prelude = """
        set -e
        export GIT_CONFIG_GLOBAL=/dev/null
        git init -q repository
        cd repository
        put() { mkdir -p "$(dirname "$1")"; printf '%b\n' "${2:-$1}" >>"$1"; }
        module() { mkdir -p "$1"; git update-index --add --cacheinfo "160000,$(printf %040d 1),$1"; }
        lfs() { put "$1" "version https://git-lfs.example/spec/v1\noid sha256:$(printf %064d 1)\nsize 9"; }
        send() {
          git add -A
          git -c user.name=a -c user.email=a@b.test commit -qm change
          rm -rf ../git
          TMPDIR=$(dirname "$PWD") sh -c "$SCRIPT" git "$(git rev-parse HEAD)" "$FOLDER" "" "$PWD" 2>&1 >/dev/null
          echo
        }
        put .gitattributes '*.psd filter=lfs'
        put apps/web/src/main.js 'import "../util.js" // and so on...'
        put apps/api/main.js
        put shared/logo.svg
        """;

    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [ProcessTheory("git")]
    [InlineData(":", "put apps/api/main.js; put shared/logo.svg; put README.md; put docs/a", false)]
    [InlineData(":", "put apps/web/src/main.js", true)]
    [InlineData(":", "put .nvmrc", true)]
    [InlineData("put package.json '{\"workspaces\": []}'", "put shared/logo.svg", true)]
    [InlineData("put pnpm-workspace.yaml", "put shared/logo.svg", true)]
    [InlineData("put apps/web/compose.yaml 'context: ../..'", "put shared/logo.svg", true)]
    [InlineData("put apps/web/src/a.js 'join(__dirname, \"..\", \"..\", name)'", "put apps/api/main.js", true)]
    [InlineData("put apps/web/bin/build 'cp -r ../api .'", "put apps/api/main.js", true)]
    [InlineData("ln -s ../../shared apps/web/link", "put shared/logo.svg", true)]
    public async Task The_inputs_change_with_what_the_build_may_read(string setup, string change, bool differs)
    {
        var (exit, said) = await RunAsync($"{setup}; send; {change}; send", "apps/web");

        Assert.True(exit == 0, said);
        var inputs = said.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(':')[1]);
        Assert.Equal(differs ? 2 : 1, inputs.Distinct().Count());
    }

    [ProcessTheory("git")]
    [InlineData("put apps/web/whole.psd", "apps/web", null)]
    [InlineData("module themes/docs; lfs art/logo.psd", "apps/web", null)]
    [InlineData("module themes/docs; lfs art/logo.psd; put pnpm-workspace.yaml", "apps/web", null)]
    [InlineData("module themes/docs; lfs art/logo.psd; put .quilignore 'docs/\\n*.psd'", "", null)]
    [InlineData("module themes/docs", "", "themes/docs")]
    [InlineData("module themes/docs", "themes/docs/site", "themes/docs")]
    [InlineData("module lib; put apps/web/Makefile 'make -C ../../lib'", "apps/web", "lib")]
    [InlineData("lfs 'apps/web/é logo.psd'", "apps/web", "apps/web/é logo.psd")]
    public async Task A_commit_is_refused_only_if_the_build_would_lack_a_file(string setup, string folder, string? path)
    {
        var (exit, said) = await RunAsync($"{setup}; send", folder);

        Assert.True(path is null ? exit == 0 : exit == 1 && said.Contains(path, StringComparison.Ordinal), said);
    }

    [ProcessFact("git")]
    public async Task A_commit_with_a_billion_files_is_refused_without_listing_them()
    {
        var (exit, said) = await RunAsync("""
            entry="100644 blob $(echo | git hash-object -w --stdin)"
            for depth in 1 2 3 4 5 6 7 8 9; do
              tree=$(for name in 0 1 2 3 4 5 6 7 8 9; do printf '%s\t%s\n' "$entry" $name; done | git mktree)
              entry="040000 tree $tree"
            done
            git update-ref HEAD "$(git -c user.name=a -c user.email=a@b.test commit-tree -m many $tree)"
            TMPDIR=$(dirname "$PWD") sh -c "$SCRIPT" git "$(git rev-parse HEAD)" "" "" "$PWD"
            """, "");

        Assert.Equal(1, exit);
        Assert.Contains($"{IProcessSandbox.BytesMax >> 30} GiB or {IProcessSandbox.FilesMax:N0} files", said);
    }

    async Task<(int, string)> RunAsync(string steps, string folder)
    {
        var (exit, output, error) = await Tool.CaptureAsync(new ProcessStartInfo("sh", ["-c", $"{Prelude}\n{steps}"])
        {
            WorkingDirectory = _folder.FullName,
            Environment = { ["SCRIPT"] = $"{GitScripts.Begin}\n{GitScripts.Fetch}", ["FOLDER"] = folder },
        });
        return (exit, output + error);
    }
}
