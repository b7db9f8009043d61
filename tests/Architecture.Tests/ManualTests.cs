using System.Diagnostics;
using System.Text.RegularExpressions;
using QuilActors.Cli.Tests.Os;
using QuilActors.Tests.Shared;
using static QuilActors.Architecture.Tests.Findings;

namespace QuilActors.Architecture.Tests;

/// <summary>Checks the links and indexes of the documentation, and builds its site.</summary>
[Collection(SitePackages)]
public sealed partial class ManualTests
{
    /// <summary>The tests that install packages in docs/site, and so cannot run at the same time.</summary>
    internal const string SitePackages = "site packages";

    [Fact]
    public void Relative_links_in_documents_resolve()
        => None(from file in Markdown.Pages
                from line in file.Lines
                from Match match in Link.Matches(line.Line)
                let target = match.Groups[1].Value.Split('#')[0]
                where target.Length > 0 && !target.Contains("://", StringComparison.Ordinal)
                    && !target.StartsWith("mailto:", StringComparison.Ordinal)
                let path = Path.Combine(Path.GetDirectoryName(file.FullPath)!, target)
                where !File.Exists(path) && !Directory.Exists(path)
                select $"{file.Path}:{line.Number} links to {target}, which is not there");

    [Fact]
    public void Anchors_in_links_name_a_heading()
    {
        var anchors = Markdown.Pages.ToDictionary(page => page.FullPath, page => Markdown.Anchors(page.Text));
        var links = (
            from page in Markdown.Pages
            from line in page.Lines
            from Match match in Link.Matches(line.Line)
            let parts = match.Groups[1].Value.Split('#', 2)
            let target = parts[0].Length == 0
                ? page.FullPath
                : Path.GetFullPath(parts[0], Path.GetDirectoryName(page.FullPath)!)
            where parts.Length == 2 && anchors.ContainsKey(target)
            select (Place: $"{page.Path}:{line.Number}", Target: target, Anchor: parts[1])).ToList();
        Assert.NotEmpty(links);
        None(from link in links
             where !anchors[link.Target].Contains(link.Anchor)
             select $"{link.Place} links to #{link.Anchor}, which is not a heading of {link.Target}");
    }

