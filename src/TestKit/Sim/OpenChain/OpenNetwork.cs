using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.OpenChain;

/// <summary>A founder and validators in a full mesh. A message is an action on its receiver, and travels as a datagram
/// with the message's number, so the scenario's links and faults apply.</summary>
sealed class OpenNetwork
{
    /// <summary>The share of the seeds that begin before the vote to open consensus.</summary>
    const double FoundingShare = 0.25;

    readonly SimRandom _random;
    readonly List<(Replica To, Action<Replica> Deliver)> _messages = [];
    readonly List<Action> _withheld = [];

    public OpenNetwork(World world, int nodes)
    {
        (World, _random) = (world, world.Stream("open-chain"));
        Ledger = new OpenLedger(_random, new Instant(NodeClock.StartUtcTicks));
        (SimKey Owner, SimKey Signer)[] keys
            = [.. Enumerable.Range(1, nodes - 1).Select(_ => (Ledger.NewKey(), Ledger.NewKey()))];
        var first = Ledger.First([.. keys.Select(static one => one.Owner)]);
        if (!_random.Chance(FoundingShare))
            first = Ledger.HandedOver(first, keys);
        Parties = [.. keys.Prepend((Owner: Ledger.Founder, Signer: Ledger.Founder))
            .Select(one => new Party(one.Owner, new ReplicaDisk(one.Signer, new TimeReel(first))))];
        Checks = new OpenChecks(world, Parties, first);
        foreach (var party in Parties)
            world.AddNode(context => OnStart(party, context));
        world.OnHeal(() => IsHealed = true);
        world.Progress = node => Parties[node.Index].Replicas is [var first, ..]
            ? (first.Reel.Head.Number, first.Finality.Final.Number)
            : default;
        world.Describe = node => Parties[node.Index] is { Replicas: [var one, ..] } party
            ? $"head {one.Reel.Head.Number}, justified {one.Finality.Justified}, vote {one.Finality.Own?.Target}"
                + $", {SeatsOf(party.Equals)} seats{(party.IsDishonest ? ", dishonest" : "")}"
            : null;
    }

    /// <summary>Raised before a node starts on a disk that the scenario has wiped.</summary>
    public event Action<Party>? Wiped;

    public World World { get; }

    public OpenLedger Ledger { get; }

    public IReadOnlyList<Party> Parties { get; }

    public OpenChecks Checks { get; }

    public PulseWindow Pulses => Ledger.PulsesAt(World.Now);

    public bool IsHealed { get; private set; }

    /// <summary>What the dishonest validators do now.</summary>
    public Attack Attack { get; private set; }

    /// <summary>The validators on the branch with the newest finality.</summary>
    public ValidatorState Validators => Checks.Tip.State.Validators;

    public IEnumerable<Replica> Replicas => Parties.SelectMany(party => party.Replicas).Where(one => one.IsAlive);

    public bool Censors(Party party) => party.IsDishonest && Attack == Attack.Censor;

    /// <summary>Healing also corrects the clocks.</summary>
    public Instant ClockOf(Party party)
        => new(IsHealed ? NodeClock.StartUtcTicks + World.Ticks : party.Node.ClockState.Utc(World.Ticks));

    public Party OwnerOf(Bytes32 address) => Parties.First(party => party.Owner.Address == address);

    public int SeatsOf(Func<Party, bool> counts) => Validators.Committee.Seats.Count(one => counts(OwnerOf(one.Owner)));

    /// <summary>Changes the attack, and delivers all that was withheld.</summary>
    public void Begin(Attack attack)
    {
        if (attack == Attack)
            return;
        Attack = attack;
        _withheld.ForEach(static send => send());
        _withheld.Clear();
    }

    /// <summary>Runs an action at random times until the faults end.</summary>
    public void Repeat(double perSecond, int? count, Action action)
        => World.After(_random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / perSecond)), () =>
        {
            if (IsHealed || count == 0)
                return;
            action();
            Repeat(perSecond, count - 1, action);
        });

    public void Restart(Party party)
    {
        party.Replicas.Clear();
        Launch(party, party.Disk);
    }

    public void Launch(Party party, ReplicaDisk disk)
    {
        party.Replicas.Add(new Replica(this, party, disk));
        party.Replicas[^1].Start();
    }

    public void Broadcast(Replica from, Action<Replica> deliver)
    {
        foreach (var to in Replicas)
            Send(from, to, deliver);
    }

    public void SendToAny(Replica from, Action<Replica> deliver)
    {
        foreach (var to in Parties[_random.Below(Parties.Count)].Replicas)
            Send(from, to, deliver);
    }

    public void Send(Replica from, Replica to, Action<Replica> deliver)
    {
        if (from.Party == to.Party
            || (Attack == Attack.Equivocate && (from.Party.IsOnLeft ^ from.IsTwin) != (to.Party.IsOnLeft ^ to.IsTwin)))
            return;
        if (Attack == Attack.Withhold && from.Party.IsDishonest && !to.Party.IsDishonest)
        {
            _withheld.Add(() => Send(from, to, deliver));
            return;
        }
        _messages.Add((to, deliver));
        World.Net.Send(from.Party.Node, to.Party.Node, BitConverter.GetBytes(_messages.Count - 1));
    }

    void OnStart(Party party, SimNodeContext context)
    {
        party.Node = context.Node;
        context.OnDatagram((_, bytes) =>
        {
            var (to, deliver) = _messages[BitConverter.ToInt32(bytes.Span)];
            if (to.IsAlive)
                to.Run(() => deliver(to));
        });
        if (context.Node.Wipes > party.Wipes)
            Wiped?.Invoke(party);
        party.Wipes = context.Node.Wipes;
        Restart(party);
    }
}

enum Attack
{
    None,

    /// <summary>They split the honest nodes in two, and lead and vote on both sides.</summary>
    Equivocate,

    /// <summary>They keep their frames and votes among themselves, and release them at the end.</summary>
    Withhold,

    /// <summary>Their frames have no votes, requests or seed steps.</summary>
    Censor,
}
