using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Compromise;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Tests.Keys;
using static QuilActors.Protocols.Tests.Services.Hosts.HostedWorld;

namespace QuilActors.Protocols.Tests.Services.Hosts;

/// <summary>The operator learns what hosts have seen or written, and decides what becomes of it.</summary>
public sealed class HostExposureTests : HostedTest
{
    [Fact]
    public void Kept_data_of_hosts_reaches_the_members_only_if_an_administrator_says_so()
    {
        var manifest = ManifestOf(Notes, "", hasVolume: false);
        World.Ask(AppCalls.Remove(Notes, withData: false)).Open();

        Assert.Equal(AppCalls.Conflict, World.Deploy(manifest, pool: null).Code);
        Assert.True(World.Ask(
            AppCalls.Deploy(manifest, AccessKeyOwner.Deployer(Notes, null), new() { Pool = PoolNames.Members }))
            .IsRefusal);
        Assert.Contains(AppCalls.ReadUpdate(World.Deploy(manifest, PoolNames.Members)).Notes,
            note => note.Contains("hosts could change"));

        World.Settle(Notes);
        var snapshot = World.Newest(Notes);
        World.Ask(DatabaseToolCalls.Branch("copy", new(new(World.Database(Notes), snapshot, 0), [], snapshot.Position)))
            .Open();
    }

    [Fact]
    public void The_removal_of_a_host_lists_the_apps_that_are_arriving_or_have_left()
    {
        World.Move(Notes, null).Open();
        World.Settle(Notes);
        World.Move(Office, Web).Open();
        World.Settle(Office, switches: false);

        Assert.Equal([Notes, Office, Shop], PoolCalls.Read(World.Ask(PoolCalls.Remove(Host))).Apps);
    }

    [Fact]
    public void A_rotation_after_a_theft_removes_all_hosts_and_their_invitations_once()
    {
        var (host, hash) = (Host, new string('a', 64));
        World.Ask(PoolCalls.Invite(new(hash, Web, Count: 1, Seconds: 60, "thief"))).Open();
        var keys = World.Account.Keys;
        keys.Publish(new KeyWorld(members: 1, keys.Current.Newest).Rotate(), keys.View);

        Assert.Equal(5, Replace().RemovedHosts);

        Refused(HostedCalls.Removed, host, HostedCalls.Assignment(new(0, [])));
        Refused(Refusal.Denied, PoolCalls.Claim(new(hash, default)));
        Assert.All(Enum.GetValues<SecretKind>(), _ => Replace());
        World.Ask(PoolCalls.Invite(new(hash = new('b', 64), Web, Count: 1, Seconds: 60, "ada"))).Open();
        World.Ask(PoolCalls.Claim(new(hash, default))).Open();
        Assert.Equal(5, Replace().RemovedHosts);
        Assert.Equal(1, World.Transact(HostRows.Count));

        ReplacedSecrets Replace()
            => CompromiseJson.Default.Decode<ReplacedSecrets>(World.Ask(CompromiseCalls.Replace(1)));
    }
}
