using System.Security.Cryptography;
using QuilActors.Host.Joining;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Joining;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Tests.Setup;

public sealed class JoiningHomeTests : IDisposable
{
    readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("quil-join");
    readonly DevnetLayout _first;
    readonly Genesis _genesis;
    readonly SharedFiles _shared;

    public JoiningHomeTests()
    {
        _first = new DevnetLayout(Path.Combine(_root.FullName, "first"), 1, DevnetLayout.DefaultBasePort);
        DevnetSetup.Prepare(_first);
        var settings = SettingsOf(_first.Nodes[0]);
        File.WriteAllBytes(Path.Combine(_first.Home, ServerSettings.FileName),
            new ServerSettings("example.org", "ops@example.org", new("https://ca.example"), null, []).ToJson());
        _genesis = GenesisSetup.Read(_first.GenesisFile);
        var keys = NodeKeyRing.Of(SecretFile.ReadKey(_first.ClusterKeyFile));
        _shared = new SharedFiles(settings.Node, _genesis,
            new HomeWatcher(_first.GenesisFile, _genesis, NodeKeys.Read("n1", settings.Node.KeyFile)), keys,
            new NodeCredentials(keys, _first.KeysFolder, _first.AccessKeyFile, settings.Admin.TokenFile));
    }

    string Second => Path.Combine(_root.FullName, "second");

    public void Dispose() => _root.Delete(recursive: true);

    /// <summary>A folder in the place of a file ends the first attempt there.</summary>
    [Theory]
    [InlineData("genesis.json")]
    [InlineData("roster.json")]
    [InlineData("keys/access.json")]
    [InlineData("n2/node.conf")]
    [InlineData("n2/node.key")]
    [InlineData("n2/invitation.hash")]
    public void An_interrupted_join_continues_with_the_same_key(string blocked)
    {
        _shared.Adopt(new Recovery(_genesis.Filter, 50, _genesis.MemberKeys), head: 10);
        var token = TokenFor(_genesis.FirstSelector());
        var obstacle = Directory.CreateDirectory(Path.Combine(Second, blocked));
        var interrupted = new JoiningHome(Second, token);
        Assert.True(Record.Exception(() => Install(interrupted)) is IOException or UnauthorizedAccessException);
        obstacle.Delete();

        var home = new JoiningHome(Second, token);
        Assert.False(home.HasClaimed);
        Install(home);

        Assert.True(new JoiningHome(Second, token).HasClaimed);
        Assert.False(new JoiningHome(Second, TokenFor(token.Network)).HasClaimed);
        Assert.Equal(interrupted.Identity.PublicKey, NodeKeys.PublicKeyOf(home.Node!.KeyFile));
        Assert.False(File.Exists(Path.Combine(Second, JoiningHome.PendingKeyName)));
        Assert.Equal([$"/ip4/192.0.2.1/tcp/8336/p2p/{NodeKeys.PeerOf(_first.Nodes[0].KeyFile)}"],
            SettingsOf(home.Node).P2p.Bootstrap);
        Assert.All(["genesis.json", "recovery.json", "keys/cluster.key", "keys/access.json", "keys/tls-ca.key"],
            file => Assert.Equal(
                File.ReadAllBytes(Path.Combine(_first.Home, file)), File.ReadAllBytes(Path.Combine(Second, file))));
    }

    [Fact]
    public void Neither_a_home_nor_a_grant_of_another_network_is_used()
    {
        var foreign = TokenFor(Bytes32.Zero);

        Assert.Throws<SetupException>(() => new JoiningHome(_first.Home, foreign));
        Assert.Throws<SetupException>(() => Install(new JoiningHome(Second, foreign)));
        Assert.Equal([JoiningHome.PendingKeyName], Directory.GetFileSystemEntries(Second).Select(Path.GetFileName));
    }

    [Fact]
    public void A_recovery_that_comes_too_late_is_not_written()
    {
        Assert.Throws<Refusal>(() => _shared.Adopt(new Recovery(_genesis.Filter, 50, _genesis.MemberKeys), head: 50));
        Assert.Null(GenesisSetup.Read(_first.GenesisFile).Recovery);
    }

    static NodeSettings SettingsOf(NodeLayout node)
        => SettingsLoader.Read(SettingsLoader.LoadTree([node.ConfigFile], [], _ => null));

    static JoinToken TokenFor(Bytes32 network)
        => JoinToken.Issue(new Account(network, new byte[32]), network, [], RandomNumberGenerator.GetBytes);

    void Install(JoiningHome home)
    {
        ServerRow first = new("n1", $"{_genesis.MemberKeys[0]}", ["/ip4/192.0.2.1/tcp/8336"]);
        home.StoreKey();
        home.Install(new JoinGrant(0, [first, new("n2", $"{home.Identity.PublicKey}", [])], _shared.Export()));
    }
}
