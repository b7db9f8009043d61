using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ledger;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Ledger.Orders;

namespace QuilActors.Actors.Market;

/// <summary>/user/market-wallet: runs the rounds of a <see cref="MarketPayer"/> while an account or holder has open
/// orders, so that they end whether or not a command waits for them.</summary>
sealed class MarketWalletActor : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan Pause = TimeSpan.FromSeconds(2), PauseAfterFailure = TimeSpan.FromSeconds(10);

    readonly MarketPayer _payer;
    readonly Func<Task<MarketWallet?>> _find;
    readonly ILoggingAdapter _log = Context.GetLogger();
    IReadOnlyList<long> _open = [];
    string? _failure;
    bool _isRunning, _isWanted;

    MarketWalletActor(MarketPayer payer, Func<Task<MarketWallet?>> find)
    {
        (_payer, _find) = (payer, find);
        Receive<Busy>(_ => OnBusy());
        Receive<RoundDue>(_ =>
        {
            _isWanted = false;
            Background.Pipe(RoundAsync, Self, failure: static e => new RoundEnded(e.Message));
        });
        Receive<RoundEnded>(ended => OnEnded(ended.Result));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="find">Gives null while the node knows no market.</param>
    public static MarketPayer Start(ActorSystem system, IOrderStore store, Func<Task<MarketWallet?>> find)
    {
        var payer = new MarketPayer(store, () => Clock.Now(system));
        var actor = system.ActorOf(NodeProps.Of(() => new MarketWalletActor(payer, find)), "market-wallet");
        payer.OnBusy = () => actor.Tell(new Busy(), ActorRefs.NoSender);
        return payer;
    }

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["not final"] = _open.Count,
        ["failure"] = _failure ?? "none",
    };

    protected override void PreStart()
    {
        _isRunning = true;
        Self.Tell(new RoundDue());
    }

    void OnBusy()
    {
        _isWanted = true;
        if (!_isRunning)
            RunAfter(Pause);
    }

    async Task<RoundEnded> RoundAsync()
    {
        var book = await _payer.ReadAsync();
        if (book.Value is not { IsBusy: true })
            return new(book);
        if (await _find() is not { } wallet)
            return new("this node has not read its market yet");
        var state = await _payer.AdvanceAsync(wallet);
        return new(new MarketResult<OrderBook>(state.Value?.Book, state.Failure));
    }

    void OnEnded(MarketResult<OrderBook> result)
    {
        _isRunning = false;
        if (_failure is null && !result.IsOk)
            _log.Warning("orders on the market cannot be followed: {0}", result.Failure);
        _failure = result.Failure;
        if (!result.IsOk)
        {
            RunAfter(PauseAfterFailure);
            return;
        }
        foreach (var order in _open.Select(result.Value.Find))
        {
            if (order is { Status: OrderStatus.Failed or OrderStatus.Unknown })
            {
                _log.Warning("order {0} ({1}): {2}; see `quil token orders --market`", order.Id, order.Description,
                    order.Reason);
            }
        }
        _open = [.. result.Value.Open.Select(static order => order.Id)];
        if (_isWanted || result.Value.IsBusy)
            RunAfter(Pause);
    }

    void RunAfter(TimeSpan pause)
    {
        _isRunning = true;
        Timers.StartSingleTimer(nameof(RoundDue), new RoundDue(), pause);
    }

    sealed record Busy : IDeadLetterSuppression;

    sealed record RoundDue;

    sealed record RoundEnded(MarketResult<OrderBook> Result) : IDeadLetterSuppression;
}
