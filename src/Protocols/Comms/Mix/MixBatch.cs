using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>One batch of QRPM/1 at one node.
/// <code>
/// Tickets --roster--> Dealing --> Sketching --> Collecting --> Shuffling, layer by layer --> mixed
///            |                       '--> Dispute --> aborted
///            '--> Listening, where the node is no mixer --> mixed
/// </code>
/// Up to the first layer every mixer of the roster is needed, and all must agree; after that any d^2 + t suffice. A
/// finished batch still accepts messages as evidence of cheating.</summary>
[Experimental(Experiments.Diagnostic)]
sealed class MixBatch : IDisposable
{
    readonly BatchPlan _plan;
    readonly MixRules _rules;
    readonly Entropy _entropy;
    readonly Instant _began;
    readonly Queue<BatchEffect> _effects = [];
    readonly BatchMessenger _post;
    readonly byte[] _coin;
    readonly Fingerprint _fingerprint;
    readonly List<(LetterKind Kind, int Layer, Opening Opening)> _openings = [];
    IEnumerator<Step>? _steps;
    BatchContext? _table;
    Preparation? _preparation;
    Opening? _mask;
    BatchOutput? _output;
    MixPhase _phase;
    Instant _entered;
    bool _hasSent;

    public MixBatch(BatchPlan plan, LetterSigner signer, Entropy entropy, Instant now)
    {
        Invariant.Require(BitConverter.IsLittleEndian, "the mix runs on a little-endian processor");
        (_plan, _rules, _entropy, _began) = (plan, plan.Epoch.Rules, entropy, now);
        _post = new BatchMessenger(plan, signer, _effects);
        _coin = entropy(SeedStream.SeedBytes);
        _fingerprint = new Fingerprint(new SeedStream(entropy(SeedStream.SeedBytes)));
        _steps = Run().GetEnumerator();
        Advance(now);
    }

    public Instant? Deadline { get; private set; }

    /// <summary>Tests replace this with a cheating dealer.</summary>
    internal DealLayer Deal { get; set; } = Dealing.Deal;

    public void On(BatchInput input, Instant now)
    {
        _post.On(input);
        Advance(now);
    }

    public void OnDeadline(Instant now) => Advance(now);

    public bool TryTake([NotNullWhen(true)] out BatchEffect? effect) => _effects.TryDequeue(out effect);

    /// <summary>Wipes the shares.</summary>
    public void Dispose()
    {
        _steps?.Dispose();
        _preparation?.Wipe();
        _post.DropAll();
        (_steps, _mask, _output, Deadline) = (null, null, null, null);
    }

    IEnumerable<Step> Run()
    {
        foreach (var step in AgreeOnRoster())
            yield return step;
        var table = _table!;
        if (table.Place >= 0)
            _mask = Open(table, LetterKind.Mask, 0, table.SeatElements, _rules.LiarsMax);
        foreach (var step in table.Mixers.Contains(_post.Self) ? Mix(table, _mask!) : Listen(table))
            yield return step;
    }

    /// <summary>The first member in rotation that has sent a ticket leads, so a dead node causes no delay.</summary>
    IEnumerable<Step> AgreeOnRoster()
    {
        var pledge = Ticket.PledgeOf(_coin);
        _post.Send(_post.Audience, LetterKind.Ticket, Canonical.ToArray(new Ticket(_plan.LastBatch, pledge)));
        yield return new Step.Enter(MixPhase.Tickets);
        var turns = _plan.Epoch.Turns(_plan.Number);
        var (grace, glance) = (new Step.Linger(_rules.Grace), new Step.Linger(_rules.Round / 4));
        var hadEnough = false;
        Letter? proposal;
        while ((proposal = ProposalOf(turns)) is null)
        {
            var tickets = _post.Audience.Where(IsHere).ToDictionary(member => member, member => TicketOf(member)!);
            var late = Array.FindAll(_post.Audience, member => !IsHere(member) && !_post.IsGone(member));
            var leader = turns.FirstOrDefault(IsHere, -1);
            var patience = late.All(_plan.Absent.Contains) ? glance : grace;
            if (turns.Count(member => !_post.IsGone(member)) < _rules.MixersMin)
                yield return new Step.NeedSome(Array.FindAll(turns, _post.IsGone), MixAbort.TooFewNodes);
            else if (leader != _post.Self && turns.Count(IsHere) >= _rules.MixersMin)
                yield return new Step.Need([leader]);
            else if (leader != _post.Self || Roster.Choose(_plan, tickets) is not { } chosen)
                yield return new Step.NeedSome(late, MixAbort.TooFewNodes);
            else if (late.Length == 0 || patience.IsOver)
                _post.Send(_post.Audience, LetterKind.Roster, Canonical.ToArray(chosen));
            else
            {
                // The grace period for stragglers starts when enough tickets have arrived.
                yield return hadEnough ? patience : new Step.Enter(MixPhase.Tickets);
                hadEnough = true;
            }
        }
        if (!TryAcceptRoster(proposal, pledge))
            yield return new Step.Fail(MixAbort.Disagreement);
    }

