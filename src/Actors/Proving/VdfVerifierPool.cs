using System.Text;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Vdf;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Proving;

/// <summary>Verifies VDF proofs on dedicated threads. Cheap checks are answered at once. Verification takes priority
/// over deriving discriminants, even between the steps of a derivation, so bogus challenges cannot delay a known one.
/// Requests for one challenge share a derivation. A backlog is offloaded to the node's other machines, if any; every
/// result but "valid" is checked again here before a peer is penalised. Requests that nothing waits for have
/// a thread of their own, in <see cref="SpareVerifier"/>.</summary>
sealed class VdfVerifierPool : ReceiveActor, IInspectable
{
    /// <summary>Requests per thread that are not offloaded: the current one and the next.</summary>
    const int NearPerWorker = 2;

    /// <summary>Far more than the tickets that can wait for a frame.</summary>
    const int RememberedMax = 4_096;

    static readonly TaggedHash ProofTag = new("qa/vdf/verified");

    readonly VdfArithmetics _arithmetics;
    readonly VdfVerifierSettings _settings;
    readonly DiscriminantCache _cache;
    readonly DerivationBudget _budget;
    readonly RemoteVerifications _far;
    readonly Queue<VdfVerifierWorker.Check> _checks = new();
    readonly Queue<string> _derivations = new();
    readonly Dictionary<string, List<VerifyItem>> _waiting = new(StringComparer.Ordinal);
    readonly Dictionary<IActorRef, object> _busy = [];

    /// <summary>Checks that workers run between the steps of a derivation.</summary>
    readonly Dictionary<IActorRef, VdfVerifierWorker.Check> _between = [];

    readonly List<IActorRef> _free = [];

    /// <summary>What the spare thread has yet to answer, and what it has found valid.</summary>
    readonly Queue<VerifyItem> _spareItems = new();
    readonly RecentHashes _valid = new(RememberedMax);
    IActorRef? _spare;
    int _accepted;
    long _verdicts;
    long _refused;

    VdfVerifierPool(VdfArithmetics arithmetics, VdfVerifierSettings settings)
    {
        _arithmetics = arithmetics;
        _settings = settings;
        _cache = new(settings.DiscriminantCache);
        _budget = new(settings.PeerBurst, settings.Refill);
        _far = new(settings.Elsewhere);
        Receive<VerifyVdf>(OnVerify);
        Receive<RemoteVerifications.Ended>(OnFarEnded);
        Receive<VdfVerifierWorker.Derived>(OnDerived);
        Receive<VdfVerifierWorker.Checked>(OnChecked);
        Receive<SpareVerifier.Checked>(OnSpareChecked);
        Receive<Terminated>(OnTerminated);
    }

