using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using QuilActors.Actors;
using QuilActors.Bench.Gossip;
using QuilActors.Cli.Up;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Consensus;

/// <summary>Requests by gossip: one member's earnings become ten thousand coins, and these are given away.</summary>
sealed class RequestLoad : IDisposable
{
    /// <summary>Frames until a request expires: more than the measurement takes.</summary>
    const ulong Lives = FrameLimits.ExpiryFramesMax / 2;

    readonly ChainNetwork _network;
    readonly NodeIdentity _owner;
    readonly BenchNode _sender = new(signed: true);
    readonly string _topic;
    readonly Queue<(Bytes32 Id, UInt128 Units)> _coins = new();
    ulong _nonce, _head;

    public RequestLoad(ChainNetwork network)
    {
        (_network, _owner) = (network, network.Members[0]);
        _topic = $"qa/{network.Genesis.ShortFilter}/requests";
        foreach (var node in network.All)
            _sender.Dial(Multiaddr.Tcp(IPAddress.Loopback, (ushort)node.Layout.P2pPort));
        _sender.Join(_topic);
        Blocking.Wait(_sender.MeshAsync(_topic, ChainNetwork.Nodes - 1));
    }

    /// <summary>Bytes of a transfer.</summary>
    public int Bytes { get; private set; }

    public int Coins => _coins.Count;

    /// <summary>Claims and divides, twice.</summary>
    public void MakeCoins()
    {
        _head = ChainNetwork.StatusOf(_network.All[0])!.Head!.Number;
        using var admin = ChainNetwork.Connect(_network.All[0]);
        CoinView? whole = null;
        ChainNetwork.WaitFor(() =>
        {
            Blocking.Wait(admin.CallAsync(TokenRoutes.Claim, CancellationToken.None));
            Thread.Sleep(TimeSpan.FromSeconds(5));
            var coins = Blocking.Get(
                admin.CallAsync(TokenRoutes.ListCoins, CancellationToken.None)).Items;
            whole = coins.Count == 0 ? null : coins[0];
            return whole is not null;
        });
        _coins.Enqueue((whole!.Id, whole.Units));
        for (var step = 0; step < 2; step++)
        {
            Send([.. Take(_coins.Count).Select(Divide)]);
            var count = _coins.Count;
            ChainNetwork.WaitFor(() => CoinsOf(_network.All[0], _owner.Address) >= count);
        }
    }

    /// <summary>Gives coins to somebody who has none yet.</summary>
    /// <returns>Requests a second until all nodes have executed all.</returns>
    public double Rate(int count)
    {
        var to = new Bytes32(RandomNumberGenerator.GetBytes(Bytes32.Length));
        Request[] requests = [.. Take(count).Select(coin => Signed(new Transfer(coin.Id, to)))];
        Bytes = Canonical.ToArray(requests[0]).Length;
        var begun = Stopwatch.GetTimestamp();
        Send(requests);
        ChainNetwork.WaitFor(() => _network.All.All(node => CoinsOf(node, to) == count));
        return count / Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }

    public void Dispose() => Blocking.Wait(_sender.DisposeAsync().AsTask());

    IEnumerable<(Bytes32 Id, UInt128 Units)> Take(int count)
        => [.. Enumerable.Range(0, count).Select(_ => _coins.Dequeue())];

    Request Divide((Bytes32 Id, UInt128 Units) coin)
    {
        var part = coin.Units / Coin.AtOnceMax;
        UInt128[] parts = [.. Enumerable.Repeat(part, Coin.AtOnceMax - 1), coin.Units - part * (Coin.AtOnceMax - 1)];
        var request = Signed(new Split(coin.Id, parts));
        for (var i = 0; i < parts.Length; i++)
            _coins.Enqueue((Coin.Of(request.RequestHash(), (uint)i, parts[i], _owner.Address, 0).Id, parts[i]));
        return request;
    }

    Request Signed(ICoinRequest what)
    {
        var request = new Request(_network.Genesis.Filter, (byte)what.Kind, ++_nonce, what.ToArray(), Bytes32.Zero, 0,
            _head + Lives, _owner.PublicKey, default);
        return request with { Signature = Ed25519.Sign(_owner.Seed.Span, request.RequestHash().ToArray()) };
    }

    void Send(IReadOnlyList<Request> requests)
        => Blocking.Wait(_sender.PublishAsync(_topic, [.. requests.Select(Canonical.ToArray)]));

    static int? CoinsOf(ChildNode node, Bytes32 owner)
        => ChainNetwork.AnswerOf(node, TokenRoutes.GetBalance.With(TokenRoutes.Address, owner.ToString()))?.Coins;
}
