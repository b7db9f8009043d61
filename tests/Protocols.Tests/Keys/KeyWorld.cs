using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Keys;

/// <summary>Members that agree on keys, with each message delivered by hand.</summary>
sealed class KeyWorld
{
    readonly Random _random = new(1);

    public KeyWorld(int members = 5, ReadOnlyMemory<byte>? clusterKey = null)
    {
        (First, Owner) = (KeyRing.Of(clusterKey ?? Bytes(32)), new OwnerKey(Bytes(32)));
        Seeds = [.. Enumerable.Range(0, members).Select(_ => Bytes(32))];
        Keys = [.. Seeds.Select(seed => new Bytes32(Ed25519.PublicKeyFromSeed(seed)))];
        Nodes = [.. All.Select(node => Start(node, KeyState.Of(KeyHistory.Empty)))];
    }

    public KeyRing First { get; }

    public OwnerKey Owner { get; }

    public byte[][] Seeds { get; }

    public Bytes32[] Keys { get; }

    public KeyAgreement[] Nodes { get; }

    public int[] All => [.. Enumerable.Range(0, Keys.Length)];

    public byte[] Bytes(int count)
    {
        var bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }

    public KeyRing RingOf(int node) => Nodes[node].Own.Ring;

    public KeyChange Revocation(int node) => new KeyChange.Revocation(Keys[node]);

    /// <param name="members">The first one proposes it.</param>
    public KeyChange Rotation(int[] members, OwnerKey? owner = null)
    {
        owner ??= Owner;
        var (account, key, by) = (new AccountKey(First.Newest.Span), Bytes(32), members[0]);
        var certificate = KeyCertificate.Issue(owner, account.PublicKey, [account.Appoint(owner.PublicKey)],
            RingOf(by).Epoch + 1, new AccountKey(key).PublicKey);
        var order = SignedRotation.Create(
            certificate, owner.SealingKey, false, key, members.Select(node => Keys[node]), owner.Sign, Bytes);
        return RingOf(by).RotationOf(order, Keys[by], Seeds[by], Bytes)!;
    }

    /// <summary>Rotates with all members, and returns the new ring.</summary>
    public KeyRing Rotate()
    {
        Assert.True(Change(Rotation(All), All));
        return RingOf(0);
    }

    /// <returns>Whether the first of the nodes gets it settled among them.</returns>
    public bool Change(KeyChange change, params int[] online)
    {
        Nodes[online[0]].Propose(change);
        Run(online);
        Nodes[online[0]].Withdraw();
        return Nodes[online[0]].IsSettled(change);
    }

    public void Run(params int[] online)
    {
        foreach (var ticking in Enumerable.Repeat(online, 4).SelectMany(nodes => nodes))
        {
            Nodes[ticking].OnTick();
            foreach (var (from, to) in Pairs(online, times: 3))
                Exchange(from, to);
        }
    }

    public static IEnumerable<(int From, int To)> Pairs(int[] nodes, int times)
        => from _ in Enumerable.Range(0, times) from a in nodes from b in nodes where a != b select (a, b);

    /// <returns>Whether there was a request.</returns>
    public bool Exchange(int from, int to, bool losesReply = false)
    {
        Nodes[from].Peers.OnConnected(Keys[to]);
        Nodes[to].Peers.OnConnected(Keys[from]);
        if (Nodes[from].RequestFor(Keys[to]) is not { } request)
            return false;
        var reply = Nodes[to].Answer(Keys[from], Copy(request));
        if (!losesReply)
            Nodes[from].OnReply(Keys[to], reply is null ? null : Copy(reply));
        return true;
    }

    public void Restart(int node)
    {
        Nodes[node] = Start(node, Copy(Nodes[node].Own.State));
        Array.ForEach(Nodes, other => other.Peers.OnDisconnected(Keys[node]));
    }

    public bool Trusts(int node, Bytes32 peer)
    {
        var ring = new NodeKeyRing(First);
        ring.Publish(RingOf(node), Nodes[node].Peers.Review());
        return ring.Trusts(peer);
    }

    static T Copy<T>(T record) where T : class, ICanonical<T>
    {
        Assert.True(Canonical.TryRead<T>(Canonical.ToArray(record), out var copy));
        return copy;
    }

    KeyAgreement Start(int node, KeyState stored)
    {
        var own = new KeyAcceptor(Keys[node], Seeds[node], default, SignatureScheme.Ed25519, First) { Voters = Keys };
        own.Restore(stored);
        return new KeyAgreement(own) { Peers = { Members = Keys, AreChangesAllowed = true } };
    }
}
