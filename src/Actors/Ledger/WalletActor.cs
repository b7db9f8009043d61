using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ledger;

/// <summary>/user/wallet: hosts an <see cref="OrderBook"/>. It signs requests for the node's own coins and tracks each
/// order until it is final. A request is journaled before it is submitted.</summary>
sealed class WalletActor : ReceiveActor, IWithTimers, IInspectable
{
    const ulong ResendFrames = 16;

    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    readonly IActorRef _chain;
    readonly Bytes32 _filter, _owner;
    readonly OpSigner _signer;
    readonly BranchReader _reader;
    readonly OrderStore _store;
    readonly ResendTimer _resends = new(ResendFrames);
    readonly ILoggingAdapter _log = Context.GetLogger();

    /// <summary>Requests that were submitted for the first time, and have no answer yet.</summary>
    readonly HashSet<Bytes32> _fresh = [];
    readonly List<IActorRef> _askers = [];
    bool _isLoaded, _isReading, _isStale;

    WalletActor(IActorRef chain, Genesis genesis, NodeIdentity identity)
    {
        (_chain, _filter, _owner) = (chain, genesis.Filter, identity.Address);
        (_signer, _reader) = (new OpSigner(identity.Seed), new(chain, genesis.Profile, _owner, identity.PublicKey));
        _store = OrderStore.Of(Context.System, OrderStore.Own, _log);
        ReceiveAsync(Background.Handler<WalletOrder>(async what => Sender.Tell(await AcceptAsync(what))));
        ReceiveAsync(Background.Handler<GetOrder>(async get =>
        {
            var (book, fault) = await LoadAsync();
            Sender.Tell(book?.Find(get.Id) is { } order ? OrderState.Of(order)
                : new OrderState(get.Id, OrderPhase.Unknown, fault ?? "", 0));
        }));
        ReceiveAsync(Background.Handler<ListOrders>(async _ =>
        {
            var (book, fault) = await LoadAsync();
            Sender.Tell(book is null ? new Status.Failure(new InvalidOperationException(fault))
                : book.Orders.Reverse().Select(OrderState.Of).ToArray());
        }));
        Receive<GetWallet>(_ =>
        {
            _askers.Add(Sender);
            Self.Tell(new ReadDue());
        });
        Receive<ReadDue>(_ => _isLoaded, _ => Read());
        ReceiveAsync(Background.Handler<ReadDue>(async _ =>
        {
            if ((await LoadAsync()).Failure is { } fault)
                ReadLater(fault);
            else
                Self.Tell(new ReadDue());
        }));
        Receive<HeadChanged>(_ => Read());
        ReceiveAsync(Background.Handler<ReadEnded>(ended => AdvanceAsync(ended.View)));
        Receive<RequestAccepted>(accepted => { _fresh.Remove(accepted.RequestHash); });
        ReceiveAsync(Background.Handler<RequestRefused>(OnRefusedAsync));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Now(Context.System);

    public static Props Props(IActorRef chain, Genesis genesis, NodeIdentity identity)
        => NodeProps.Of(() => new WalletActor(chain, genesis, identity));

    public IReadOnlyDictionary<string, object?> Inspect()
    {
        var book = _store.Book ?? new();
        return new Dictionary<string, object?>
        {
            ["orders"] = book.Waiting.Count(),
            ["current"] = book.Waiting.FirstOrDefault()?.Description ?? "none",
            ["request"] = book.Waiting.FirstOrDefault()?.Steps is [.., var last] ? last.Hash.ToShortString() : "none",
            ["not final"] = book.Open.Count(),
            ["history"] = book.History.Entries.Count,
        };
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(HeadChanged));
        Self.Tell(new ReadDue());
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    async Task<StoredBook> LoadAsync()
    {
        var stored = _isLoaded ? new(_store.Book) : await _store.UpdateAsync(static book => book.Recover());
        _isLoaded = stored.Failure is null;
        return stored;
    }

    async Task<OrderState> AcceptAsync(WalletOrder what)
    {
        var goal = what switch
        {
            PayOrder(var to, var units) => OrderGoal.Pay(to, units),
            PayAllOrder all => OrderGoal.PayAll(all.To, all.Most),
            CoinOrder(var request) => OrderGoal.Submit(new(request)),
            _ => OrderGoal.Claim,
        };
        if ((await LoadAsync()).Failure is { } unread)
            return new(0, OrderPhase.Failed, unread, 0);
        var (now, refusal) = (Now, (string?)null);
        var (stored, fault) = await _store.UpdateAsync(book =>
        {
            book.Bind(_filter, _owner);
            if ((refusal = book.WhyFull) is null)
                book.Add(goal, now);
        });
        Self.Tell(new ReadDue());
        return (fault ?? refusal) is { } reason ? new(0, OrderPhase.Failed, reason, 0)
            : OrderState.Of(stored!.Orders[^1]);
    }

    /// <summary>Never called from an asynchronous handler, whose scheduler the read would outlive. An idle wallet does
    /// not read: only its own orders spend its coins, so the history finds them later.</summary>
    void Read()
    {
        _isStale = _isReading;
        if (_isReading || !_isLoaded || _store.Book is not { } book || (!book.IsBusy && _askers.Count == 0))
            return;
        _isReading = true;
        Background.Pipe(() => _reader.ReadAsync(book.Unsettled, book.History), Self,
            success: view => new ReadEnded(view), failure: _ => new ReadEnded(null));
    }

    void ReadLater(string reason)
    {
        Answer(new WalletUnread(reason));
        Timers.StartSingleTimer(nameof(ReadDue), new ReadDue(), RetryAfter);
    }

    void Answer(object answer)
    {
        _askers.ForEach(asker => asker.Tell(answer));
        _askers.Clear();
    }

    async Task AdvanceAsync(BranchView? view)
    {
        _isReading = false;
        if (view is null)
        {
            ReadLater("the node is still loading the chain");
            return;
        }
        var (before, now, signed) = (_store.Book!, Now, (IReadOnlyList<Request>)[]);
        var (book, fault) = await _store.UpdateAsync(one =>
        {
            one.Bind(_filter, _owner);
            signed = one.Advance(view, Sign, now);
        });
        if (book is null)
        {
            ReadLater(fault!);
            return;
        }
        foreach (var old in before.Open)
        {
            if (book.Find(old.Id) is { Reason.Length: > 0 } order && order.Status != old.Status
                && (order.Reverts > 0 || order.Status == OrderStatus.Unknown))
                _log.Warning("order {0} ({1}): {2}; see `quil token orders`", order.Id, order.Description,
                    order.Reason);
        }
        var due = _resends.Due(book.Pending, view.ExecutedUpTo).Union(signed).ToList();
        _fresh.ExceptWith(due.Select(static request => request.RequestHash()));
        _fresh.UnionWith(signed.Select(static request => request.RequestHash()));
        due.ForEach(request => _chain.Tell(new SubmitRequest(request)));
        Answer(new WalletRead(book, view.Funds));
        if (_isStale)
            Self.Tell(new ReadDue());
    }

    Request Sign(Request request)
    {
        var own = request with { PublicKey = _signer.PublicKey };
        return own with { Signature = _signer.Sign(own.RequestHash()) };
    }

    /// <summary>A request that was submitted before may have reached peers, so its refusal decides nothing.</summary>
    async Task OnRefusedAsync(RequestRefused refused)
    {
        if (!_fresh.Remove(refused.RequestHash))
            return;
        await _store.UpdateAsync(book => book.OnRefused(refused.RequestHash, refused.Reason));
        Timers.StartSingleTimer(nameof(ReadDue), new ReadDue(), RetryAfter);
    }

    sealed record ReadDue;

    /// <param name="View">Null when the chain did not answer, or is not read yet.</param>
    sealed record ReadEnded(BranchView? View) : IDeadLetterSuppression;
}
