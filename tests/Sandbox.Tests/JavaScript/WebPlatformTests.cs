using System.Text.Json;
using System.Text.RegularExpressions;
using QuilActors.Tests.Shared;
using Xunit.Abstractions;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>Runs each <c>*.any.js</c> file of the web-platform-tests as an app. The runtime's README says where to get
/// them. Exactly the subtests that Conformance/expected-failures.txt counts may fail.</summary>
[Trait("speed", "slow")]
public sealed partial class WebPlatformTests(ITestOutputHelper output)
{
    const string Suite = "wpt";

    [FetchedTheory(Suite)]
    [InlineData("WebCryptoAPI")]
    [InlineData("encoding")]
    [InlineData("streams")]
    [InlineData("url")]
    public async Task Only_the_known_subtests_fail(string folder)
    {
        var (root, only) = (SharedVectors.Path(Suite), Environment.GetEnvironmentVariable("QUIL_WPT_FILES") ?? "");
        var known = Conformance.Read("expected-failures.txt").Split('\n').Where(line => line is [not '#', ..])
            .Select(line => line.Split(' ')).ToDictionary(words => words[0], words => words[1]);
        var (files, passed, failed, surprises) = (0, 0, 0, new List<string>());
        var paths = Directory.GetFiles(Path.Combine(root, folder), "*.any.js", SearchOption.AllDirectories);
        foreach (var path in paths.Order(StringComparer.Ordinal))
        {
            var name = Path.GetRelativePath(root, path).Replace('\\', '/');
            var expected = known.GetValueOrDefault(name, "0");
            if (expected == "skip" || !Regex.IsMatch(name, only))
                continue;
            var (count, failures) = await RunAsync(root, path);
            (files, passed, failed) = (files + 1, passed + count, failed + failures.Length);
            if ($"{failures.Length}" != expected)
                surprises.Add($"{name} {failures.Length}, not {expected}\n  {string.Join("\n  ", failures.Take(6))}");
        }
        output.WriteLine($"{folder}: {passed} of {passed + failed} subtests pass in {files} of {paths.Length} files");
        Assert.True(passed > 0 || only != "", $"{folder} has no tests");
        Assert.True(surprises.Count == 0, string.Join('\n', surprises));
    }

    static async Task<Report> RunAsync(string root, string path)
    {
        string Read(string name)
            => File.ReadAllText(name[0] == '/' ? root + name : Path.Combine(Path.GetDirectoryName(path)!, name));
        var test = Read(Path.GetFileName(path));
        var names = Script.Matches(test).Select(match => match.Groups[1].Value).Prepend("/resources/testharness.js");
        // The driver replaces the helpers in /common, which need a browser.
        var scripts = names.Where(name => !name.StartsWith("/common/", StringComparison.Ordinal)).Select(Read);
        var resources = Resource.Matches(test).Select(match => match.Value).Distinct().ToDictionary(name => name, Read);
        var guest = new TestGuest(Conformance.Read("wpt-driver.js")) { IsFresh = true };
        guest.Limits = AppLimits.Highest with { Fuel = 10 * AppLimits.Highest.Fuel };
        var result = await guest.InvokeAsync(JsonSerializer.Serialize(new { scripts, test, resources }));
        return result.Outcome == CallOutcome.Ok
            ? JsonSerializer.Deserialize<Report>(result.Output.Body.Span, JsonSerializerOptions.Web)!
            : new(0, [$"{result.Outcome}: {result.Detail}"]);
    }

    [GeneratedRegex(@"^// META: script=(\S+)", RegexOptions.Multiline)]
    static partial Regex Script { get; }

    [GeneratedRegex(@"resources/[\w-]+\.json")]
    static partial Regex Resource { get; }

    sealed record Report(int Passed, string[] Failures);
}
