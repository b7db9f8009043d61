using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Market;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Validating;

/// <summary>Carries out the <see cref="ValidatorPlan"/> of a holder through its light client. One round at a time.
/// </summary>
sealed class ValidatorAgent(
    ActorSystem system, NodeIdentity holder, HolderSale sale, IValidatorLedger host, ILoggingAdapter log)
{
    const int RetrySlots = 8;

    const string NoAddress = "it has no address that the market's nodes may dial; set quil.validator.announce";

    const string NoChoice = "the market lists this holder as a validator, but validator.choice is missing; run "
        + "`quil validator init` if no other copy runs, or `quil validator leave`";

    const string Replaced = "another copy of this validator has registered a newer key; stop this one once it has no "
        + "seat (`quil stop`), or stop the other and run `quil validator rekey`; keep both folders, since either may "
        + "have pieces that the other lacks";

    const string Wiped = "its folder `ledger` is empty, although it had a seat; mount its disk, or put the newest "
        + $"copy back, where {KeyCustody.Override}";

    const string AwaitsFinality = "a new key is registered once finality goes on without the old one";

    const string LastResort = "if a third of the seats are lost, run `quil validator recover` at a survivor";

    readonly LedgerRunner _ledger = new(host, log);
    readonly ConsensusProfile _profile = sale.Market.Genesis.Profile;
    ValidatorPlan _plan = new(ValidatorStates.Connecting);
    CopyStanding _copy = CopyStanding.Unknown;
    SeatList? _own;
    IReadOnlyList<Multiaddr> _seats = [];
    Instant _readAt, _retryAt, _keySince;
    Bytes32 _key;
    bool _isReplaced, _isWiped;
    ulong _followUntil;
    int _level;
    string? _marketProblem, _hostProblem;

    TimeSpan Slot => TimeSpan.FromMilliseconds(_profile.SlotMilliseconds);

    /// <summary>Until the market answers, a node that ran before runs again: it may be needed for that answer. A
    /// replaced key signs until its last seat has changed, which may need its votes.</summary>
    bool Follows => _own is null ? host.Keys.HasRun
        : _isReplaced ? _own.Committee.Keys.Contains(_key) : _own.Head.Frame < _followUntil;

    /// <summary>Why this copy does not act for the validator; null if it does.</summary>
    string? Suspension => _ledger.Standing switch
    {
        _ when _plan.State is ValidatorStates.Left or ValidatorStates.Slashed => null,
        KeyStanding.Doubted(var reason) when _copy.Problem is not null => $"it does not sign, because {reason}",
        KeyStanding.Doubted(var reason) => $"it does not sign, because {reason}; {AwaitsFinality}; if finality has "
            + $"stopped, this is its newest folder and no other copy runs, {KeyCustody.Override}",
        KeyStanding.Moved { IsSource: true }
            => $"its key was moved away, so stop this holder; if no other copy has run, {KeyCustody.Override}",
        KeyStanding.Moved => "it has been moved here; run `quil validator resume`, unless another copy was resumed: "
            + "that can cost the bond, so run `quil validator rekey` then",
        _ => _isReplaced ? Replaced : null,
    };

    /// <summary>For a holder whose operator has made no choice, or has restored only its key. The frame is 0 until the
    /// market has answered.</summary>
    public async Task<ValidatorStatusRead> LookAsync(IMarketClient? client)
    {
        _own = (client is null ? null : (await client.SeatsAsync([holder.Address])).Value) ?? _own;
        return new(_own?.Validators is [{ Status: ValidatorStatus.Active }]
            ? ViewOf(client?.Trust.Checkpoint) with { State = ValidatorStates.Suspended, Problem = NoChoice }
            : new(ValidatorStates.Off, _own?.Head.Frame ?? 0));
    }

    public Task<KeyOrderDone> CarryOutAsync(KeyOrder order)
    {
        (_readAt, _retryAt) = (default, default);
        return _ledger.CarryOutAsync(order);
    }

    /// <param name="client">Null while the holder cannot use its disk.</param>
    /// <param name="refreshes">Reads the market even if that is not due.</param>
    public async Task<ValidatorStatusRead> RunAsync(
        IMarketClient? client, CopyStanding copy, ValidatorChoice choice, bool refreshes)
    {
        _copy = copy;
        try
        {
            if (client is not null && Clock.Steady(system) >= _retryAt)
            {
                await FollowAsync(client.Trust);
                if (refreshes || Clock.Steady(system) >= _readAt)
                    await ReadAsync(client, choice);
                _hostProblem = null;
            }
        }
        catch (IOException e)
        {
            if (e.Message != _hostProblem)
                log.Error("cannot validate: {0}", e.Message);
            (_hostProblem, _retryAt) = (e.Message, Clock.Steady(system) + (RetrySlots * Slot));
        }
        return new ValidatorStatusRead(ViewOf(client?.Trust.Checkpoint), _ledger.Report);
    }

    async Task FollowAsync(MarketTrust trust)
    {
        if (_ledger.Report?.Final is { } final && trust.Renew(final, Clock.Now(system)))
            _readAt = default;
        _level = host.Level;
        await _ledger.FollowAsync(!Follows ? null : new LedgerGuide(
            trust.IsExpired(Clock.Now(system)) ? null : trust.Checkpoint,
            [.. _seats, .. trust.Checkpoint?.Nodes ?? [], .. sale.Market.Nodes], _level));
        if (_key != _ledger.Key.PublicKey)
            (_key, _keySince, _isReplaced, _readAt) = (_ledger.Key.PublicKey, Clock.Steady(system), false, default);
    }

    async Task ReadAsync(IMarketClient client, ValidatorChoice choice)
    {
        _readAt = Clock.Steady(system) + (RetrySlots * Slot);
        (var own, _marketProblem) = await client.SeatsAsync([holder.Address]);
        _isWiped = own is null && !host.Keys.HasRun && (client.Trust.Checkpoint?.Nodes ?? [])
            .Any(node => host.Addresses.Contains($"{node with { Peer = null }}"));
        if (own is null)
            return;
        await _ledger.ObserveAsync(own);
        var isOtherKey = own.Validators is [var record] && record.Key != _ledger.Key.PublicKey;
        _isReplaced &= isOtherKey;
        var wanted = RegisterValidator.Create(
            sale.Market.Filter, holder.PublicKey, 0, _ledger.Key.Seed.Span, host.Addresses, sale.Checker.Signatures);
        var plan = ValidatorPlan.Of(choice, own, wanted, _profile.Market);
        if (plan.State != _plan.State)
            log.Info("validator: {0}", SeatViews.Describe(plan.State));
        (_own, _plan) = (own, plan);
        _followUntil = plan.FollowUntil(own, _followUntil, host.FollowsAlways, _profile.Validators);
        // Frames may come faster than slots.
        _readAt = Clock.Steady(system) + (plan.FramesToNextRead(own.Head.Frame, _profile) * Slot / 2);

        // The seats stay with the copy that has the newest pieces. A seated key goes on, to learn if it was replaced.
        var yields = isOtherKey && !_copy.IsOnlyCopy && !own.Committee.Keys.Contains(_ledger.Key.PublicKey);
        if (yields || _ledger.Standing is KeyStanding.Moved)
            return;
        if (plan.Request is RegisterValidator && isOtherKey && !HasFinalityGoneOn(own.Head))
            _marketProblem = Suspension is null ? $"it lacks its registered key; {AwaitsFinality}; {LastResort}" : null;
        else if (plan.Request is { } request)
            _marketProblem = await SubmitAsync(client, request, own.Head);
        else if (plan.State == ValidatorStates.Registering)
            _marketProblem = NoAddress;
        _seats = Follows && _ledger.Report?.Final is null && await client.SeatsAsync() is { Value: { } all }
            ? [.. SeatList.AddressesOf(all.Validators, OfferAddresses.Of(sale.Market).Accepts)] : [];
    }

    /// <summary>While finality stalls, only the old key can end that. A registration would wait in the chain, and take
    /// that key's seats as soon as it was resumed.</summary>
    bool HasFinalityGoneOn(MarketHead final) => Clock.Now(system) - final.Time < Clock.Steady(system) - _keySince;

    /// <returns>The refusal, if the operator must act on it.</returns>
    async Task<string?> SubmitAsync(IMarketClient client, IValidatorRequest request, MarketHead head)
    {
        var refusal = await client.SubmitAsync(request, head, holder.PublicKey, one => one.Signed(holder.Seed));
        // The refusal is not proved, so the request is repeated, and the final record has the last word.
        _isReplaced |= refusal == MarketAdmission.Explain(RequestResult.KeyUsed);
        return _isReplaced || refusal == MarketAdmission.Explain(RequestResult.NoChange) ? null : refusal;
    }

    ValidatorProcessView ViewOf(TrustedCheckpoint? trusted) => new(_plan.State, _own?.Head.Frame ?? 0)
    {
        State = Suspension is null ? _plan.State : ValidatorStates.Suspended,
        Record = _own?.Validators is [var record] ? SeatViews.Of(record, _own.Head, _profile.Market) : null,
        Ledger = _ledger.Report?.View,
        TrustedUntil = trusted?.Time + TrustedCheckpoint.Lifetime(_profile),
        VotesForLevel = _level > 0 ? _level : null,
        Problem = _hostProblem ?? Join(Suspension, _isReplaced ? null : _copy.Problem, _isWiped ? Wiped : null,
            _ledger.Report?.Problem, _ledger.Report?.AddressProblem, _marketProblem),
    };

    static string? Join(params string?[] problems)
        => string.Join("; also, ", problems.OfType<string>()) is { Length: > 0 } all ? all : null;
}
