using System.Text.Json.Nodes;
using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>What a rotation means for holders, recovery points and the service table.</summary>
public sealed class OwnerTests
{
    [Fact]
    public void Only_the_owners_words_restore_also_through_a_holder_that_missed_a_rotation()
    {
        using var sim = new RecoveryWorld();
        var owner = new SimOwner(sim.Network, sim.World.Stream("owner"));
        sim.Put("a", "before");
        sim.Rotate(owner, isCompromised: false, sim.Member);
        sim.Backup();
        sim.Holders[0].Node.Crash(CrashMode.KeepJournal);
        sim.Rotate(owner, isCompromised: false, sim.Member);
        Assert.StartsWith("holder h1 may still accept",
            Assert.Single(sim.Storage<KeysAnnounced>(new AnnounceKeys()).Problems), StringComparison.Ordinal);
        sim.Put("b", "after");
        sim.Backup();
        sim.KillMembers();
        sim.Holders[0].Node.Start();

        Assert.Equal(RecoveryFault.NotFound, Assert.Throws<RecoveryException>(() => sim.Restore()).Fault);
        sim.Restore(key: owner.Phrase);
        Assert.Equal(("before", "after"), (sim.Get("a"), sim.Get("b")));
        sim.Rotate(owner, isCompromised: false, sim.Member);
        sim.Backup();
        Assert.Equal((1u, 3u), (sim.Status.Epoch, sim.Status.KeyEpoch));
        Assert.Empty(sim.Status.Problems);
    }

    [Fact]
    public void A_recovery_point_from_before_a_theft_is_restored_without_its_access_keys()
    {
        using var sim = new RecoveryWorld(intervalSeconds: 600);
        var owner = new SimOwner(sim.Network, sim.World.Stream("owner"));
        AddUser(sim, "ann");
        sim.Put("a", "before");
        var point = sim.Backup().Number;
        sim.Rotate(owner, isCompromised: true, sim.Member);
        Assert.Empty(sim.Storage<KeysAnnounced>(new AnnounceKeys()).Problems);
        sim.KillMembers();

        Assert.Equal(point, sim.Restore(key: owner.Phrase).RecoveryPoint.Number);
        Assert.Equal(("before", "Inactive"), (sim.Get("a"), StatusOf(sim, "ann")));
    }

    [Fact]
    public void A_restore_with_the_stolen_key_at_a_holder_that_was_away_does_not_supersede_the_members()
    {
        using var sim = new RecoveryWorld();
        var (member, away) = (sim.Member, sim.Holders.Take(3).Select(holder => holder.Node).ToList());
        sim.Put("a", "one");
        sim.Backup();
        away.ForEach(node => node.Crash(CrashMode.KeepJournal));
        sim.Rotate(new SimOwner(sim.Network, sim.World.Stream("owner")), isCompromised: true, member);
        sim.Storage<KeysAnnounced>(new AnnounceKeys());
        sim.KillMembers();
        away.ForEach(node => node.Start());
        sim.Restore(force: true);
        sim.Storage<StorageStatusView>(new SetStorageCode("2/3"));
        sim.Run(30);

        (sim.Member = member).Start();
        sim.Run(20);
        sim.Put("b", "two");
        sim.Backup();
        Assert.Equal((false, "one"), (sim.Status.IsSuperseded, sim.Get("a")));
    }

    [Fact]
    public void The_members_replace_each_secret_once_although_all_crash_after_the_rotation()
    {
        using var sim = new RecoveryWorld(members: 3, holders: 0);
        string[] users = [.. Enumerable.Range(0, 70).Select(number => $"u{number}")];
        Array.ForEach(users, user => AddUser(sim, user));
        var session = AssumeRole(sim);
        Assert.True(Works(sim, session));
        sim.Rotate(new SimOwner(sim.Network, sim.World.Stream("owner")), isCompromised: true, sim.World.Core);
        RestartAll();
        Assert.False(Works(sim, session));
        Assert.All(users, user => Assert.Equal("Inactive", StatusOf(sim, user)));

        AddUser(sim, "later");
        RestartAll();
        Assert.Equal("Active", StatusOf(sim, "later"));

        void RestartAll()
        {
            sim.KillMembers();
            sim.World.Core.ToList().ForEach(node => node.Start());
            sim.Run(15);
        }
    }

    [Fact]
    public void A_key_that_a_gateway_still_caches_cannot_create_its_successor()
    {
        const string Policy = """{"Statement":{"Effect":"Allow","Action":"iam:*","Resource":"*"}}""";
        using var sim = new RecoveryWorld(holders: 0);
        AddUser(sim, "ann");
        sim.Serve(
            "iam", "PutUserPolicy", new() { ["UserName"] = "ann", ["PolicyName"] = "p", ["PolicyDocument"] = Policy });
        var create = Call.Of("iam", "CreateAccessKey", new() { ["UserName"] = "ann" }) with { User = "ann" };
        sim.Rotate(new SimOwner(sim.Network, sim.World.Stream("owner")), isCompromised: true, sim.Member);
        sim.Run(3);
        Assert.Equal("Inactive", StatusOf(sim, "ann"));
        Assert.Equal(Refusal.Unavailable, Assert.Throws<Refusal>(() => sim.Serve(create)).Code);
        sim.Run(15);
        Assert.NotNull(sim.Serve(create)["AccessKey"]);
    }

    static JsonNode AssumeRole(RecoveryWorld sim)
    {
        const string Trust = """{"Statement":{"Principal":{"AWS":"*"},"Effect":"Allow","Action":"sts:AssumeRole"}}""";
        var role = sim.Serve("iam", "CreateRole", new() { ["RoleName"] = "r", ["AssumeRolePolicyDocument"] = Trust });
        return sim.Serve("sts", "AssumeRole",
            new() { ["RoleArn"] = $"{role["Role"]!["Arn"]}", ["RoleSessionName"] = "s1" })["Credentials"]!;
    }

    static bool Works(RecoveryWorld sim, JsonNode session)
    {
        var owner = sim.Serve(Call.Inner, AccessKeyOwner.Find, new() { ["AccessKeyId"] = $"{session["AccessKeyId"]}" });
        return $"{session["SecretAccessKey"]}" == $"{owner["Secret"]}";
    }

    static void AddUser(RecoveryWorld sim, string name)
    {
        sim.Serve("iam", "CreateUser", new() { ["UserName"] = name });
        sim.Serve("iam", "CreateAccessKey", new() { ["UserName"] = name });
    }

    static string StatusOf(RecoveryWorld sim, string user)
        => $"{sim.Serve("iam", "ListAccessKeys", new() { ["UserName"] = user })["AccessKeyMetadata"]![0]!["Status"]}";
}
