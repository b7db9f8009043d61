using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using QuilActors.Actors;
using QuilActors.Bench.Gossip;
using QuilActors.Cli.Shell;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Consensus;

/// <summary>The result of one burst of transfers.</summary>
/// <param name="Rate">Transfers a second, until all nodes have executed all.</param>
/// <param name="ProcessorMicroseconds">For one transfer on one node, including the node's other work.</param>
/// <param name="SlowestQuery">The slowest query for a balance meanwhile.</param>
sealed record Burst(double Rate, double ProcessorMicroseconds, TimeSpan SlowestQuery);

/// <summary>Requests by gossip. One member's earnings are split into many coins, which it gives to as many keys, and
/// which those give back.</summary>
sealed class RequestLoad : IDisposable
{
    /// <summary>Frames until a request expires: more than a burst takes.</summary>
    const ulong Lives = FrameLimits.ExpiryFramesMax / 2;

    readonly ChainNetwork _network;
    readonly NodeIdentity _owner;
    readonly BenchNode _sender = new(signed: true);
    readonly AdminClient[] _admins;
    readonly string _topic;
    readonly Queue<Coin> _coins = new();
    (NodeIdentity Owner, Coin Coin)[] _given = [];
    ulong _nonce, _head;

    public RequestLoad(ChainNetwork network)
    {
        (_network, _owner) = (network, network.Members[0]);
        _admins = [.. network.All.Select(ChainNetwork.Connect)];
        _topic = $"qa/{network.Genesis.ShortFilter}/requests";
        foreach (var node in network.All)
            _sender.Dial(Multiaddr.Tcp(IPAddress.Loopback, (ushort)node.Layout.P2pPort));
        _sender.Join(_topic);
        Blocking.Wait(_sender.MeshAsync(_topic, ChainNetwork.Nodes - 1));
    }

    /// <summary>Splits coins until the member has at least so many. The first one is claimed.</summary>
    public void MakeCoins(int count)
    {
        if (_coins.Count == 0)
            Claim();
        while (_coins.Count < count)
        {
            var splits = (count - _coins.Count + Coin.AtOnceMax - 2) / (Coin.AtOnceMax - 1);
            Run([.. Take(Math.Min(splits, _coins.Count)).Select(Split)]);
        }
    }

    /// <summary>A burst with one signer.</summary>
    public Burst GiveAway(int count)
    {
        var transfers = Take(count).Select(static coin => (To: NewKey(), Coin: coin))
            .Select(one => (one.To, Sent: Transfer(_owner, one.Coin, one.To))).ToArray();
        _given = [.. transfers.Select(static one => (one.To, one.Sent.Made))];
        return Run([.. transfers.Select(static one => one.Sent.Request)]);
    }

    /// <summary>A burst in which each coin of the last <see cref="GiveAway"/> comes back from its own signer.</summary>
    public Burst TakeBack()
    {
        var transfers = _given.Select(one => Transfer(one.Owner, one.Coin, _owner)).ToArray();
        foreach (var (_, made) in transfers)
            _coins.Enqueue(made);
        return Run([.. transfers.Select(static one => one.Request)]);
    }

    /// <summary>The median time of the queries for a balance that are the first to show a change.</summary>
    public TimeSpan QueryAfterChange(int samples)
    {
        List<double> milliseconds = [];
        var known = _admins.Select(_ => _coins.Count).ToArray();
        ChainNetwork.WaitFor(() =>
        {
            Send([Transfer(_owner, Take(1)[0], NewKey()).Request]);
            for (var i = 0; i < known.Length; i++)
            {
                var (coins, time) = Query(_admins[i]);
                if (coins is { } count && count != known[i])
                    milliseconds.Add(time.TotalMilliseconds);
                known[i] = coins ?? known[i];
            }
            return milliseconds.Count >= samples;
        });
        Run([]);
        return TimeSpan.FromMilliseconds(Interleaved.Median(milliseconds));
    }

