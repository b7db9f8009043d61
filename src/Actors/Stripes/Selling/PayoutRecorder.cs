using Akka.Event;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Keeps a holder's <see cref="PayoutLog"/> in its store. The chain has the totals, so a store that fails
/// loses only their division into payouts.</summary>
/// <param name="store">Null keeps the log in memory only.</param>
sealed class PayoutRecorder(IPayoutStore? store, ILoggingAdapter log)
{
    bool _isUnsaved;

    public PayoutLog Log { get => field ??= Load(); private set; }

    public void Observe(MarketPosition position, MarketTerms terms)
    {
        var next = Log.Observe(position, terms);
        if (ReferenceEquals(next, Log) && !_isUnsaved)
            return;
        Log = next;
        var failure = store?.Save(next.Encode());
        if (failure is not null && !_isUnsaved)
            log.Warning("cannot store the history of payouts, so a restart would sum up the newest: {0}", failure);
        _isUnsaved = failure is not null;
    }

    PayoutLog Load()
    {
        if (store?.Load() is not { } bytes)
            return PayoutLog.Empty;
        var stored = PayoutLog.Decode(bytes);
        if (stored is null)
            log.Warning("the history of payouts cannot be read, so it begins again with the escrow's totals");
        return stored ?? PayoutLog.Empty;
    }
}
