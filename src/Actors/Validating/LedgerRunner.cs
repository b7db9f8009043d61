using Akka.Event;

namespace QuilActors.Actors.Validating;

/// <summary>Starts and stops a validator's ledger node, and retires a signing key whose history is in doubt. Evidence
/// needs two signatures of one key, so a new key cannot contradict what was forgotten. One call at a time.</summary>
sealed class LedgerRunner(ILedgerHost host, ILoggingAdapter log)
{
    NodeIdentity? _key;
    LedgerExchange? _running;

    public NodeIdentity Key => _key ??= host.ReadKey() ?? NewKey("it has no key with its original journal");

    /// <summary>Null while the node is stopped.</summary>
    public LedgerReport? Report => _running?.Report;

    /// <param name="guide">Null stops the node.</param>
    /// <exception cref="IOException">The node cannot start, or has failed. A later call starts it again.</exception>
    public async Task FollowAsync(LedgerGuide? guide)
    {
        if (Report?.LostHistory is { } reason)
            await RetireKeyAsync(reason);
        if (Report?.Failure is { } failure)
        {
            await StopAsync();
            throw new IOException(failure);
        }
        if (guide is null)
            await StopAsync();
        else if (_running is not null)
            _running.Guide = guide;
        else
            await StartAsync(guide);
    }

    public async Task RetireKeyAsync(string reason)
    {
        await StopAsync();
        _key = null;
        _key = NewKey(reason);
    }

    async Task StartAsync(LedgerGuide guide)
    {
        // The node may have outlived a restart of the actor, and its files may have changed since they were read.
        await StopAsync();
        _key = null;
        var exchange = new LedgerExchange { Guide = guide };
        await host.StartAsync(Key, exchange);
        _running = exchange;
        log.Info("the validator follows the chain at {0}", string.Join(" and ", host.Addresses));
    }

    Task StopAsync()
    {
        _running = null;
        return host.StopAsync();
    }

    NodeIdentity NewKey(string reason)
    {
        var key = host.ReplaceKey();
        log.Info("the validator has a new signing key, {0}: {1}", key.PublicKey.ToShortString(), reason);
        return key;
    }
}
