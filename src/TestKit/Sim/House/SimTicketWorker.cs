using Akka.Actor;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;

namespace QuilActors.TestKit.Sim.House;

/// <summary>A fake <see cref="TicketWorker"/>, whose tries cost only virtual time.</summary>
sealed class SimTicketWorker : ReceiveActor, IWithTimers
{
    SimTicketWorker(byte[] secret, ConsensusProfile profile, TimeSpan step)
    {
        Receive<TicketTry>(attempt => Timers.StartSingleTimer(nameof(TicketTried),
            new TicketTried(attempt, WinnerOf(attempt, secret, profile)), step * profile.Tickets.Squarings));
        Receive<TicketTried>(tried => Context.Parent.Tell(tried));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(byte[] secret, ConsensusProfile profile, TimeSpan step)
        => NodeProps.Of(() => new SimTicketWorker(secret, profile, step));

    /// <summary>Null if the try loses. Only verifiers with the same secret accept the winner.</summary>
    public static Ticket? WinnerOf(TicketTry attempt, byte[] secret, ConsensusProfile profile)
    {
        var proof = SimVdf.Token(secret, attempt.Puzzle.ToArray(), profile.Tickets.Squarings, profile.VdfOutputBytes);
        return !attempt.IsWonBy(proof.AsSpan(0, proof.Length / 2)) ? null
            : new Ticket(attempt.Round.Checkpoint, attempt.Counter, proof, 0)
                .Stamped(attempt.Key, profile.Tickets.StampBits);
    }

    protected override void PreStart() => Context.Parent.Tell(new TicketTried());
}
