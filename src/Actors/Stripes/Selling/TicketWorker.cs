using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Actors.Stripes;

/// <summary>From a worker to its parent, after each try and at each start: it is idle.</summary>
/// <param name="Try">Null at a start.</param>
/// <param name="Winner">Null if the try has lost.</param>
sealed record TicketTried(TicketTry? Try = null, Ticket? Winner = null);

/// <summary>One core that computes each <see cref="TicketTry"/> at a low priority. A message is one step, so it stops
/// promptly.</summary>
[SuppressMessage("Design", "CA1001", Justification = "PostStop disposes of the run.")]
sealed class TicketWorker : ReceiveActor
{
    readonly Lazy<VdfArithmetic> _arithmetic;
    TicketRun? _run;

    TicketWorker(TicketTerms terms, VdfProfile vdf, VdfArithmetics arithmetics, Action<Action> lowered)
    {
        _arithmetic = new(arithmetics.Create);
        Receive<TicketTry>(attempt =>
        {
            _run = new TicketRun(attempt, terms, vdf, _arithmetic.Value);
            Self.Tell(new Step());
        });
        Receive<Step>(step =>
        {
            var hasEnded = false;
            lowered(() => hasEnded = _run!.Advance());
            if (!hasEnded)
            {
                Self.Tell(step);
                return;
            }
            Context.Parent.Tell(new TicketTried(_run!.Try, _run.Winner));
            _run.Dispose();
            _run = null;
        });
    }

    /// <param name="lowered">Runs work at a low priority, and waits for it.</param>
    public static Props Props(TicketTerms terms, VdfProfile vdf, VdfArithmetics arithmetics, Action<Action> lowered)
        => NodeProps.Of(() => new TicketWorker(terms, vdf, arithmetics, lowered))
            .WithDispatcher(NodeSystem.PinnedDispatcher);

    protected override void PreStart() => Context.Parent.Tell(new TicketTried());

    protected override void PostStop()
    {
        _run?.Dispose();
        if (_arithmetic.IsValueCreated)
            _arithmetic.Value.Dispose();
    }

    sealed record Step : IDeadLetterSuppression;
}
