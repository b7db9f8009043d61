using QuilActors.Cli.Tests.Os;
using QuilActors.Tests.Shared;

namespace QuilActors.Architecture.Tests;

/// <summary>How <c>./quil test --changed</c> selects tests.</summary>
public sealed class SubjectTests : IDisposable
{
    const string Tools = "type python3 git";

    readonly string _root = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [ClientFact(Tools)]
    public async Task Every_folder_belongs_to_a_subject_and_every_subject_has_a_folder()
    {
        var files = Repository.CSharp.Select(file => file.Path).DistinctBy(Path.GetDirectoryName);

        Assert.Contains("Subjects left out: none\n", await PlanAsync([.. files]), StringComparison.Ordinal);
    }

    [ClientFact(Tools)]
    public async Task A_change_selects_its_subjects_and_names_their_drills()
    {
        var plan = await PlanAsync("src/Cli/Apps/Compose/New/A.cs", "tests/Hocon.Tests/ATests.cs", "README.md");

        Assert.Matches("^Subjects: compose\nTest projects: Architecture Cli Hocon\n.* volumes\n.*:.* stacks ", plan);
    }

    [ClientFact(Tools)]
    public async Task A_folder_without_a_subject_is_refused()
        => Assert.Matches("^these folders belong to no subject.*: src/Cli/New\n", await PlanAsync("src/Cli/New/A.cs"));

    /// <summary>Adds the files to a repository that has only the scripts.</summary>
    async Task<string> PlanAsync(params string[] files)
    {
        const string Script = """
            (cd "$0" && cp --parents eng/changed.py eng/drills.sh tests/subjects.ini "$OLDPWD")
            git init -q . 2>/dev/null && git add .
            git -c user.name=test -c user.email=test@example.org -c commit.gpgSign=false commit -qm base
            for file; do install -D /dev/null "$file"; done
            eng/changed.py --list 2>&1
            """;
        var (_, output, error) = await Tool.CaptureAsync(
            new("bash", ["-c", Script, Repository.Root, .. files]) { WorkingDirectory = _root });
        return output + error;
    }
}
