using System.Reflection;
using PublicApiGenerator;

namespace QuilActors.Architecture.Tests;

/// <summary>The folder <c>PublicApi</c> records what users' programs can see, so that each change shows in a review.
/// QUIL_UPDATE_SNAPSHOTS=1 rewrites it.</summary>
public sealed class PublicApiTests
{
    const int PublicTypesMax = 199;

    static readonly string Folder = Path.Combine(Repository.Root, "tests/Architecture.Tests/PublicApi");

    static readonly ApiGeneratorOptions Options = new()
    {
        IncludeAssemblyAttributes = false,
        TreatRecordsAsClasses = false,
        // It names a generated type, whose number changes with the private members.
        ExcludeAttributes = ["System.Runtime.CompilerServices.AsyncIteratorStateMachineAttribute"],
    };

    /// <summary>Also the projects that exist only as a record.</summary>
    public static TheoryData<string> Projects => new(Repository.Projects
        .Union(Directory.GetFiles(Folder).Select(path => Path.GetFileNameWithoutExtension(path))));

    [Fact]
    public void Fewer_than_200_types_are_public()
        => Assert.InRange(Repository.Projects.Sum(one => Load(one).GetExportedTypes().Length), 1, PublicTypesMax);

    /// <summary>A project without public types has no file.</summary>
    [Theory]
    [MemberData(nameof(Projects))]
    public void The_public_api_is_as_recorded(string project)
    {
        var (assembly, path) = (Load(project), Path.Combine(Folder, project + ".txt"));
        var current = assembly.GetExportedTypes() is []
            ? ""
            : assembly.GeneratePublicApi(Options).ReplaceLineEndings("\n").TrimEnd() + "\n";
        if (Environment.GetEnvironmentVariable("QUIL_UPDATE_SNAPSHOTS") == "1")
        {
            File.Delete(path);
            if (current.Length > 0)
                File.WriteAllText(path, current);
        }
        Assert.True(current == (File.Exists(path) ? File.ReadAllText(path) : ""),
            $"the public API of {project} changed; make a new type internal, or run {nameof(PublicApiTests)} with "
            + "QUIL_UPDATE_SNAPSHOTS=1 and review the diff");
    }

    static Assembly Load(string project) => Assembly.Load(Repository.AssemblyOf(project));
}
