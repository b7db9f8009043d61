using Akka.Event;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Validating;

/// <summary>Starts and stops a validator's ledger node. A key in doubt stays unused, with its chain, until a successor
/// is final. Evidence needs two signatures of one key, so that one cannot contradict what was forgotten. One call at a
/// time.</summary>
sealed class LedgerRunner(IValidatorLedger host, ILoggingAdapter log)
{
    public const string IfDamaged = "if its files are damaged, `quil validator rekey` starts again with a new key";

    readonly KeyCustody _custody = new(host.Keys);

    /// <summary>Only in memory until it is final, so that no copy of the folder shares it.</summary>
    NodeIdentity? _successor;
    LedgerExchange? _running;
    bool _acceptsLoss;

    /// <summary>Null until the folder has been read.</summary>
    public KeyStanding? Standing { get; private set; }

    /// <summary>The key that the market should name.</summary>
    public NodeIdentity Key => Standing is KeyStanding.Usable(var key) ? key : _successor ??= host.Keys.NewKey();

    /// <summary>Null while the node is stopped.</summary>
    public LedgerReport? Report => _running?.Report;

    /// <param name="guide">Null stops the node.</param>
    /// <exception cref="IOException">The node cannot start, or has failed. A later call starts it again.</exception>
    public async Task FollowAsync(LedgerGuide? guide)
    {
        if (Report?.LostHistory is { } reason)
        {
            await StopAsync();
            _custody.Doubt(reason);
        }
        if (Report?.Failure is { } failure)
        {
            await StopAsync();
            throw new IOException($"{failure}; {IfDamaged}");
        }
        if (guide is not null && _running is not null)
        {
            _running.Guide = guide;
            return;
        }
        // The node may have outlived a restart of the actor, and its files may have changed since they were read.
        await StopAsync();
        if (guide is not null || Standing is not KeyStanding.Usable)
            Inspect();
        if (guide is not null && Standing is KeyStanding.Usable(var key))
            await StartAsync(key, guide);
    }

    /// <summary>Changes to the successor once it is final, and deletes older keys once nothing needs them.</summary>
    /// <param name="own">Verified, with this validator's record.</param>
    public async Task ObserveAsync(SeatList own)
    {
        if (own.Validators is not [var record] || Standing is KeyStanding.Moved)
            return;
        // After an override the old key still signs, and does so for as long as it has more seats.
        if (record.Key == _successor?.PublicKey && SeatsOf(record.Key) >= SeatsOf(Key.PublicKey))
        {
            await StopAsync();
            Install(_successor);
        }
        else if (record.Key == Key.PublicKey && SeatsOf(record.Key) == record.Seats && Report?.Final is not null)
            host.Keys.DeleteRetired();

        int SeatsOf(Bytes32 key) => own.Committee.Keys.Count(key.Equals);
    }

    public async Task<KeyOrderDone> CarryOutAsync(KeyOrder order)
    {
        await StopAsync();
        var done = await _custody.CarryOutAsync(order);
        log.Warning("{0}", done.Report);
        _acceptsLoss = done.AcceptsLoss;
        Inspect();
        return done;
    }

    void Inspect()
    {
        (var before, Standing) = (Standing, _custody.Inspect());
        if (Standing is KeyStanding.Absent)
            Install(host.Keys.NewKey());
        else if (Standing != before && Standing is KeyStanding.Doubted(var reason))
            log.Warning("the validator does not sign, because {0}; see `quil validator status`", reason);
    }

    void Install(NodeIdentity key)
    {
        _custody.Install(key);
        (Standing, _successor, _acceptsLoss) = (new KeyStanding.Usable(key), null, false);
        log.Info("the validator has a new signing key, {0}", key.PublicKey.ToShortString());
    }

    async Task StartAsync(NodeIdentity key, LedgerGuide guide)
    {
        var exchange = new LedgerExchange { Guide = guide, AcceptsLoss = _acceptsLoss };
        await host.StartAsync(key, exchange);
        (_running, _acceptsLoss) = (exchange, false);
        log.Info("the validator follows the chain at {0}", string.Join(" and ", host.Addresses));
    }

    Task StopAsync()
    {
        _running = null;
        return host.StopAsync();
    }
}