    [Fact]
    public void Anchors_omit_punctuation_and_code_blocks_and_number_repeats()
    {
        var anchors = Markdown.Anchors("# 1. `Run` a [node](x.md)\n```\n# comment\n```\n## Limits\n## Limits\n");
        Assert.Equal("1-run-a-node limits limits-1", string.Join(' ', anchors.Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void Pages_that_messages_comments_and_scripts_name_exist()
    {
        var mentions = (
            from file in Repository.Files
            where file.IsText
            from line in file.Lines
            from Match match in PagePath.Matches(line.Line)
            select (Place: $"{file.Path}:{line.Number}", Page: match.Value)).ToList();
        Assert.NotEmpty(mentions);
        None(from mention in mentions
             where !File.Exists(Path.Combine(Repository.Root, mention.Page))
             select $"{mention.Place} names {mention.Page}, which is not there");
    }

    [Fact]
    public void Every_page_is_at_most_two_clicks_from_the_first()
    {
        var first = Path.Combine(Repository.Root, "docs", "README.md");
        var listed = Entries(first).SelectMany(index => Entries(index).Append(index)).Append(first).ToHashSet();
        None(from page in Markdown.Pages
             where page.Path.StartsWith("docs/", StringComparison.Ordinal) && !listed.Contains(page.FullPath)
             select $"{page.Path} is not listed in the README.md of its part");

        static IEnumerable<string> Entries(string index)
            => from line in File.ReadLines(index)
               where line.StartsWith("- [", StringComparison.Ordinal)
               select Path.GetFullPath(Link.Match(line).Groups[1].Value, Path.GetDirectoryName(index)!);
    }

    [Theory]
    [InlineData("^docs/(start|concepts)/", 17_500)]
    [InlineData("^docs/guides/", 41_000)]
    [InlineData("^docs/operations/", 38_000)]
    [InlineData("^docs/internals/", 30_000)]
    [InlineData("^docs/reference/formats", 1_500)]
    [InlineData("^CHANGELOG", 1_500)]
    [InlineData("^bench/RESULTS", 2_500)]
    public void Each_part_of_the_manual_stays_within_its_words(string paths, int wordsMax)
        => Assert.InRange(
            Markdown.Pages.Where(page => Regex.IsMatch(page.Path, paths)).Sum(page => Word.Count(page.Text)),
            1, wordsMax);

    [Fact]
    public void The_decisions_name_every_package()
    {
        var decisions = Markdown.Pages.Single(page => page.Path == "docs/internals/decisions.md").Text;
        var packages = Package.Matches(File.ReadAllText(Path.Combine(Repository.Root, "Directory.Packages.props")));
        Assert.NotEmpty(packages);
        None(from Match package in packages
             where !decisions.Contains(package.Value, StringComparison.OrdinalIgnoreCase)
             select $"docs/internals/decisions.md gives no reason for {package.Value}");
    }

    [Fact]
    public void Only_the_upgrade_pages_name_commits_and_levels_to_users()
        => None(from page in Markdown.Pages
                where UsersPage.IsMatch(page.Path)
                from line in page.Lines
                where CommitOrLevel.IsMatch(line.Line)
                select $"{page.Path}:{line.Number} names '{CommitOrLevel.Match(line.Line)}'");

    [Fact]
    public void The_readme_of_a_project_names_all_its_folders()
        => None((from file in Repository.CSharp
                 let parts = file.Path.Split('/')
                 where parts is ["src", _, _, _, ..]
                 let readme = Markdown.Pages.Single(page => page.Path == $"src/{parts[1]}/README.md")
                 where !readme.Text.Contains(parts[2], StringComparison.Ordinal)
                 select $"{readme.Path} omits {parts[2]}").Distinct());

    [Fact]
    public void Rates_in_the_readme_are_those_of_the_benchmark_results()
    {
        Assert.NotEmpty(Rates("README.md"));
        Assert.Subset(Rates("bench/RESULTS.md"), Rates("README.md"));

        static HashSet<string> Rates(string path)
            => [.. Rate.Matches(Markdown.Pages.Single(page => page.Path == path).Text).Select(match => match.Value)];
    }

    [Fact]
    public void Each_release_in_the_changelog_begins_with_its_security_fixes_and_required_steps()
    {
        string[] first = ["Security", "Upgrade"];
        var releases = Markdown.Pages.Single(page => page.Path == "CHANGELOG.md").Text.Split("\n## ")[1..];
        Assert.NotEmpty(releases);
        Assert.All(releases, release =>
        {
            var headings = release.Split("\n### ")[1..].Select(section => section.Split('\n')[0]).ToList();
            var present = first.Intersect(headings).ToList();
            Assert.Contains("Upgrade", present);
            Assert.Equal(present, headings.Take(present.Count));
        });
    }

    [ClientFact("type npm")]
    [Trait("speed", "slow")]
    public async Task The_site_builds_with_a_search_index_and_the_anchors_of_the_pages()
    {
        var site = Path.Combine(Repository.Root, "docs", "site");
        string[] npm = ["--prefix", site, "--no-update-notifier"];
        await Tool.RunAsync("npm", [.. npm, "ci", "--ignore-scripts", "--include=dev", "--no-audit", "--no-fund"]);
        await Tool.RunAsync(new ProcessStartInfo("npm", [.. npm, "run", "build"]), 3 * Hang.Limit);

        var html = Path.Combine(site, "artifacts", "html");
        var index = Assert.Single(Directory.GetFiles(html, "@localSearchIndex*", SearchOption.AllDirectories));
        Assert.Contains("/operations/recovery.html#replace-a-disk", Read(index), StringComparison.Ordinal);
        None(from page in Markdown.Pages
             where page.Path.StartsWith("docs/", StringComparison.Ordinal)
             let name = page.Path["docs/".Length..].Replace("README", "index", StringComparison.Ordinal)
             let built = Read(Path.ChangeExtension(name, "html"))
             from anchor in Markdown.Anchors(page.Text)
             where !built.Contains($" id=\"{anchor}\"", StringComparison.Ordinal)
             select $"the site lacks {page.Path}#{anchor}");

        string Read(string path) => File.ReadAllText(Path.Combine(html, path));
    }

    [GeneratedRegex(@"\S+")]
    static partial Regex Word { get; }

    [GeneratedRegex("(?<=<PackageVersion Include=\")[^\"]+")]
    static partial Regex Package { get; }

    [GeneratedRegex("^README|^docs/(start|guides|concepts|operations)/(?!upgrad)")]
    static partial Regex UsersPage { get; }

    [GeneratedRegex(
        "2997240|205bd0d0|77feb290|7a3c0a91|979c49eb|5682cf52|fedc4802"
        + @"|(?<!its )commit [0-9a-f]{7}|\b[Ll]evel(\]\(\S+\))? \d")]
    static partial Regex CommitOrLevel { get; }

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    static partial Regex Link { get; }

    /// <summary>The examples also have a bucket named docs, in which they store the README.</summary>
    [GeneratedRegex(@"(?<![\w/])docs/(?!README)[\w/-]+\.md")]
    static partial Regex PagePath { get; }

    [GeneratedRegex(@"\d[\d,.]* (?:MB|objects)/s")]
    static partial Regex Rate { get; }
}
