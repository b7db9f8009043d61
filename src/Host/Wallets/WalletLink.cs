using Akka.Actor;
using QuilActors.Actors.Market;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Wallets;

/// <summary>Connects a wallet's files to its market, for one command. The key is read only when an order needs a
/// signature, so a balance seldom needs the passphrase.</summary>
sealed class WalletLink
{
    readonly WalletFolder _wallet;
    readonly MarketWallet _money;
    readonly MarketPayer _payer;
    readonly ActorSystem _system;
    WalletState? _state;
    TrustedCheckpoint? _stored;

    WalletLink(WalletFolder wallet, IMarketClient client, ActorSystem system)
    {
        _money = new MarketWallet(client, wallet.Record.Owner,
            (request, escrow) => wallet.ReadKey() is var key && key.SignsFor(escrow) ? key.Sign(request) : null);
        (_wallet, _payer, _system, _stored) = (wallet, PayerOf(wallet), system, client.Trust.Checkpoint);
        StoreFailure = _stored is null ? null : wallet.Checkpoints.Save(_stored);
    }

    /// <summary>Why the newest checkpoint could not be stored.</summary>
    public string? StoreFailure { get; }

    public ConsensusProfile Profile => _money.Client.Genesis.Profile;

    /// <summary>That of the last round.</summary>
    public CoinStatement Coins => _state!.Coins;

    /// <summary>That of the last round.</summary>
    public OrderBook Book => _state!.Book;

    /// <param name="tryRenew">Gets the wallet a new market file. It is called if the known nodes are gone, or the
    /// checkpoint has expired.</param>
    /// <exception cref="MarketUnavailableException">No node has given a verified answer.</exception>
    public static Task<T> RunAsync<T>(
        WalletFolder wallet, Func<Task<bool>> tryRenew, Func<WalletLink, Task<T>> run, CancellationToken cancel)
        => MarketVisit.RunAsync(async visit =>
        {
            wallet.CheckKey();
            var reached = await visit.ReachAsync(wallet.ReadMarket(), wallet.Checkpoints.Load(), cancel);
            if (!reached.IsOk && await tryRenew())
                reached = await visit.ReachAsync(wallet.ReadMarket(), wallet.Checkpoints.Load(), cancel);
            return await run(new WalletLink(wallet, reached.Value ?? throw new MarketUnavailableException(
                reached.Failure!, "check this computer's connection and clock, or give the wallet a current file with "
                    + "`quil wallet renew --market FILE`; its money is safe meanwhile"), visit.System!));
        });

    /// <summary>The stored book, which other commands may have changed since the last round.</summary>
    /// <exception cref="SetupException">It cannot be read.</exception>
    public Task<OrderBook> ReadAsync() => ReadAsync(_wallet);

    /// <summary>The same without a connection.</summary>
    public static async Task<OrderBook> ReadAsync(WalletFolder wallet)
    {
        var book = await PayerOf(wallet).ReadAsync();
        return book.Value ?? throw new SetupException(book.Failure!, "the money is safe", SetupFault.Damaged);
    }

    /// <summary>One round, which continues all open orders, whichever command has placed them.</summary>
    /// <returns>Why it has failed, which says nothing about the orders; null if it has not.</returns>
    public async Task<string?> AdvanceAsync()
    {
        var round = await _payer.AdvanceAsync(_money);
        _state = round.Value ?? _state;
        // Mining can outlast the stored checkpoint.
        if (_money.Client.Trust.Checkpoint is { } checkpoint && checkpoint.Outdates(_stored, Profile))
            _wallet.Checkpoints.Save(_stored = checkpoint);
        return round.Failure;
    }

    public async Task<(PaymentQuote? Quote, string? Failure)> QuoteAsync(OrderGoal goal)
    {
        var (quote, failure) = await _payer.QuoteAsync(_money, goal);
        return (quote, failure);
    }

    /// <exception cref="MarketUnavailableException">The market does not answer.</exception>
    public async Task<Payee> PayeeAsync(Bytes32 to) => MarketVisit.Require(await _money.Client.PayeeAsync(to));

    /// <summary>After a failure, nothing is stored or sent.</summary>
    public async Task<(TrackedOrder? Order, string? Failure)> PlaceAsync(OrderGoal goal)
    {
        var (order, failure) = await _payer.PlaceAsync(_money, goal);
        return (order, failure);
    }

    /// <returns>Null if a node has pooled the request.</returns>
    public Task<string?> SubmitAsync(ReplaceKey request, WalletKey key)
        => _money.Client.SubmitAsync(request, Coins.Head, key.Signer, key.Sign);

    /// <summary>It makes tickets from its first <see cref="WalletMining.Observe"/> until the command ends.</summary>
    public WalletMining Mine(WalletKey key, UInt128? untilUnits, int cores)
        => new(_system, _money.Client, key, untilUnits, cores);

    static MarketPayer PayerOf(WalletFolder wallet)
        => new(new OrderFile(Path.Combine(wallet.Folder, OrderFile.Name)), static () => MarketVisit.Now)
        { IsAttended = true };
}