    /// <exception cref="ArgumentOutOfRangeException">A setting is out of range.</exception>
    public static Props Props(VdfArithmetics arithmetics, VdfVerifierSettings? settings = null)
    {
        ArgumentNullException.ThrowIfNull(arithmetics);
        var used = settings ?? new();
        ArgumentOutOfRangeException.ThrowIfLessThan(used.Workers, 1, nameof(settings));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(used.Workers, VdfVerifierSettings.WorkersMax, nameof(settings));
        ArgumentOutOfRangeException.ThrowIfLessThan(used.Mailbox, 1, nameof(settings));
        return NodeProps.Of(() => new VdfVerifierPool(arithmetics, used));
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new SortedDictionary<string, object?>
    {
        ["waiting"] = $"{_accepted}/{_settings.Mailbox}",
        ["busy workers"] = $"{_busy.Count}/{_settings.Workers}",
        ["known discriminants"] = $"{_cache.Count}",
        ["verdicts"] = $"{_verdicts}",
        ["valid by other machines"] = $"{_far.Valid}",
        ["refused as busy"] = $"{_refused}",
    };

    protected override void PreStart()
    {
        for (var i = 0; i < _settings.Workers; i++)
            _free.Add(NewWorker());
    }

    /// <summary>A worker that fails is replaced; its request is answered Cancelled.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;

    IActorRef NewWorker() => Context.Watch(Context.ActorOf(VdfVerifierWorker.Props(_arithmetics)));

    void OnVerify(VerifyVdf request)
    {
        var item = new VerifyItem(request, Sender);
        var shape = WesolowskiVerifier.CheckShape(
            request.Profile, request.Challenge.Span, request.Difficulty, request.Proof.Span);
        if (shape.Reason != VdfReject.None)
            Answer(item, shape);
        else if (_valid.Contains(IdOf(request)))
            Answer(item, VdfVerdict.Valid);
        else if (request.IsSpare)
            CheckOnSpare(item);
        else if (_accepted < NearPerWorker * _settings.Workers || !_far.TryOffload(item, Self))
            Accept(item);
    }

    void CheckOnSpare(VerifyItem item)
    {
        _spareItems.Enqueue(item);
        _spare ??= Context.Watch(Context.ActorOf(SpareVerifier.Props(_arithmetics, _settings.Lowered)));
        _spare.Tell(item.Request);
    }

    void OnSpareChecked(SpareVerifier.Checked done)
    {
        var item = _spareItems.Dequeue();
        if (done.Verdict.IsValid)
            _valid.Add(IdOf(item.Request));
        Answer(item, done.Verdict);
    }

    void OnFarEnded(RemoteVerifications.Ended ended)
    {
        _far.OnEnded(ended);
        if (ended.Fault is { } fault)
            Context.GetLogger().Warning("remote VDF verification failed, verifying locally: {0}", fault.Message);
        if (ended.IsValid)
            Answer(ended.Item, VdfVerdict.ValidElsewhere);
        else
            Accept(ended.Item);
    }

    void Accept(VerifyItem item)
    {
        if (_accepted == _settings.Mailbox)
        {
            Refuse(item);
            return;
        }
        if (_cache.Find(item.Request.Profile, item.Request.Challenge.Span) is { } known)
        {
            _settings.Metrics?.Discriminant("hit");
            _checks.Enqueue(new(item, known));
        }
        else if (!TryAwaitDiscriminant(item))
        {
            Refuse(item);
            return;
        }
        _accepted++;
        Dispatch();
    }

    bool TryAwaitDiscriminant(VerifyItem item)
    {
        var key = Key(item.Request.Profile, item.Request.Challenge);
        if (_waiting.TryGetValue(key, out var others))
        {
            others.Add(item);
            return true;
        }
        if (item.Request.From is { } peer && !_budget.TryTake(peer, Clock.Steady(Context.System)))
        {
            _settings.Metrics?.Discriminant("refused");
            return false;
        }
        _settings.Metrics?.Discriminant("miss");
        _waiting.Add(key, [item]);
        _derivations.Enqueue(key);
        return true;
    }

    void Dispatch()
    {
        while (_free.Count > 0 && NextWork() is { } work)
        {
            var worker = _free[0];
            _free.RemoveAt(0);
            _busy.Add(worker, work);
            worker.Tell(work);
        }
        foreach (var (worker, work) in _busy)
            if (work is VdfVerifierWorker.Derive && !_between.ContainsKey(worker) && NextCheck() is { } check)
            {
                _between.Add(worker, check);
                worker.Tell(check);
            }
    }

    VdfVerifierWorker.Check? NextCheck()
    {
        while (_checks.TryDequeue(out var check))
        {
            if (!IsExpired(check.Item))
                return check;
            Finish(check.Item, VdfVerdict.NotChecked(VdfReject.Cancelled));
        }
        return null;
    }

    object? NextWork()
    {
        if (NextCheck() is { } check)
            return check;
        while (_derivations.TryDequeue(out var key))
        {
            var items = _waiting[key];
            foreach (var expired in items.Where(IsExpired).ToArray())
            {
                items.Remove(expired);
                Finish(expired, VdfVerdict.NotChecked(VdfReject.Cancelled));
            }
            if (items.Count == 0)
            {
                _waiting.Remove(key);
                continue;
            }
            var first = items[0].Request;
            Instant? last = items.Any(item => item.Request.Deadline is null)
                ? null
                : items.Max(item => item.Request.Deadline!.Value);
            return new VdfVerifierWorker.Derive(first.Profile, first.Challenge, last);
        }
        return null;
    }

    void OnDerived(VdfVerifierWorker.Derived derived)
    {
        Free(Sender);
        if (derived.Result is { } discriminant)
            _cache.Add(discriminant);
        Release(derived.Work, derived.Result);
        Dispatch();
    }

    /// <summary>Queues the requests that waited for a discriminant. If the derivation timed out, expired requests are
    /// cancelled and the rest wait for another attempt.</summary>
    void Release(VdfVerifierWorker.Derive work, ChallengeDiscriminant? discriminant)
    {
        var key = Key(work.Profile, work.Challenge);
        if (!_waiting.Remove(key, out var items))
            return;
        var left = new List<VerifyItem>();
        foreach (var item in items)
            if (discriminant is not null)
                _checks.Enqueue(new(item, discriminant));
            else if (IsExpired(item))
                Finish(item, VdfVerdict.NotChecked(VdfReject.Cancelled));
            else
                left.Add(item);
        if (left.Count == 0)
            return;
        _waiting.Add(key, left);
        _derivations.Enqueue(key);
    }

    void OnChecked(VdfVerifierWorker.Checked done)
    {
        if (!_between.Remove(Sender))
            Free(Sender);
        _settings.Metrics?.Verified(done.Time);
        Finish(done.Work.Item, done.Verdict);
        Dispatch();
    }

    void OnTerminated(Terminated terminated)
    {
        if (terminated.ActorRef.Equals(_spare))
        {
            _spare = null;
            while (_spareItems.TryDequeue(out var item))
                Answer(item, VdfVerdict.NotChecked(VdfReject.Cancelled));
            return;
        }
        if (_between.Remove(terminated.ActorRef, out var between))
            Finish(between.Item, VdfVerdict.NotChecked(VdfReject.Cancelled));
        if (_busy.Remove(terminated.ActorRef, out var work))
        {
            if (work is VdfVerifierWorker.Check check)
                Finish(check.Item, VdfVerdict.NotChecked(VdfReject.Cancelled));
            else
                Drop((VdfVerifierWorker.Derive)work);
        }
        _free.Remove(terminated.ActorRef);
        _free.Add(NewWorker());
        Dispatch();
    }

    void Drop(VdfVerifierWorker.Derive work)
    {
        if (_waiting.Remove(Key(work.Profile, work.Challenge), out var items))
            items.ForEach(item => Finish(item, VdfVerdict.NotChecked(VdfReject.Cancelled)));
    }

    void Free(IActorRef worker)
    {
        if (_busy.Remove(worker))
            _free.Add(worker);
    }

    bool IsExpired(VerifyItem item)
        => item.Request.Deadline is { } deadline && Clock.Now(Context.System) > deadline;

    void Finish(VerifyItem item, VdfVerdict verdict)
    {
        _accepted--;
        Answer(item, verdict);
    }

    void Refuse(VerifyItem item)
    {
        _refused++;
        Answer(item, VdfVerdict.NotChecked(VdfReject.Busy));
    }

    void Answer(VerifyItem item, VdfVerdict verdict)
    {
        _verdicts++;
        _settings.Metrics?.Verdict(verdict);
        item.ReplyTo.Tell(new VdfVerified(item.Request, verdict));
    }

    static Bytes32 IdOf(VerifyVdf request) => ProofTag.Of([
        .. Encoding.UTF8.GetBytes($"{Key(request.Profile, request.Challenge)} {request.Difficulty} "),
        .. request.Proof.Span]);

    static string Key(VdfProfile profile, ReadOnlyMemory<byte> challenge)
        => $"{profile.Name}/{Convert.ToBase64String(challenge.Span)}";
}
