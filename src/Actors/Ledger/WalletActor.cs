using System.Globalization;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Chain;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Ledger;

/// <summary>/user/wallet: hosts an <see cref="OrderBook"/>. It signs requests for the node's own coins and tracks each
/// order until it is final. A request is journaled before it is submitted.</summary>
public sealed class WalletActor : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    readonly IActorRef _chain;
    readonly Bytes32 _filter;
    readonly OpSigner _signer;
    readonly BranchReader _reader;
    readonly NewestEvent<OrderBook> _store = OrderStore.In(Context.System.Events().Journal!);
    readonly ILoggingAdapter _log = Context.GetLogger();
    OrderBook _book = new();
    bool _isLoaded, _isReading, _isStale;

    WalletActor(IActorRef chain, Genesis genesis, NodeIdentity identity)
    {
        (_chain, _filter) = (chain, genesis.Filter);
        (_signer, _reader) = (new OpSigner(identity.Seed), new(chain, genesis.Profile, identity.Address));
        ReceiveAsync(Background.Handler<WalletOrder>(async what => Sender.Tell(await AcceptAsync(what))));
        ReceiveAsync(Background.Handler<GetOrder>(async get =>
        {
            var fault = await LoadAsync();
            Sender.Tell(_book.Orders.Where(order => order.Id == get.Id).Select(StateOf).FirstOrDefault()
                ?? new OrderState(get.Id, OrderPhase.Unknown, fault ?? "", 0));
        }));
        ReceiveAsync(Background.Handler<ListOrders>(async _ => Sender.Tell(await LoadAsync() is { } fault
            ? new Status.Failure(new InvalidOperationException(fault))
            : _book.Orders.Reverse().Select(StateOf).ToArray())));
        Receive<ReadDue>(_ => _isLoaded, _ => Read());
        ReceiveAsync(Background.Handler<ReadDue>(async _ =>
        {
            if (await LoadAsync() is null)
                Self.Tell(new ReadDue());
            else
                ReadLater();
        }));
        Receive<HeadChanged>(_ => Read());
        ReceiveAsync(Background.Handler<ReadEnded>(ended => AdvanceAsync(ended.View)));
        Receive<RequestAccepted>(_ => { });
        Receive<RequestRefused>(refused => OnRefused(refused.RequestHash, refused.Reason));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    static Instant Now => Clock.Now(Context.System);

    public static Props Props(IActorRef chain, Genesis genesis, NodeIdentity identity)
        => NodeProps.Of(() => new WalletActor(chain, genesis, identity));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["orders"] = _book.Waiting.Count(),
        ["current"] = _book.Waiting.FirstOrDefault()?.Description ?? "none",
        ["request"] = _book.Waiting.FirstOrDefault()?.Steps is [.., var last] ? last.Hash.ToShortString() : "none",
        ["not final"] = _book.Open.Count(),
    };

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(HeadChanged));
        Self.Tell(new ReadDue());
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <returns>Null once the book is loaded.</returns>
    async Task<string?> LoadAsync()
    {
        if (_isLoaded)
            return null;
        try
        {
            var book = await _store.LoadAsync(new());
            if (book is null)
                _log.Warning("the stored orders are damaged and are no longer followed; see `quil token balance`");
            (_book, _isLoaded) = (book ?? _book, true);
            return null;
        }
        catch (Exception e)
        {
            return $"the journal cannot be read: {e.Message}";
        }
    }

    async Task<string?> SaveAsync()
        => await _store.SaveAsync(_book, Now) is { } fault ? $"the journal cannot be written: {fault}" : null;

    async Task<OrderState> AcceptAsync(WalletOrder what)
    {
        if ((await LoadAsync() ?? _book.WhyFull) is { } refusal)
            return new(0, OrderPhase.Failed, refusal, 0);
        var order = what switch
        {
            PayOrder(var to, var units)
                => _book.Add($"transfer {QuilOf(units)} QUIL to {CoinAddress.Format(to)}", new((to, units))),
            CoinOrder(var request) => _book.Add($"{request.Kind}".ToLowerInvariant(), new(Request: request)),
            _ => _book.Add("claim", new()),
        };
        if (await SaveAsync() is { } fault)
            order.Fail(fault);
        Self.Tell(new ReadDue());
        return StateOf(order);
    }

    /// <summary>Never called from an asynchronous handler, whose scheduler the read would outlive.</summary>
    void Read()
    {
        _isStale = _isReading;
        if (_isReading || !_book.Open.Any())
            return;
        _isReading = true;
        Background.Pipe(() => _reader.ReadAsync([.. _book.Open.SelectMany(static order => order.Steps)]), Self,
            success: view => new ReadEnded(view), failure: _ => new ReadEnded(null));
    }

    void ReadLater() => Timers.StartSingleTimer(nameof(ReadDue), new ReadDue(), RetryAfter);

    async Task AdvanceAsync(BranchView? view)
    {
        _isReading = false;
        if (view is null)
        {
            ReadLater();
            return;
        }
        var before = _book.Open.Select(static order => (order, order.Status)).ToList();
        var request = _book.Advance(view, _filter, _signer.PublicKey, Now);
        foreach (var (order, status) in before)
        {
            if (order.Status != status && order.Reason.Length > 0
                && (order.Reverts > 0 || order.Status == OrderStatus.Unknown))
                _log.Warning("order {0} ({1}): {2}; see `quil token orders`", order.Id, order.Description,
                    order.Reason);
        }
        var fault = await SaveAsync();
        if (request is not null && fault is not null)
            OnRefused(request.RequestHash(), fault);
        else if (request is not null)
            _chain.Tell(new SubmitRequest(request with { Signature = _signer.Sign(request.RequestHash()) }));
        if (_isStale)
            Self.Tell(new ReadDue());
    }

    void OnRefused(Bytes32 hash, string reason)
    {
        _book.OnRefused(hash, reason);
        ReadLater();
    }

    static string QuilOf(UInt128 units)
    {
        var (whole, rest) = UInt128.DivRem(units, Emission.UnitsPerQuil);
        var fraction = (decimal)rest / Emission.UnitsPerQuil;
        return $"{whole}{fraction.ToString(".############", CultureInfo.InvariantCulture)}";
    }

    static OrderState StateOf(TrackedOrder order)
        => new(order.Id, PhaseOf(order.Status), order.Reason, order.Frame, order.Burned)
        {
            IsFinal = order.Status == OrderStatus.Final,
            Reverts = order.Reverts,
            Description = order.Description,
        };

    static OrderPhase PhaseOf(OrderStatus status) => status switch
    {
        OrderStatus.Waiting => OrderPhase.Waiting,
        OrderStatus.Included or OrderStatus.Final => OrderPhase.Done,
        OrderStatus.Failed => OrderPhase.Failed,
        _ => OrderPhase.Unknown,
    };

    sealed record ReadDue;

    /// <param name="View">Null when the chain did not answer, or is not read yet.</param>
    sealed record ReadEnded(BranchView? View) : IDeadLetterSuppression;
}