    IEnumerable<Step> Mix(BatchContext table, Opening ownMask)
    {
        _preparation = new Preparation(table, _coin, _entropy(SeedStream.SeedBytes));
        foreach (var step in _preparation.Run(Deal))
            yield return step;
        var shuffler = new Shuffler(_rules, _preparation.Dealt);
        var intake = new InputAgreement(table, shuffler, ownMask);
        foreach (var step in intake.Run().Concat(Shuffle(table, shuffler, intake)))
            yield return step;
        if (PublishersOf(table).Contains(_post.Self) && _post.Audience.Length > table.Mixers.Length)
            _post.Send([.. _post.Audience.Except(table.Mixers)], LetterKind.Output, Fields.Join(_output!.Write));
    }

    IEnumerable<Step> Shuffle(BatchContext table, Shuffler shuffler, InputAgreement intake)
    {
        var (slots, isUnchecked) = (intake.Masked, false);
        for (var layer = 0; layer < _rules.Layers; layer++)
        {
            var opening = Open(table, LetterKind.Layer, layer, _rules.BatchElements, _rules.LayerDegree);
            _post.Send(table.Mixers, LetterKind.Layer, F61.ToBytes(shuffler.Pass(layer, slots)), layer);
            yield return new Step.Enter(MixPhase.Shuffling);
            var patience = new Step.Linger(_rules.Timeout / 2);
            ulong[]? opened;
            while ((opened = opening.TryOpen()) is null)
            {
                int[] late = [.. table.Mixers.Where((_, place) => !opening.Has(place))];
                if (_rules.FinishesUnchecked && !patience.IsOver && !late.All(_post.IsGone))
                    yield return patience;
                else if (_rules.FinishesUnchecked && (opened = opening.TryOpenUnchecked()) is not null)
                {
                    isUnchecked = true;
                    break;
                }
                else
                    yield return new Step.NeedSome(
                        late, opening.IsInconsistent ? MixAbort.WrongShares : MixAbort.NodeMissing);
            }
            slots = opened;
        }
        _output = BatchOutput.Of(table, slots, intake.Inputs * _plan.Epoch.SlotsEach, isUnchecked);
    }

    /// <summary>Waits for t + 1 identical outputs, at least one of which is from an honest mixer.</summary>
    IEnumerable<Step> Listen(BatchContext table)
    {
        yield return new Step.Enter(MixPhase.Listening);
        var publishers = PublishersOf(table);
        while (true)
        {
            var agreed = publishers.Select(mixer => _post.Find(LetterKind.Output, mixer)).OfType<Letter>()
                .GroupBy(static letter => letter.Head.Digest).FirstOrDefault(same => same.Count() > _rules.LiarsMax);
            if (agreed is not null && Canonical.TryRead(agreed.First().Body.Span, out _output))
                yield break;
            var late = Array.FindAll(publishers, mixer => _post.Find(LetterKind.Output, mixer) is null);
            yield return late.Count(_post.IsGone) > _rules.LiarsMax ? new Step.Need(late)
                : new Step.NeedSome(late, MixAbort.NodeMissing);
        }
    }

    void Advance(Instant now)
    {
        do
            TakeShares();
        while (_steps is not null && TryStep(_steps, now));
    }

