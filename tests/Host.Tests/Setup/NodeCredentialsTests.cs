using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using QuilActors.Crypto.Sodium;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Tests.Setup;

public sealed class NodeCredentialsTests : IDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("quil-test-");
    readonly KeyRing _ring = Rotate(KeyRing.Of(new byte[32]), isCompromised: true);

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void A_member_that_was_away_gets_the_same_root_key_and_authority_but_its_own_token()
    {
        var (one, late) = (Start("a", _ring), Start("b", Rotate(_ring, isCompromised: false)));
        Assert.Equal(one.RootKey, AccessKey.Read(PathOf("b/access.json")));
        Assert.NotEqual(one.Token.Value, late.Token.Value);
        using var chain = new X509Chain();
        using var server = LocalAuthority.Certify(PathOf("b"), []);
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.ImportFromPemFile(PathOf("a/tls-ca.pem"));
        Assert.True(chain.Build(server));
    }

    [Fact]
    public void A_later_change_by_the_operator_stays_until_the_next_theft()
    {
        var token = Start("a", _ring).Token.Value;
        File.Delete(PathOf("a/access.json"));
        var own = AccessKey.ReadOrCreate(PathOf("a/access.json"));
        var routine = Rotate(_ring, isCompromised: false);
        Assert.Equal((own, token), (Start("a", routine).RootKey, Start("a", routine).Token.Value));
        Assert.Null(Start("a", Rotate(routine, isCompromised: true)).Secret(own.AccessKeyId));
    }

    [Fact]
    public void The_stolen_root_key_is_refused_although_its_file_cannot_be_written()
    {
        var stolen = AccessKey.ReadOrCreate(PathOf("a/access.json"));
        var obstacle = Directory.CreateDirectory(PathOf("a/key-epoch.lock"));
        var node = Start("a", _ring);
        Assert.Null(node.Secret(stolen.AccessKeyId));
        Assert.NotNull(node.Refresh());

        obstacle.Delete();
        Assert.Null(Start("a", _ring).Refresh());
        Assert.Equal(node.RootKey, AccessKey.Read(PathOf("a/access.json")));
    }

    static KeyRing Rotate(KeyRing ring, bool isCompromised)
    {
        var (owner, seed) = (new OwnerKey([1]), new byte[32]);
        var node = new Bytes32(Ed25519.PublicKeyFromSeed(seed));
        var order = SignedRotation.Create(KeyCertificate.Issue(owner, default, [], ring.Epoch + 1, default), default,
            isCompromised, SHA256.HashData(ring.Newest.Span), [node], owner.Sign, RandomNumberGenerator.GetBytes);
        var change = ring.RotationOf(order, node, seed, RandomNumberGenerator.GetBytes)!;
        return ring.Follow(ring.History.With(change), node, seed)!;
    }

    string PathOf(string name) => Path.Combine(_folder.FullName, name);

    NodeCredentials Start(string home, KeyRing ring)
    {
        AccessKey.ReadOrCreate(PathOf($"{home}/access.json"));
        return new(new(ring), PathOf(home), PathOf($"{home}/access.json"), PathOf($"{home}/admin.token"));
    }
}
