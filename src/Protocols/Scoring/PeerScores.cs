using System.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Scoring;

/// <summary>GossipSub 1.1 peer scoring, driven by events and times that a router supplies. Scores are cached, and
/// recomputed when read after a change or a tick. An unknown peer has score 0.</summary>
sealed class PeerScores(PeerScoreSettings settings)
{
    readonly Dictionary<PeerId, ScoredPeer> _peers = [];
    readonly Dictionary<string, KeyScoreSettings> _keys = [];
    readonly IpColocation _addresses = new();
    Instant? _nextTick;
    int _retained;

    public PeerScoreSettings Settings { get; } = settings;

    public ScoreThresholds Thresholds => Settings.Thresholds;

    /// <summary>Peers with a record, connected or retained.</summary>
    public int Count => _peers.Count;

    /// <summary>Addresses counted for P6.</summary>
    public int AddressCount => _addresses.Count;

    public int RetainedCount => _retained;

    /// <summary>When <see cref="OnDeadline"/> has work to do; null while no peer is tracked.</summary>
    public Instant? Deadline => _peers.Count == 0 ? null : _nextTick;

    /// <summary>Starts to score a key, or changes its parameters: counters above a lowered cap are clipped at once.
    /// </summary>
    public void SetKey(string key, KeyScoreSettings settings)
    {
        _keys[key] = settings;
        foreach (var peer in _peers.Values)
        {
            if (peer.Keys.TryGetValue(key, out var counters))
                counters.Clip(settings);
            peer.Changed = true;
        }
    }

    public void AddPeer(PeerId id, Instant now)
    {
        _nextTick ??= now + Settings.DecayInterval;
        if (!_peers.TryGetValue(id, out var peer))
        {
            _peers.Add(id, peer = new ScoredPeer());
        }
        else if (!peer.Connected)
        {
            _retained--;
        }
        peer.Connected = true;
        peer.Changed = true;
    }

    /// <summary>A positive score is dropped at once; any other is kept for a while, without its first deliveries.
    /// </summary>
    public void RemovePeer(PeerId id, Instant now)
    {
        if (!_peers.TryGetValue(id, out var peer) || !peer.Connected)
            return;
        var score = Score(id);
        foreach (var (key, counters) in peer.Keys)
        {
            if (_keys.TryGetValue(key, out var settings))
                counters.LeaveMesh(settings);
            counters.First = 0;
        }
        peer.Connected = false;
        peer.Changed = true;
        peer.ExpiresAt = now + Settings.RetainScore;
        _retained++;
        if (score > 0 || Settings.RetainScore == TimeSpan.Zero)
            Forget(id, peer);
        else if (_retained > Settings.RetainedMax)
            ForgetOldest();
    }

    /// <summary>Replaces the addresses of a peer's connections.</summary>
    public void SetAddresses(PeerId id, IEnumerable<IPAddress> addresses)
    {
        if (!_peers.TryGetValue(id, out var peer))
            return;
        IPNetwork[] nets = [.. addresses.Distinct()
            .SelectMany(ip => IpColocation.NetsOf(ip, Settings.AddressWhitelist)).Distinct()];
        LeaveAddresses(peer);
        peer.Nets = [.. nets.Select(_addresses.Enter)];
    }

    public void Graft(PeerId id, string key, Instant now)
    {
        if (Counters(id, key) is not { } counters)
            return;
        counters.InMesh = true;
        counters.GraftedAt = now;
        counters.MeshTime = TimeSpan.Zero;
        counters.Mesh = 0;
        counters.Active = false;
    }

    public void Prune(PeerId id, string key)
    {
        if (_keys.TryGetValue(key, out var settings) && Counters(id, key) is { } counters)
            counters.LeaveMesh(settings);
    }

    /// <summary>The first copy was valid: P2 for its sender, and c for every mesh peer that had sent it by then. A
    /// message of k keys counts 1/k on each.</summary>
    public void Accepted(Delivery delivery, Instant now)
    {
        delivery.Outcome = Delivery.State.Valid;
        delivery.ValidatedAt = now;
        foreach (var sender in delivery.Senders)
            CreditAll(delivery, sender, sender == delivery.First, TimeSpan.Zero);
    }

    /// <summary>Everybody who sent it is charged, later senders by <see cref="Duplicate"/>.</summary>
    public void Rejected(Delivery delivery)
    {
        delivery.Outcome = Delivery.State.Invalid;
        foreach (var sender in delivery.Senders)
            Invalid(sender, delivery.Keys);
    }

    /// <summary>Nobody is charged and nobody earns.</summary>
    public static void Ignored(Delivery delivery) => delivery.Outcome = Delivery.State.Ignored;