    /// <summary>False when there is nothing to do before the next input or the deadline.</summary>
    bool TryStep(IEnumerator<Step> steps, Instant now)
    {
        if (_phase < MixPhase.Shuffling && _table?.Mixers.Any(_post.HasEquivocated) == true)
            return End(MixAbort.Cheating, [], now);
        if (!steps.MoveNext())
            return End(null, [], now);
        // A listener sees none of the intermediate steps, so it waits longer.
        Deadline = _entered + _rules.Timeout * (_phase == MixPhase.Listening ? 4 : 1);
        switch (steps.Current)
        {
            case Step.Enter enter:
                if (enter.Phase != _phase)
                    _effects.Enqueue(new PhaseEntered(enter.Phase));
                (_phase, _entered) = (enter.Phase, now);
                return true;
            case Step.Linger linger:
                Deadline = _entered + linger.Span;
                return linger.IsOver = now >= Deadline;
            case Step.Need need when need.Members.Any(_post.HasOtherRoster):
                return End(MixAbort.Disagreement, [], now);
            case Step.Need need when need.Members.Any(_post.IsGone):
                return End(MixAbort.NodeMissing, need.Members.Where(_post.IsGone), now);
            case Step.Need need when now >= Deadline:
                return End(MixAbort.NodeMissing, need.Members, now);
            case Step.NeedSome some when now >= Deadline || some.Members.All(_post.IsGone):
                return End(some.Otherwise, some.Members, now);
            case Step.Fail fail:
                return End(fail.Reason, [], now);
            default:
                return false;
        }
    }

    bool End(MixAbort? abort, IEnumerable<int> missing, Instant now)
    {
        if (abort is not null)
            _post.Show(LetterKind.Leave);
        var keys = _plan.Epoch.Keys;
        _effects.Enqueue(new BatchEnded(_plan.Number, abort)
        {
            Boxes = _output?.Split(_rules.BoxBytes) ?? [],
            Mixers = [.. _table?.Mixers.Select(member => keys[member]) ?? []],
            // A member that left is not counted: it may have been waiting for another.
            Missing = [.. missing.Where(member => !_post.HasLeft(member)).Select(member => keys[member])],
            HasSent = _hasSent,
            IsUnchecked = _output?.IsUnchecked ?? false,
            Damaged = _output?.Damaged ?? 0,
            Took = now - _began,
        });
        Dispose();
        return true;
    }

    Ticket? TicketOf(int member) => Ticket.Of(_post.Find(LetterKind.Ticket, member));

    bool IsHere(int member) => !_post.IsGone(member) && TicketOf(member) is not null;

    /// <summary>The roster proposed by the leader, or by an earlier leader that has since gone.</summary>
    Letter? ProposalOf(int[] turns)
    {
        foreach (var member in turns)
        {
            var proposal = _post.Find(LetterKind.Roster, member);
            if (proposal is not null || IsHere(member))
                return proposal;
        }
        return null;
    }

    bool TryAcceptRoster(Letter proposal, Bytes32 pledge)
    {
        if (!Canonical.TryRead<Roster>(proposal.Body.Span, out var roster) || !roster.Fits(_plan.Epoch))
        {
            _post.Blame(proposal.Head.Author, MixOffence.Malformed);
            return false;
        }
        _post.RosterId = roster.IdIn(_plan);
        _table = new BatchContext(_plan.Epoch, roster, _post);
        return _table.Place < 0 || roster.PledgeAt(_table.Place) == pledge;
    }

    int[] PublishersOf(BatchContext table) => table.Mixers[^(2 * _rules.LiarsMax + 1)..];

    Opening Open(BatchContext table, LetterKind kind, int layer, int values, int degree)
    {
        var opening = new Opening(table.Mixers.Length, values, degree, _rules.LiarsMax, _fingerprint);
        _openings.Add((kind, layer, opening));
        return opening;
    }

    /// <summary>Runs alongside the steps: checks every share, however late, and sends this node's input as soon as its
    /// mask is known.</summary>
    void TakeShares()
    {
        if (_table is not { } table)
            return;
        foreach (var (kind, layer, opening) in _openings)
        {
            foreach (var (place, mixer) in table.Mixers.Index())
            {
                if (!opening.Has(place) && _post.Find(kind, mixer, layer) is { } letter)
                    opening.Add(place, letter.Body);
                _post.Drop(kind, mixer, layer);
            }
            if (opening == _mask && opening.TryOpen() is { } mask)
                SendInput(table, mask);
            while (opening.TryTakeLiar(out var place))
            {
                // Those that got the right share can then convict it too.
                if (_post.Blame(table.Mixers[place], MixOffence.WrongShare))
                    _post.Show(LetterKind.Exhibit);
            }
        }
    }

    void SendInput(BatchContext table, ulong[] mask)
    {
        var input = new ulong[mask.Length];
        foreach (var (slot, box) in _plan.Boxes.Index())
            Slot.Write(_post.RosterId, box.Span, input.AsSpan(slot * _rules.SlotElements, _rules.SlotElements));
        F61.AddTo(input, mask);
        F61.Wipe(mask);
        _post.Send(table.Mixers, LetterKind.Input, F61.ToBytes(input));
        (_mask, _hasSent) = (null, true);
    }
}
