using System.CommandLine;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Apps;

namespace QuilActors.Cli.Tests.Shell;

public sealed class ResponseFileTests : ProjectFolderTest
{
    [Fact]
    public void A_path_that_begins_with_an_at_sign_means_itself()
    {
        Write("todo|salaries.csv");
        var root = new RootCommand { new Command("cp") { new Argument<string>("source") } };

        Assert.Equal(["cp", $"@{Folder}/todo", "salaries.csv"],
            CommandLine.WithResponseFiles(root, ["cp", $"@{Folder}/todo", $"@{Folder}/todo"]));
    }
}