    public void Duplicate(Delivery delivery, PeerId sender, Instant now)
    {
        var added = delivery.TryAdd(sender);
        if (delivery.Outcome == Delivery.State.Invalid)
            Invalid(sender, delivery.Keys);
        else if (added && delivery.Outcome == Delivery.State.Valid)
            CreditAll(delivery, sender, first: false, now - delivery.ValidatedAt);
    }

    /// <summary>One invalid message: n += 1 on each key.</summary>
    public void Invalid(PeerId id, IReadOnlyList<string> keys)
    {
        foreach (var key in keys)
        {
            if (Counters(id, key) is { } counters)
                counters.Invalid++;
        }
    }

    /// <summary>P7: b += count.</summary>
    public void Misbehaved(PeerId id, double count = 1)
    {
        if (!_peers.TryGetValue(id, out var peer))
            return;
        peer.Behaviour += count;
        peer.Changed = true;
    }

    /// <summary>P7 for what a slow line or a restart can cause too. It costs at most three quarters of the way to the
    /// publish threshold.</summary>
    internal void Lapsed(PeerId id, double count)
    {
        var most = Settings.BehaviourThreshold
            + Math.Sqrt(Math.Abs(0.75 * Thresholds.Publish / Settings.BehaviourWeight));
        if (_peers.TryGetValue(id, out var peer))
            Misbehaved(id, Math.Clamp(most - peer.Behaviour, 0, count));
    }

    /// <summary>P5. Wrong data also counts against a peer that has disconnected since.</summary>
    internal void Verified(PeerId id, WorkFinding finding, Instant now)
    {
        var peer = finding == WorkFinding.ValidProof ? _peers.GetValueOrDefault(id) : Retain(id, now);
        if (peer is not null && (peer.Connected || finding != WorkFinding.ValidProof))
            (peer.Work, peer.Changed) = (peer.Work.With(finding), true);
    }

    /// <summary>What should outlast a restart: the penalties of the peers with the lowest scores.</summary>
    internal List<Penalty> Penalties() => [.. _peers.SelectMany(peer => peer.Value.Penalties(peer.Key, Settings, _keys))
        .OrderBy(one => Score(one.Peer)).ThenBy(static one => one.Peer).Take(Penalty.StoredMax)];

    /// <param name="unjoined">The parameters of a key until it is joined again.</param>
    internal void Restore(IEnumerable<Penalty> penalties, KeyScoreSettings unjoined, Instant now)
    {
        foreach (var penalty in penalties)
        {
            if (penalty.Kind == PenaltyKind.InvalidMessages && !_keys.ContainsKey(penalty.Key))
                SetKey(penalty.Key, unjoined);
            Retain(penalty.Peer, now)?.Restore(penalty);
        }
    }

    /// <summary>The part of P5 beside verified work: set, not added; clamped to the configured range.</summary>
    public void SetApplication(PeerId id, double value)
    {
        if (!_peers.TryGetValue(id, out var peer))
            return;
        peer.Application = Math.Clamp(value, Settings.ApplicationMin, Settings.ApplicationMax);
        peer.Changed = true;
    }

    public double Score(PeerId id) => _peers.TryGetValue(id, out var peer) ? Fresh(peer).Score : 0;

    /// <summary>The score used for routing: always 0 in a dry run.</summary>
    public double Effective(PeerId id) => Settings.DryRun ? 0 : Score(id);

    public ScoreReport? Report(PeerId id) => _peers.TryGetValue(id, out var peer) ? ReportOf(peer) : null;

    /// <summary>All tracked peers in the order of their ids.</summary>
    public IReadOnlyList<(PeerId Peer, bool Connected, ScoreReport Report)> All()
        => [.. _peers.OrderBy(p => p.Key).Select(p => (p.Key, p.Value.Connected, ReportOf(p.Value)))];

    /// <summary>Decay of connected peers for every interval that has passed, and the end of retained scores.</summary>
    public void OnDeadline(Instant now)
    {
        if (_nextTick is not { } tick)
            return;
        // Apply every missed interval. After this many, all counters are 0 anyway.
        const int CatchUpMax = 10_000;
        for (var i = 0; tick <= now; i++)
        {
            if (i < CatchUpMax)
                DecayAll(tick);
            tick += Settings.DecayInterval;
        }
        _nextTick = tick;
        foreach (var (id, peer) in _peers.Where(p => !p.Value.Connected && p.Value.ExpiresAt <= now).ToArray())
            Forget(id, peer);
        if (_peers.Count == 0)
            _nextTick = null;
    }

    /// <summary>The score from scratch, for the invariant that the cached one equals it.</summary>
    internal double Recompute(PeerId id)
        => _peers.TryGetValue(id, out var peer) ? Compute(peer, Crowding(peer)).Score : 0;

