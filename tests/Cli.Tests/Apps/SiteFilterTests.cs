using System.IO.Compression;
using QuilActors.Cli.Apps;
using QuilActors.Cli.Shell;

namespace QuilActors.Cli.Tests.Apps;

public sealed class SiteFilterTests : ProjectFolderTest
{
    const string Own = "app.conf|name = shop, site.folder = .", Public = "app.conf|name = shop, site.folder = public";
    const string Key = "-----BEGIN PRIVATE KEY-----";

    readonly List<string> _log = [];

    [Theory]
    [InlineData("index.html", Own, "index.html", ".gitignore|*.sql\r\nsecrets.json", "backup.sql", "a/secrets.json")]
    [InlineData("index.html", "index.html", ".gitignore|*.sql", "backup.sql|1", "Dockerfile.old")]
    [InlineData("a/b.txt index.html", "index.html", ".gitignore|*.txt", "a/.gitignore|!b.txt", "a/b.txt|1", "b.txt|1")]
    [InlineData("public/index.html", Public, "public/index.html", ".quilignore|drafts/", "public/drafts/a.html")]
    [InlineData("public/a.html", Public, $"public/a.html|{Key}", $"public/shop.json|{Key}", "public/A.PHP",
        "public/a.pem")]
    [InlineData("public/ca.pem public/d/a", Public, "public/ca.pem", "public/d/a", "public/d/b.key", ".gitignore|d/",
        ".quilignore|!ca.pem\n!d/")]
    [InlineData("public/a.js public/index.html", Public, ".gitignore|public/*", "public/a.js", "public/index.html")]
    [InlineData("public/index.html", Public, ".quilignore|public/", "public/index.html", "public/id_rsa")]
    public async Task Every_kind_of_site_serves_only_what_is_meant_to_be_public(string served, params string[] files)
    {
        Write(files);
        Assert.Equal(served, await ServedAsync());
    }

    [Theory]
    [InlineData("app.conf|name = shop, site.folder = ., build = \"echo 2 | tee a.css b.css\"")]
    [InlineData("app.conf|name = shop, build = \"echo 2 | tee a.css b.css\"")]
    public async Task An_ignored_file_is_served_if_the_build_has_written_it(string project)
    {
        Write(project, "index.html", ".gitignore|*.css", "a.css|1", "c.css|1");
        File.SetLastWriteTimeUtc($"{Folder}/a.css", DateTime.UnixEpoch);
        Assert.Equal("a.css b.css index.html", await ServedAsync());
        Assert.Matches("not served: .*c.css", string.Join('\n', _log));
    }

    [Theory]
    [InlineData("<script src='../build/a%20b.js?v=1'>")]
    [InlineData("<LINK HREF=/build/a%20b.js>")]
    public async Task A_site_that_needs_an_ignored_file_is_refused_with_the_line_that_publishes_it(string page)
    {
        Write(Public, $"public/about/a.html|{page}", "public/build/a b.js", ".gitignore|build/");
        var refusal = await Assert.ThrowsAsync<CliException>(() => ServedAsync());
        Assert.Contains("the line !public/build/a b.js to .quilignore", refusal.Hint);

        Write(".quilignore|!public/build/a b.js");
        Assert.Equal("public/about/a.html public/build/a b.js", await ServedAsync());
    }

    [Theory]
    [InlineData("site/*.sql", "index.html")]
    [InlineData("*", "a.sql index.html")]
    public async Task The_repository_around_a_site_counts_unless_it_ignores_the_whole_site(string rule, string served)
    {
        Write(".git/HEAD", $".gitignore|{rule}", $"site/{Own}", "site/index.html", "site/a.sql");
        Assert.Equal(served, await ServedAsync("site"));
    }

    [Fact]
    public async Task A_committed_file_is_not_ignored()
    {
        Write(Own, ".gitignore|*.css", "a.css");
        Assert.Equal("a.css", await ServedAsync(flags: new() { IsCommit = true }));
    }

    async Task<string> ServedAsync(string path = ".", DeployFlags? flags = null)
    {
        (path, flags) = (Path.Combine(Folder, path), (flags ?? new()) with { Name = "shop" });
        using var folder = new BuildFolder("shop");
        var project = DeployPlan.Load(path, flags, new(), Environment.GetEnvironmentVariable)?.Project is { } detected
            ? new SiteProject(detected, _log.Add)
                .Find(await new ProcessBuilder(detected, folder, _log.Add).BuildSiteAsync(default))
            : await AppBuild.RunAsync(AppProject.Load(path).Accepting(flags), _log.Add, default);
        await using var zip = new ZipArchive(await AppPacker.PackAsync(project, _log.Add, default));
        return string.Join(' ', zip.Entries.Skip(1).Select(one => one.FullName));
    }
}
