using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>Schedules a node's mix batches, one at a time and numbered by the clock. After a batch, the node joins the
/// newest one that another node has started, or starts one in the next round. A slow network therefore skips numbers
/// instead of building a backlog.</summary>
/// <param name="awake">How long rounds continue after a wake-up.</param>
/// <param name="start">Batches up to this time are skipped: the node may have joined them before a restart.</param>
[Experimental(Experiments.Diagnostic)]
sealed class MixRounds(MixRules rules, TimeSpan awake, Entropy entropy, Instant start)
{
    /// <summary>Messages buffered per member for a batch not yet joined: ticket, roster, exhibit and leave.</summary>
    const int EarlyLettersMax = 4;

    const int BlamesKept = 16;

    readonly MixOutbox _outbox = new(rules.BoxBytes, entropy);
    readonly MixerExclusions _sidelines = new();
    readonly SortedDictionary<Bytes32, List<Letter>> _early = [];
    readonly Dictionary<Bytes32, (int Letters, long Bytes)> _heard = [];
    readonly SortedSet<Bytes32> _differing = [];
    readonly Queue<BatchInput> _inputs = [];
    readonly long _awakeRounds = Math.Max(4, awake.Ticks / rules.Round.Ticks);
    BatchPlan? _plan;
    long _joined = start.Ticks / rules.Round.Ticks;
    long _next, _last;

    /// <summary>The epoch of future batches; null while none can run.</summary>
    public MixEpoch? Epoch { get; set; }

    public bool IsInBatch { get; private set; }

    public MixTally Tally { get; private set; } = new();

    public int Waiting => _outbox.Count;

    public bool IsAwake(Instant now) => IsInBatch || RoundAt(now) <= _last;

    /// <summary>The next round, while awake.</summary>
    public Instant? Deadline(Instant now) => IsAwake(now) ? new((RoundAt(now) + 1) * rules.Round.Ticks) : null;

    /// <summary>Extends the awake period only once half of it has passed, since members see who extends it.</summary>
    public void Wake(Instant now)
    {
        if (_last - RoundAt(now) < _awakeRounds / 2)
            StayUntil(long.MaxValue, now);
    }

    public void Send(ReadOnlyMemory<byte> box, Instant now)
    {
        if (_outbox.TryAdd(box))
            Wake(now);
        else
            Tally = Tally with { Dropped = Tally.Dropped + 1 };
    }

    /// <summary>Sends a box only if rounds run anyway. Anyone can provoke a reply by replaying a box, and would
    /// recognise its recipient as the node that extends the awake period.</summary>
    internal void SendReply(ReadOnlyMemory<byte> box)
    {
        if (!_outbox.TryAdd(box, isReply: true))
            Tally = Tally with { Dropped = Tally.Dropped + 1 };
    }

    /// <summary>False for a message from a non-member, or beyond what an honest member sends.</summary>
    /// <param name="from">Authenticated by the connection.</param>
    public bool TryAccept(Bytes32 from, Letter letter, Instant now)
    {
        var batch = letter.Head.Batch;
        if (batch == _plan?.Number)
            return _plan.Epoch.IndexOf(from) >= 0 && TryPass(_plan, from, letter, now);
        if (Epoch is null || Epoch.IndexOf(from) < 0)
            return false;
        if (Ticket.Of(letter) is { } ticket)
        {
            StayUntil(ticket.LastBatch, now);
            // Refused, so that its author does not wait for us.
            if (batch <= _joined)
                return false;
            if (IsInBatch && !_early.ContainsKey(from))
                _inputs.Enqueue(new MemberMovedOn(from));
            _early[from] = [letter];
        }
        else if (_early.TryGetValue(from, out var held) && held[0].Head.Batch == batch && held.Count < EarlyLettersMax)
            held.Add(letter);
        return true;
    }

    /// <param name="batch">The batch of the undelivered message; null if the connection ended.</param>
    public void OnLost(Bytes32 member, long? batch)
    {
        if (batch is null)
            _early.Remove(member);
        if (IsInBatch && (batch ?? _joined) == _joined)
            _inputs.Enqueue(new MemberLost(member));
    }

    public void On(MemberBlamed blamed)
    {
        _sidelines.On(blamed);
        Tally = Tally with { Blamed = Tally.Blamed + 1, Blames = [.. Tally.Blames.TakeLast(BlamesKept - 1), blamed] };
    }

