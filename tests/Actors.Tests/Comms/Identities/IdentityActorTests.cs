using Akka.Actor;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Comms.Identities;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Tests.Chain;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Tests.Comms.Identities;

/// <summary>Identities on whole chains in virtual time.</summary>
public sealed class IdentityActorTests
{
    [Fact]
    public void A_rotation_outlives_crashes_and_another_node_knows_the_successor()
    {
        using var world = new ChainWorld(2, orderDelay: 2);
        var (owner, peer) = Start(world);
        var old = owner.Told.Single();
        Assert.NotNull(owner.Ask<KeyView>(new RotateIdentity()).Pending);
        for (var crash = 0; crash < 4; crash++)
        {
            owner.Node.Kill();
            owner.Start();
            world.Run(9.3);
        }
        Assert.True(world.Run(120, () => owner.Told[^1] != old));
        var seen = peer.Await(old, key => key.IsFinal == true);
        Assert.Equal((KeyStanding.Succeeded, $"{owner.Told[^1]}"), (seen.Standing, seen.Successor));
        Assert.Equal([KeyHolding.InUse, KeyHolding.AllKeys],
            owner.Ask<ItemList<KeyView>>(new ListIdentities()).Items.Select(key => key.Held));
        Assert.Empty(world.Rejects);
    }

    [Theory]
    [InlineData(KeyStanding.Succeeded)]
    [InlineData(KeyStanding.Vetoed)]
    void A_recovery_key_names_a_successor_after_the_timelock_unless_the_owner_vetoes(KeyStanding end)
    {
        using var world = new ChainWorld(2, orderDelay: 2, change: profile => profile with { TimelockFrames = 40 });
        var (owner, finder) = Start(world);
        var (old, box) = (owner.Told[0], owner.ExportTo(finder, isForRecoveryOnly: true));
        Assert.Equal(CommsError.NotAllowed, finder.Ask<CommsRefused>(new RestoreIdentity(box)).Error);
        Assert.Equal(KeyHolding.RecoveryKey, finder.Ask<KeyView>(new RecoverIdentity(box)).Held);
        var from = owner.Await(old, key => key.Standing == KeyStanding.Timelocked).FromFrame;
        if (end == KeyStanding.Vetoed)
            owner.Ask<KeyView>(new VetoRecovery(null));
        Assert.True(world.Run(90, () => finder.Node.Head > from + 4));
        var seen = finder.Await(old, key => key.Pending is null);
        Assert.Equal((end, $"{finder.Told.Single()}"), (seen.Standing, seen.Successor));
    }

    [Fact]
    public void Where_fees_are_asked_for_a_rotation_waits_for_a_coin_and_burns_two()
    {
        using var world = new ChainWorld(2, orderDelay: 2, change: profile => profile with { ChargesFees = true });
        var (owner, _) = Start(world);
        var node = owner.Node;
        Assert.Contains("no coin", owner.Ask<KeyView>(new RotateIdentity()).Pending, StringComparison.Ordinal);
        Assert.True(world.Run(60, () => node.Status().Finality is { Final.Number: >= 16 }));
        node.System!.ActorOf(WalletActor.Props(node.Consensus, world.Genesis, node.Identity)).Tell(new ClaimOrder());
        Assert.True(world.Run(120, () => owner.Told.Count == 2));
        var coins = node.Ask<CoinList>(new GetCoins(node.Identity.Address));
        var paid = node.Changes.SelectMany(change => change.Applied).SelectMany(frame => frame.Body.Requests)
            .Select(request => (long)request.Fee).Where(fee => fee > 0).ToArray();
        Assert.Equal((2, paid.Sum()), (paid.Length, (long)(coins.Claimed - coins.Circulating)));
    }

    [Fact]
    public void Without_a_chain_identities_are_restored_and_kept_but_not_rotated()
    {
        using var world = new ChainWorld(2);
        var (lost, fresh) = Start(world);
        var box = lost.ExportTo(fresh, isForRecoveryOnly: false);
        Assert.Equal(CommsError.BadKey, lost.Ask<CommsRefused>(new RestoreIdentity(box)).Error);
        lost.Node.Kill();
        Assert.Equal(CommsError.NotReady, fresh.Ask<CommsRefused>(new RotateIdentity()).Error);
        fresh.Ask<KeyView>(new RestoreIdentity(box));
        fresh.Node.Kill();
        fresh.Start();
        world.Run(1);
        Assert.Equal([lost.Told[0], lost.Told[0]], fresh.Told[1..]);
    }

    [Fact]
    public void An_identity_that_cannot_be_stored_is_not_put_in_use()
    {
        using var world = new ChainWorld(2);
        var (owner, _) = Start(world);
        owner.Node.Journal.Broken = "comms/identity";
        Assert.Throws<AskTimeoutException>(() => owner.Ask<KeyView>(new CreateIdentity()));
        Assert.Single(owner.Told);
    }

    static (Holder, Holder) Start(ChainWorld world)
    {
        var (one, other) = (new Holder(world, 0), new Holder(world, 1));
        one.Start();
        other.Start();
        Assert.True(world.Run(30, () => world.Nodes.All(node => node.Head >= 2)));
        return (one, other);
    }

    sealed class Holder(ChainWorld world, int index)
    {
        readonly Vault _vault = new(
            new SnapshotKeySlots(world.Nodes[index].Snapshots), new byte[32], ChainWorld.Chance(index).Invoke);
        IActorRef _comms = ActorRefs.Nobody;

        public ChainNode Node => world.Nodes[index];

        public List<IdentityAddress> Told { get; } = [];

        public void Start()
        {
            Node.Start();
            EncryptedActor.RegisterCodecs(Node.System!);
            var identity = IdentityActor.Props(_vault, Node.Consensus, world.Genesis, Node.Identity);
            _comms = Node.System!.ActorOf(NodeProps.Of(() => new Parent(identity, Told)), "comms");
        }

        public T Ask<T>(IIdentityMessage question)
            => world.Engine.Await(() => _comms.Ask<T>(question, TimeSpan.FromSeconds(5)), TimeSpan.FromSeconds(6));

        public byte[] ExportTo(Holder other, bool isForRecoveryOnly) => Ask<SealedKeyView>(new ExportIdentity(
            null, other.Ask<KeyView>(new ShowIdentity(null)).AgreementKey!.Value, isForRecoveryOnly)).Box!;

        public KeyView Await(IdentityAddress address, Func<KeyView, bool> isReached)
        {
            for (var seconds = 0; ; seconds++)
            {
                var key = Ask<KeyView>(new ShowIdentity(address));
                if (isReached(key))
                    return key;
                Assert.True(seconds < 120, $"{key}");
                world.Run(1);
            }
        }
    }

    sealed class Parent : ReceiveActor
    {
        public Parent(Props props, List<IdentityAddress> told)
        {
            var identity = Context.ActorOf(props, "identity");
            Receive<IIdentityMessage>(identity.Forward);
            Receive<IdentityInUse>(inUse => told.Add(inUse.Keys.Address));
        }
    }
}
