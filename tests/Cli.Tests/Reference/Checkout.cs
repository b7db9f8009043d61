using System.Text.RegularExpressions;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>The files of the repository that the tests were built from.</summary>
static class Checkout
{
    public static string PathOf(string relative)
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "QuilActors.sln")))
            folder = folder.Parent ?? throw new DirectoryNotFoundException("no parent folder has QuilActors.sln");
        return Path.Combine(folder.FullName, relative);
    }

    /// <summary>The first group of each match in the C# files under a folder. Fails if nothing matches.</summary>
    public static HashSet<string> Search(string folder, Regex pattern)
    {
        var found = Directory.EnumerateFiles(PathOf(folder), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => pattern.Matches(File.ReadAllText(file)))
            .Select(match => match.Groups[1].Value).ToHashSet();
        Assert.NotEmpty(found);
        return found;
    }
}