    public void Dispose()
    {
        Blocking.Wait(_sender.DisposeAsync().AsTask());
        foreach (var admin in _admins)
            admin.Dispose();
    }

    void Claim() => ChainNetwork.WaitFor(() =>
    {
        if (Blocking.Get(_admins[0].CallAsync(TokenRoutes.ListCoins, CancellationToken.None)).Items is [var whole])
            _coins.Enqueue(new Coin(whole.Id, whole.Units, _owner.Address, 0, 0));
        else if (Blocking.Get(_admins[0].CallAsync(TokenRoutes.ListOrders, CancellationToken.None)).Items is []
            && ChainNetwork.AnswerOf(_network.All[0], TokenRoutes.GetBalance)?.ClaimableUnits > 0)
            Blocking.Wait(_admins[0].CallAsync(TokenRoutes.Claim, CancellationToken.None));
        return _coins.Count > 0;
    });

    /// <summary>Sends the requests, and asks each node for the member's balance until it shows all of them.</summary>
    Burst Run(Request[] requests)
    {
        var (before, begun) = (ProcessorMicroseconds(), Stopwatch.GetTimestamp());
        var sent = Task.Run(() => Send(requests));
        var (slowest, behind) = (TimeSpan.Zero, _admins.ToList());
        ChainNetwork.WaitFor(() =>
        {
            behind.RemoveAll(admin =>
            {
                var (coins, time) = Query(admin);
                slowest = time > slowest ? time : slowest;
                return coins == _coins.Count;
            });
            return behind.Count == 0;
        });
        var rate = requests.Length / Stopwatch.GetElapsedTime(begun).TotalSeconds;
        Blocking.Wait(sent);
        return new Burst(rate, (ProcessorMicroseconds() - before) / requests.Length, slowest);
    }

    double ProcessorMicroseconds() => _network.All.Average(static node => node.ProcessorTime.TotalMicroseconds);

    /// <returns>No count if the node was too busy to answer.</returns>
    (int? Coins, TimeSpan Time) Query(AdminClient admin)
    {
        var begun = Stopwatch.GetTimestamp();
        var balance = ChainNetwork.AnswerOf(
            admin, TokenRoutes.GetBalance.With(TokenRoutes.Address, _owner.Address.ToString()));
        _head = balance?.Frame ?? _head;
        return (balance?.Coins, Stopwatch.GetElapsedTime(begun));
    }

    Coin[] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => _coins.Dequeue())];

    Request Split(Coin coin)
    {
        var part = coin.Amount / Coin.AtOnceMax;
        UInt128[] parts = [.. Enumerable.Repeat(part, Coin.AtOnceMax - 1), coin.Amount - part * (Coin.AtOnceMax - 1)];
        var request = Signed(_owner, new Split(coin.Id, parts));
        for (var i = 0; i < parts.Length; i++)
            _coins.Enqueue(Coin.Of(request.RequestHash(), (uint)i, parts[i], _owner.Address, 0));
        return request;
    }

    (Request Request, Coin Made) Transfer(NodeIdentity from, Coin coin, NodeIdentity to)
    {
        var request = Signed(from, new Transfer(coin.Id, to.Address));
        return (request, Coin.Of(request.RequestHash(), 0, coin.Amount, to.Address, 0));
    }

    Request Signed(NodeIdentity signer, ICoinRequest what) => new PricedRequest(what)
        .ToRequest(_network.Genesis.Filter, ++_nonce, _head + Lives, signer.PublicKey).Signed(signer.Seed);

    void Send(Request[] requests)
        => Blocking.Wait(_sender.PublishAsync(_topic, [.. requests.Select(Canonical.ToArray)]));

    static NodeIdentity NewKey()
    {
        var seed = RandomNumberGenerator.GetBytes(Ed25519.SeedBytes);
        return new NodeIdentity("payer", seed, new Bytes32(Ed25519.PublicKeyFromSeed(seed)));
    }
}