    /// <summary>False when that batch had ended before.</summary>
    public bool TryEnd(BatchEnded batch, Bytes32 self, Instant now)
    {
        if (!IsInBatch || batch.Batch != _plan?.Number)
            return false;
        (IsInBatch, _next) = (false, RoundAt(now) + 1);
        var (epoch, own) = (_plan.Epoch, _outbox.Settle(batch));
        _sidelines.On(batch, epoch);
        if (own > 0 && _outbox.NeedsRounds)
            Wake(now);
        Tally = Tally.After(batch, epoch.SlotsEach) with
        {
            Missing = [.. epoch.Committee.Select(member => epoch.Keys[member])
                .Where(key => key != self && !_heard.ContainsKey(key)).Union(batch.Missing)],
            Differing = [.. _differing],
        };
        return true;
    }

    /// <summary>The batch to begin now, if any. The inputs that are taken from then on are for it.</summary>
    public BatchPlan? TryBegin(Instant now)
    {
        if (IsInBatch || Epoch is not { } epoch || !IsAwake(now))
            return null;
        var round = RoundAt(now);
        var number = _early.Values.Where(static held => held[^1].Head.Kind != LetterKind.Leave)
            .Select(static held => held[0].Head.Batch).Where(batch => batch <= round)
            .DefaultIfEmpty(round >= _next ? round : 0).Max();
        if (number <= _joined)
            return null;
        _plan = new BatchPlan(epoch, number, _outbox.NextBoxes(epoch.SlotsEach))
        {
            LastBatch = _last,
            Benched = [.. _sidelines.At(number, epoch)],
            Absent = _plan is null ? [] : [.. epoch.Keys.Except(_heard.Keys).Select(epoch.IndexOf)],
        };
        (_joined, IsInBatch) = (number, true);
        _heard.Clear();
        _differing.Clear();
        _inputs.Clear();
        PassEarly(_plan, now);
        return _plan;
    }

    public bool TryTake([NotNullWhen(true)] out BatchInput? input) => _inputs.TryDequeue(out input);

    /// <summary>Frees all buffers, dropping any boxes that are still waiting.</summary>
    public void Sleep()
    {
        Tally = Tally with { Dropped = Tally.Dropped + Waiting, AnonymitySet = 0 };
        _outbox.Clear();
        _early.Clear();
        (Epoch, _plan) = (null, null);
    }

    /// <summary>After the time has stepped back, continues as if the node had just started.</summary>
    internal void Rewind(Instant now)
    {
        if (!IsInBatch && RoundAt(now) is var round && _joined > round + _awakeRounds)
            (_joined, _next, _last) = (round, round + 1, Math.Min(_last, round + _awakeRounds));
    }

    long RoundAt(Instant now) => now.Ticks / rules.Round.Ticks;

    void StayUntil(long batch, Instant now)
    {
        if (!IsAwake(now))
            _next = RoundAt(now) + 1;
        _last = Math.Max(_last, Math.Min(batch, RoundAt(now) + _awakeRounds));
    }

    void PassEarly(BatchPlan plan, Instant now)
    {
        foreach (var (member, held) in _early.ToList())
        {
            if (held[0].Head.Batch > plan.Number)
            {
                _inputs.Enqueue(new MemberMovedOn(member));
                continue;
            }
            _early.Remove(member);
            foreach (var letter in held.Where(one => one.Head.Batch == plan.Number))
                TryPass(plan, member, letter, now);
        }
    }

    bool TryPass(BatchPlan plan, Bytes32 from, Letter letter, Instant now)
    {
        var (letters, bytes) = _heard.GetValueOrDefault(from);
        // Two for each layer, one of each other kind, inputs that are passed on, and an exhibit for each liar.
        if (letters >= 2 * rules.Layers + (int)LetterKind.Leave + 2 * plan.Epoch.Seats
            || bytes >= (2L * rules.Layers + 2) * rules.LetterBytesMax)
            return false;
        _heard[from] = (letters + 1, bytes + letter.Body.Length);
        if (Ticket.Of(letter) is { } ticket)
        {
            StayUntil(ticket.LastBatch, now);
            if (letter.Head.Context != plan.Epoch.Id)
                _differing.Add(from);
        }
        _inputs.Enqueue(new LetterCame(from, letter));
        return true;
    }
}