    /// <summary>Finds a peer, or records it as disconnected if the settings allow that.</summary>
    ScoredPeer? Retain(PeerId id, Instant now)
    {
        if (!_peers.ContainsKey(id))
        {
            AddPeer(id, now);
            RemovePeer(id, now);
        }
        return _peers.GetValueOrDefault(id);
    }

    void DecayAll(Instant tick)
    {
        var workDecay = VerifiedWork.DecayPer(Settings.DecayInterval);
        foreach (var peer in _peers.Values)
        {
            if (!peer.Connected)
                continue;
            foreach (var (key, counters) in peer.Keys)
            {
                counters.Tick(_keys[key], Settings.DecayToZero, tick);
                if (counters.IsIdle)
                    peer.Keys.Remove(key);
            }
            peer.Work = peer.Work.Decayed(workDecay, Settings.DecayToZero);
            peer.Behaviour = Decay.Step(peer.Behaviour, Settings.BehaviourDecay, Settings.DecayToZero);
            peer.Changed = true;
        }
    }

    void CreditAll(Delivery delivery, PeerId sender, bool first, TimeSpan late)
    {
        var share = 1.0 / delivery.Keys.Count;
        foreach (var key in delivery.Keys)
        {
            if (!_keys.TryGetValue(key, out var settings) || Counters(sender, key) is not { } counters)
                continue;
            if (first)
                counters.First += share;
            if (counters.InMesh && late <= settings.MeshDeliveriesWindow)
                counters.Mesh += share;
            counters.Clip(settings);
        }
    }

    /// <summary>Null for an unknown peer or a key without score.</summary>
    KeyCounters? Counters(PeerId id, string key)
    {
        if (!_keys.ContainsKey(key) || !_peers.TryGetValue(id, out var peer))
            return null;
        peer.Changed = true;
        if (!peer.Keys.TryGetValue(key, out var counters))
            peer.Keys.Add(key, counters = new KeyCounters());
        return counters;
    }

    /// <summary>Refreshes the cached score. P6 changes as other peers on the same address come and go, so it is
    /// compared on each read instead of invalidating all of them.</summary>
    ScoredPeer Fresh(ScoredPeer peer)
    {
        var crowding = Crowding(peer);
        if (peer.Changed || peer.Crowding != crowding)
        {
            peer.Crowding = crowding;
            peer.Score = Compute(peer, crowding).Score;
            peer.Report = null;
            peer.Changed = false;
        }
        return peer;
    }

    ScoreTerms Compute(ScoredPeer peer, double crowding)
    {
        var sum = 0.0;
        foreach (var (key, counters) in peer.Keys)
        {
            var one = OfKey(key, counters);
            sum += one.Weight * one.Sum();
        }
        var application = peer.Work == default ? peer.Application
            : Math.Clamp(peer.Application + peer.Work.Value, Settings.ApplicationMin, Settings.ApplicationMax);
        return ScoreFormula.Of(Settings, sum, application, crowding, peer.Behaviour);
    }

    KeyScore OfKey(string key, KeyCounters counters)
    {
        var settings = _keys[key];
        return ScoreFormula.OfKey(key, settings.KeyWeight ?? 1.0 / _keys.Count, settings, counters);
    }

    /// <summary>Built on demand, since the router's frequent reads need only the score.</summary>
    ScoreReport ReportOf(ScoredPeer peer)
    {
        if (Fresh(peer).Report is { } made)
            return made;
        KeyScore[] keys = [.. peer.Keys.OrderBy(k => k.Key, StringComparer.Ordinal).Select(k => OfKey(k.Key, k.Value))];
        var terms = Compute(peer, peer.Crowding);
        return peer.Report = new ScoreReport
        {
            Keys = keys,
            KeysSum = keys.Sum(key => key.Weight * key.Sum()),
            KeysCapped = terms.KeysCapped,
            Behaviour = peer.Behaviour,
            P5 = terms.P5,
            P6 = terms.P6,
            P7 = terms.P7,
            Work = peer.Work,
            WorkPoints = terms.P5 - (Settings.ApplicationWeight * peer.Application),
        };
    }

    /// <summary>P6 before its weight.</summary>
    double Crowding(ScoredPeer peer)
    {
        var sum = 0.0;
        foreach (var net in peer.Nets)
            sum += ScoreFormula.Address(net.Peers, Settings.AddressThreshold);
        return sum;
    }

    void Forget(PeerId id, ScoredPeer peer)
    {
        _peers.Remove(id);
        _retained--;
        LeaveAddresses(peer);
    }

    void LeaveAddresses(ScoredPeer peer)
    {
        foreach (var net in peer.Nets)
            _addresses.Leave(net);
    }

    void ForgetOldest()
    {
        var (id, peer) = _peers.Where(p => !p.Value.Connected).MinBy(p => p.Value.ExpiresAt);
        Forget(id, peer);
    }
}
