using System.Reflection;

namespace QuilActors.Architecture.Tests;

/// <summary><c>PublicApi/Released</c> lists the API of the last release, and no test writes to it.
/// <c>PublicApi/Unreleased</c> lists what was added since; QUIL_UPDATE_SNAPSHOTS=1 rewrites only that folder. At a
/// release, append each unreleased file to the released one and delete it.</summary>
public sealed class PublicApiTests
{
    public static TheoryData<string> Projects => new(Repository.Projects
        .Union(Directory.GetFiles(Folder("Released")).Select(path => Path.GetFileNameWithoutExtension(path))));

    /// <summary>The released API of all projects. A type that moved to another project is not an addition.</summary>
    internal static HashSet<ApiEntry> Released { get; } =
        [.. Repository.Projects.SelectMany(project => Read("Released", project))];

    [Theory]
    [MemberData(nameof(Projects))]
    public void The_released_api_is_unchanged(string project)
    {
        var (released, current) = (Read("Released", project), Current(project));
        var types = released.Select(entry => entry.Type).ToHashSet();
        // A new abstract or required member breaks the programs that implement or construct the type.
        var obligations = current.Except(released).Where(entry
            => types.Contains(entry.Type) && entry.Member.Split(' ')[0] is "abstract" or "required");
        AssertNone("this breaks the released API; restore it, and add an overload or a default implementation",
            released.Except(current), obligations);
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void Additions_are_recorded(string project)
    {
        var added = Current(project).Except(Released).ToList();
        if (Environment.GetEnvironmentVariable("QUIL_UPDATE_SNAPSHOTS") == "1")
        {
            Directory.CreateDirectory(Folder("Unreleased"));
            File.Delete(PathOf("Unreleased", project));
            if (added.Count > 0)
                File.WriteAllText(PathOf("Unreleased", project), ApiSurface.Format(added));
        }
        var recorded = Read("Unreleased", project);
        AssertNone("the public API changed; if that is intended, run with QUIL_UPDATE_SNAPSHOTS=1 and review the diff",
            recorded.Except(added), added.Except(recorded));
    }

    static HashSet<ApiEntry> Current(string project)
        => ApiSurface.Of(Assembly.Load(Repository.AssemblyOf(project)));

    static string Folder(string name) => Path.Combine(Repository.Root, "tests/Architecture.Tests/PublicApi", name);

    static string PathOf(string folder, string project) => Path.Combine(Folder(folder), project + ".txt");

    static HashSet<ApiEntry> Read(string folder, string project)
        => File.Exists(PathOf(folder, project)) ? [.. ApiSurface.Parse(File.ReadLines(PathOf(folder, project)))] : [];

    static void AssertNone(string message, IEnumerable<ApiEntry> removed, IEnumerable<ApiEntry> added)
    {
        string[] lines = [.. removed.Select(entry => $"- {entry}"), .. added.Select(entry => $"+ {entry}")];
        Assert.True(lines.Length == 0, string.Join('\n', lines.Prepend(message)));
    }
}
