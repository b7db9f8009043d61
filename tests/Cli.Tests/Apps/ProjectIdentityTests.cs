using QuilActors.Cli.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class ProjectIdentityTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [ProcessTheory("git")]
    [InlineData("git clone -q first second", true)]
    [InlineData("make second other git@Git.example:team/shop", true)]
    [InlineData("make second other https://git.example/team/tool.git", false)]
    [InlineData("mkdir -p second/web", false)]
    public async Task Clones_share_a_mark_and_other_projects_do_not(string setup, bool isSame)
    {
        await Tool.RunAsync("sh", "-ec", $$"""
            cd "$0"
            export GIT_CONFIG_GLOBAL=/dev/null
            make() {
              mkdir -p $1/web; echo $2 >$1/web/file; git init -q $1; git -C $1 add -A
              git -C $1 -c user.name=a -c user.email=a@b.test commit -qm $2; git -C $1 remote add origin $3
            }
            make first shop https://me:token@git.example/team/shop.git
            {{setup}}
            """, _folder.FullName);

        Assert.Equal(isSame, MarksOf("first").Intersect(MarksOf("second")).Any());

        string[] MarksOf(string name) => ProjectIdentity.MarksOf(Path.Join(_folder.FullName, name, "web"));
    }
}
