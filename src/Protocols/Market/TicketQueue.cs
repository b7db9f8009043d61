using System.Net;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Market;

/// <summary>Decides whose ticket a node verifies next. A forgery costs its verifier as much as a real ticket, and keys
/// cost nothing. So voters and peers that have brought a real ticket go first, strangers take turns by network, and
/// networks that have forged go last. One ticket is verified at a time.</summary>
/// <param name="drop">Gets each item that will not be verified.</param>
sealed class TicketQueue<T>(Action<T> drop)
    where T : class
{
    /// <summary>The total is far below the number of open validations at which gossip holds back frames.</summary>
    public const int WaitingMax = 128, PerPeerMax = 16;

    const int ProvenMax = 4_096;

    /// <summary>Shorter than a submitter waits for its answer.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(6);

    /// <summary>An honest node neither makes nor relays a forgery, so one uses up a peer's budget for this long.
    /// </summary>
    public static readonly TimeSpan PeerBan = TimeSpan.FromMinutes(1);

    static readonly TimeSpan NetworkDebt = TimeSpan.FromSeconds(30), NetworkDebtMax = TimeSpan.FromMinutes(10),
        RestMin = TimeSpan.FromMilliseconds(20), RestMax = TimeSpan.FromSeconds(1);

    readonly List<Entry> _waiting = [];
    readonly Dictionary<PeerId, Instant> _bannedUntil = [];
    readonly Dictionary<IPNetwork, Instant> _indebtedUntil = [];
    readonly OrderedDictionary<PeerId, bool> _proven = [];
    readonly RecentHashes _seen = new(ProvenMax);
    (Entry Entry, Instant Since)? _current;
    Instant _restsUntil, _prunedAt;
    long _turn;

    public int Count => _waiting.Count;

    public int BannedPeers => _bannedUntil.Count;

    /// <summary>When <see cref="Next"/> has something to do, apart from arrivals and verdicts.</summary>
    public Instant? Deadline => _waiting is not [{ ExpiresAt: var expiry }, ..] ? null
        : _current is null && _restsUntil < expiry ? _restsUntil : expiry;

    /// <param name="challenge">Identifies the ticket, whichever request carries it.</param>
    public void Add(T item, Bytes32 challenge, PeerOrigin from, bool isVoter, Instant now)
    {
        if (_waiting.Count(one => one.From.Peer == from.Peer) == PerPeerMax
            || _bannedUntil.GetValueOrDefault(from.Peer) > now)
        {
            drop(item);
            return;
        }
        var isTrusted = isVoter || _proven.ContainsKey(from.Peer);
        var turn = _waiting.Where(one => one.IsTrusted == isTrusted
                && (isTrusted ? one.From.Peer == from.Peer : one.From.Network == from.Network))
            .Select(static one => one.Turn + 1).DefaultIfEmpty(_turn).Max();
        _waiting.Add(new Entry(item, challenge, from, isTrusted, turn, now + WaitMax));
        if (_waiting.Count > WaitingMax)
        {
            var last = Enumerable.Reverse(_waiting).MaxBy(one => RankOf(one, now));
            DropAll(one => ReferenceEquals(one, last));
        }
    }

    /// <summary>The item to verify now, if any. Report its end to <see cref="OnValid"/>, <see cref="OnForged"/> or
    /// <see cref="OnUnchecked"/>.</summary>
    public T? Next(Instant now)
    {
        DropAll(one => one.ExpiresAt <= now);
        if (_current is not null || _waiting.MinBy(one => RankOf(one, now)) is not { } next
            || (!next.IsTrusted && now < _restsUntil))
            return null;
        _waiting.RemoveAll(one => ReferenceEquals(one, next));
        (_current, _turn) = ((next, now), Math.Max(_turn, next.Turn));
        return next.Item;
    }

    /// <summary>Only the first to bring a ticket gains trust, so each trusted forgery costs a winning ticket.</summary>
    public T OnValid()
    {
        var entry = Finish();
        if (_seen.Contains(entry.Challenge))
            return entry.Item;
        _seen.Add(entry.Challenge);
        _proven.Remove(entry.From.Peer);
        _proven.Add(entry.From.Peer, true);
        if (_proven.Count > ProvenMax)
            _proven.RemoveAt(0);
        return entry.Item;
    }

    /// <summary>Strangers then wait as long as the forgery took, so forgeries get at most half of the thread.</summary>
    public T OnForged(Instant now)
    {
        var spent = now - _current!.Value.Since;
        var entry = Finish();
        Prune(now);
        _restsUntil = now + TimeSpan.FromTicks(Math.Clamp(spent.Ticks, RestMin.Ticks, RestMax.Ticks));
        _proven.Remove(entry.From.Peer);
        _bannedUntil[entry.From.Peer] = now + PeerBan;
        var debt = DebtOf(entry.From, now) + NetworkDebt;
        _indebtedUntil[entry.From.Network ?? default] = now + (debt < NetworkDebtMax ? debt : NetworkDebtMax);
        DropAll(one => one.From.Peer == entry.From.Peer);
        return entry.Item;
    }

    public T OnUnchecked() => Finish().Item;

    Entry Finish()
    {
        (var entry, _current) = (_current!.Value.Entry, null);
        return entry;
    }

    /// <summary>Lower goes first; arrival decides between equals.</summary>
    (bool, TimeSpan, long) RankOf(Entry entry, Instant now)
        => (!entry.IsTrusted, entry.IsTrusted ? TimeSpan.Zero : DebtOf(entry.From, now), entry.Turn);

    TimeSpan DebtOf(PeerOrigin from, Instant now)
        => _indebtedUntil.GetValueOrDefault(from.Network ?? default) is var until && until > now
            ? until - now : TimeSpan.Zero;

    void DropAll(Predicate<Entry> isDropped)
    {
        var dropped = _waiting.FindAll(isDropped);
        _waiting.RemoveAll(isDropped);
        dropped.ForEach(one => drop(one.Item));
    }

    void Prune(Instant now)
    {
        if (now - _prunedAt < WaitMax)
            return;
        _prunedAt = now;
        foreach (var (peer, _) in _bannedUntil.Where(pair => pair.Value <= now))
            _bannedUntil.Remove(peer);
        foreach (var (network, _) in _indebtedUntil.Where(pair => pair.Value <= now))
            _indebtedUntil.Remove(network);
    }

    /// <param name="Turn">As in fair queuing: one after the last that waits from its peer, or from a stranger's
    /// network.</param>
    sealed record Entry(T Item, Bytes32 Challenge, PeerOrigin From, bool IsTrusted, long Turn, Instant ExpiresAt);
}
