using QuilActors.Protocols.Consensus;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.OpenChain;

/// <summary>Controls validators with up to the scenario's <c>dishonest-seats</c>. Its validators lose their seats for
/// what they do, so it corrupts others before each attack. To equivocate, it runs each of them twice, as in the Twins
/// method of Bano et al.</summary>
sealed class Adversary
{
    static readonly TimeSpan AttackMin = TimeSpan.FromSeconds(10), AttackMax = TimeSpan.FromSeconds(70);

    readonly ScenarioRun _run;
    readonly OpenNetwork _net;
    readonly SimRandom _random;

    public Adversary(ScenarioRun run, OpenNetwork net)
    {
        (_run, _net, _random) = (run, net, run.World.Stream("adversary"));
        run.World.OnHeal(() =>
        {
            End();
            run.World.Every(TimeSpan.FromSeconds(1), StaySilent);
        });
    }

    /// <summary>Whether its seats stay within the limit if it accepts all that it has won.</summary>
    public bool MayGrow(ValidatorState state) => state.Committee.Seats.Select(static seat => seat.Owner)
        .Concat(state.Rotation.Winners).Count(owner => _net.OwnerOf(owner).IsDishonest) <= _run.Scenario.DishonestSeats;

    public void Begin(Attack attack)
    {
        if (_net.Attack != Attack.None || !_net.Validators.IsOpen)
            return;
        Corrupt();
        var (seats, length) = (_net.SeatsOf(static party => party.IsDishonest), _random.Uniform(AttackMin, AttackMax));
        _run.RecordFault($"{attack} with {seats} of {OpenLedger.Seats} seats for {length.TotalSeconds:0} s");
        if (seats == _run.Scenario.DishonestSeats)
            _run.World.Hit(OpenChecks.FullAttack);
        _net.Begin(attack);
        if (attack == Attack.Equivocate)
            Split();
        _run.World.After(length, End);
    }

    /// <summary>Half of the parties stay honest, or too few would be left to fill the seats.</summary>
    void Corrupt()
    {
        foreach (var party in Honest().OrderByDescending(party => _net.SeatsOf(party.Equals)))
        {
            party.IsDishonest = _net.SeatsOf(party.Equals) > 0
                && _net.Parties.Count(static one => one.IsDishonest) < _net.Parties.Count / 2;
            party.IsDishonest &= MayGrow(_net.Validators);
        }
    }

    /// <summary>Half of the splits are even. The others give one side just enough seats for a quorum.</summary>
    void Split()
    {
        var dishonest = _net.SeatsOf(static party => party.IsDishonest);
        var wanted = _random.Chance(0.5) ? (OpenLedger.Seats - dishonest) / 2
            : Voter.QuorumSize(OpenLedger.Seats) - dishonest;
        foreach (var party in Honest().OrderByDescending(party => _net.SeatsOf(party.Equals)))
        {
            var seats = _net.SeatsOf(party.Equals);
            party.IsOnLeft = seats <= wanted;
            wanted -= party.IsOnLeft ? seats : 0;
        }
        foreach (var party in _net.Parties.Where(static party => party.IsDishonest && party.Node.IsUp))
            _net.Launch(party, party.Disk.Copy());
    }

    void End()
    {
        foreach (var party in _net.Parties)
            party.Replicas.RemoveAll(static replica => replica.IsTwin);
        _net.Begin(Attack.None);
    }

    /// <summary>Finality must resume without the adversary's help, unless the keys that honest validators have lost
    /// bring the missing seats to a third. Votes count with the seats of their source, so both states matter.</summary>
    void StaySilent()
    {
        var honest = new[] { _net.Checks.Final.State, _net.Checks.Tip.State }.Min(state => state.Voters
            .Where(voter => _net.Parties.Any(party => !party.IsDishonest && party.Disk.Key.Address == voter.Address))
            .Sum(static voter => voter.Weight));
        _net.Begin(honest >= Voter.QuorumSize(OpenLedger.Seats) ? Attack.Withhold : Attack.None);
    }

    Party[] Honest() => [.. _net.Parties.Where(static party => !party.IsDishonest).OrderBy(_ => _random.Next())];
}
