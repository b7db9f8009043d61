using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Tests.Setup;

public sealed class MemberDirectoryFileTests : IDisposable
{
    const string Address = "/ip4/192.0.2.2/tcp/8336";

    static readonly Bytes32 Filter = ChainLevel.Encode(1), Key = ChainLevel.Encode(2);
    static readonly MemberDirectory Stored = new(Filter, 7, IsMarketOpen: true, [new(Key, IsActive: true, [Address])]);

    readonly string _home = Directory.CreateTempSubdirectory("quil-members").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact]
    public void The_first_version_is_read()
    {
        File.WriteAllText(At("n1", MemberDirectoryFile.Name), $$"""
            { "filter": "{{Filter}}", "frame": 7, "isMarketOpen": true,
              "members": [{ "key": "{{Key}}", "isActive": true, "addresses": ["{{Address}}"] }] }
            """);

        Assert.True(Stored.IsLike(Find("n1")));
    }

    [Fact]
    public void A_new_node_takes_the_newest_of_its_home_and_network()
    {
        MemberDirectoryFile.Write(At("n1"), Stored with { Frame = 3 });
        MemberDirectoryFile.Write(At("n2"), Stored);
        MemberDirectoryFile.Write(At("n3"), Stored with { Filter = Key, Frame = 9 });

        Assert.True(Stored.IsLike(Find("n4")));
    }

    [Fact]
    public void Without_a_readable_one_only_a_server_relies_on_its_roster()
    {
        File.WriteAllText(At("n1", MemberDirectoryFile.Name), "{");
        new Roster(new() { ["n2"] = Key }, []).Write(_home);
        Assert.Null(Find("n1"));

        File.WriteAllText(Path.Combine(_home, ServerSettings.FileName), "");

        Assert.Equal(Key, Assert.Single(Find("n1")!.Members).Key);
    }

    MemberDirectory? Find(string node) => MemberDirectoryFile.Find(At(node), _home, Filter);

    string At(string node, string name = "node.key")
        => Path.Combine(Directory.CreateDirectory(Path.Combine(_home, node)).FullName, name);
}
