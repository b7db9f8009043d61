using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>For how long a holder makes tickets.</summary>
enum TicketGoal
{
    Off,
    Bond,
    Always,
}

/// <summary>Decides when a holder tries for tickets, and follows each winner until the final state proves its pay or
/// its expiry. It stores nothing: a winner is sent at once, and lives for minutes.</summary>
/// <param name="counter">A random number, so that a restart or a copy repeats no try.</param>
sealed class TicketScheduler(Bytes32 key, ConsensusProfile profile, TicketGoal goal, int cores, ulong counter)
{
    /// <summary>Timers pace a development network, where a try takes milliseconds and would keep a core busy.</summary>
    public const int PacedTriesPerSlot = 8;

    /// <summary>The final frame trails the head by about 24, and a try and its submission need the rest.</summary>
    public const ulong MarginFrames = 32;

    /// <summary>A winner is sent again after so many slots if a node has refused it, or has taken it.</summary>
    public const int RetrySlots = 4, ResendSlots = 32;

    public const int WinnersMax = 64, ExpiriesTolerated = 2;

    /// <summary>The rate is that of about the last hundred slots.</summary>
    const int RateSlots = 128;

    readonly TimeSpan _slot = TimeSpan.FromMilliseconds(profile.SlotMilliseconds);
    readonly List<Winner> _winners = [];
    TicketRound? _round;
    UInt128? _neededUnits;
    Instant _now, _staleAt;
    (double Tries, TimeSpan Time) _recent;
    long _tries, _won, _paid, _expired;
    int _expiredInRow, _pacedTries;
    string? _refusal;

    public string State
        => goal == TicketGoal.Bond && _neededUnits == 0 ? TicketStates.Stopped
            : _round is null || _now >= _staleAt ? TicketStates.Waiting
            : _winners.Count >= WinnersMax || (goal == TicketGoal.Bond && ExpectedUnits >= _neededUnits)
                ? TicketStates.Collecting
            : TicketStates.Making;

    public HolderTicketsView View => new(State, goal == TicketGoal.Bond ? "bond" : "always", cores)
    {
        Tries = _tries,
        TriesPerSecond = State == TicketStates.Making ? Rate : 0,
        TriesPerWinner = TriesPerWinner,
        PayUnits = _round?.PayUnits ?? 0,
        Won = _won,
        Paid = _paid,
        Expired = _expired,
        SecondsToBond = SecondsToBond,
        Problem = _expiredInRow <= ExpiriesTolerated || State == TicketStates.Stopped ? null
            : $"its last {_expiredInRow} winning tickets expired unpaid: "
                + (_refusal ?? "no frame included them in time; check the market, and this machine's load"),
    };

    UInt128 ExpectedUnits => (_round?.PayUnits ?? 0) * (UInt128)_winners.Count;

    double Rate => _recent.Time >= _slot ? _recent.Tries / _recent.Time.TotalSeconds : 0;

    double? TriesPerWinner => _round is { Target: > 0 and var target } ? (double)ulong.MaxValue / target : null;

    double? SecondsToBond
        => State == TicketStates.Making && Rate > 0 && _round!.PayUnits > 0 && _neededUnits > ExpectedUnits
            ? Math.Ceiling((double)(_neededUnits.Value - ExpectedUnits) / (double)_round.PayUnits)
                * TriesPerWinner / Rate
            : null;

    /// <summary>Takes a verified state of the market.</summary>
    /// <param name="round">Null while the market takes no tickets.</param>
    /// <param name="neededUnits">What the bond lacks.</param>
    public void Observe(MarketPosition position, TicketRound? round, UInt128 neededUnits, Instant now)
    {
        Advance(now);
        var frame = position.Head.Frame;
        // A halted market keeps showing one checkpoint, which grows no younger by that.
        if (round is not null && round.Checkpoint != _round?.Checkpoint)
            _staleAt = now + (_slot * ((double)round.LastFrame - frame - MarginFrames));
        (_round, _neededUnits) = (round, round is null ? null : neededUnits);
        var paid = _winners.RemoveAll(one => position.Escrow.Tickets.Has(one.Ticket));
        var expired = _winners.RemoveAll(one => frame >= one.LastFrame);
        (_paid, _expired) = (_paid + paid, _expired + expired);
        _expiredInRow = paid > 0 ? 0 : _expiredInRow + expired;
    }

    /// <summary>Call it once a slot while <see cref="HolderTicketsView.FollowsMarket"/>.</summary>
    public void OnSlot(Instant now)
    {
        Advance(now);
        _pacedTries = 0;
    }

    /// <summary>The work for an idle core; null if there is none now.</summary>
    public TicketTry? NextTry()
    {
        if (State != TicketStates.Making || (!profile.Secure && _pacedTries >= PacedTriesPerSlot * cores))
            return null;
        _pacedTries++;
        return new TicketTry(key, _round!, unchecked(counter++));
    }

    /// <param name="winner">Null if the try has lost.</param>
    public void OnTried(TicketTry attempt, Ticket? winner, Instant now)
    {
        Advance(now);
        _tries++;
        _recent.Tries++;
        if (winner is null)
            return;
        _won++;
        _winners.Add(new Winner(winner, attempt.Round.LastFrame) { DueAt = now });
    }

    /// <summary>The winner to submit now, if any. Report the answer before asking again.</summary>
    public Ticket? NextToSend() => _winners.Where(one => one.DueAt <= _now).MinBy(static one => one.DueAt)?.Ticket;

    /// <param name="refusal">Null if a node says that it has pooled the ticket.</param>
    public void OnSent(Ticket ticket, string? refusal, Instant now)
    {
        Advance(now);
        _refusal = refusal;
        _winners.Find(one => ReferenceEquals(one.Ticket, ticket))?.DueAt
            = now + (_slot * (refusal is null ? ResendSlots : RetrySlots));
    }

    void Advance(Instant now)
    {
        if (State == TicketStates.Making)
            _recent.Time += now - _now;
        if (_recent.Time > _slot * RateSlots)
            _recent = (_recent.Tries / 2, _recent.Time / 2);
        _now = now;
    }

    sealed record Winner(Ticket Ticket, ulong LastFrame)
    {
        public Instant DueAt { get; set; }
    }
}
