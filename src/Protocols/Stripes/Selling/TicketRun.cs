using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>One attempt at a ticket for this public key.</summary>
sealed record TicketTry(Bytes32 Key, TicketRound Round, ulong Counter)
{
    public Bytes32 Puzzle => Ticket.PuzzleOf(Round.Checkpoint, Key, Counter);

    /// <param name="y">The VDF's output without its proof.</param>
    public bool IsWonBy(ReadOnlySpan<byte> y) => Ticket.Wins(Puzzle, y, Round.Target);
}

/// <summary>Computes a try in steps of a fraction of a second. Only a winner gets its proof and its stamp.</summary>
sealed class TicketRun(TicketTry attempt, TicketTerms terms, VdfProfile vdf, VdfArithmetic arithmetic) : IDisposable
{
    const int StepSquarings = 4_096, StepStamps = 1 << 17;

    readonly ProverRun _run = new(vdf, attempt.Puzzle.ToArray(), terms.Squarings, arithmetic);
    Ticket? _unstamped;

    public TicketTry Try => attempt;

    /// <summary>Null unless the try has ended and won.</summary>
    public Ticket? Winner { get; private set; }

    /// <returns>True when the try has ended.</returns>
    /// <exception cref="VdfFaultException">The self-checks failed too often.</exception>
    public bool Advance()
    {
        if (_unstamped is not null)
        {
            if (_unstamped.TryStamp(attempt.Key, terms.StampBits, StepStamps, out _unstamped))
                Winner = _unstamped;
            return Winner is not null;
        }
        _run.Advance(StepSquarings);
        if (_run.Stage == VdfStage.Failed)
            throw new VdfFaultException($"{_run.SelfCheckFailures} self-checks of a ticket failed");
        if (_run.Output is { } y && !attempt.IsWonBy(y))
            return true;
        if (_run.Stage == VdfStage.Done)
            _unstamped = new Ticket(attempt.Round.Checkpoint, attempt.Counter, _run.Proof, 0);
        return false;
    }

    public void Dispose() => _run.Dispose();
}
